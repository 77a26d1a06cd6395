/// Debian packages that must be installed.
package struct Packages: ResourceValue {
    package static let kind = "packages"

    package struct Observed: Codable, Sendable, Equatable {
        /// Installed version by package; a package that is not installed is absent.
        package var installed: [String: String]
        package var held: [String]

        package init(installed: [String: String], held: [String]) {
            self.installed = installed
            self.held = held
        }
    }

    package var name: String
    package var packages: [String]
    /// The packages to pin with `apt-mark hold`, so that engines such as Docker are upgraded and restarted only when
    /// the operator decides.
    package var held: [String]
    /// Maps a package to the conflicting alternatives that are removed when it is installed.
    package var replacing: [String: [String]]

    package init(_ name: String, _ packages: [String], held: [String] = [], replacing: [String: [String]] = [:]) {
        self.replacing = replacing
        self.name = name
        self.packages = packages
        self.held = held
    }

    package func change(from observed: Observed, in context: PlanContext) -> Change? {
        let missing = packages.filter { observed.installed[$0] == nil }
        let loose = held.filter { !observed.held.contains($0) }
        if !missing.isEmpty { return installation(of: missing, beside: observed) }
        guard !loose.isEmpty else { return nil }
        return Change(.change, "hold \(loose.joined(separator: ", ")) at the installed version")
    }

    /// All packages whose state the plan depends on.
    package var watched: [String] { packages + replacing.values.joined() }

    private func installation(of missing: [String], beside observed: Observed) -> Change {
        var change = Change(.create, "install \(missing.joined(separator: ", "))")
        let removed = missing.flatMap { replacing[$0] ?? [] }.filter { observed.installed[$0] != nil }
        guard !removed.isEmpty else { return change }
        change.summary += "; remove \(removed.joined(separator: ", "))"
        change.removedPackages = removed
        return change
    }
}
