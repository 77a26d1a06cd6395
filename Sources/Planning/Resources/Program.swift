/// The Trivet binary on a host. Applying it installs the version that made the plan, and migrates the host's data to
/// that version's format.
package struct Program: ResourceValue {
    package static let kind = "program"
    /// The format version of the data on hosts and in the estate's directory. See docs/internals/architecture.md.
    package static let currentFormat = 2

    package struct Observed: Codable, Sendable, Equatable {
        package var exists: Bool
        /// Whether the installed binary is the one that runs this session.
        package var isOwn: Bool
        /// The format version of the host's data. It is nil on a new host, and after early releases that did not record
        /// it.
        package var format: Int?

        package init(exists: Bool, isOwn: Bool = false, format: Int? = nil) {
            self.exists = exists
            self.isOwn = isOwn
            self.format = format
        }
    }

    package var path: String
    package var format = Program.currentFormat

    package init(_ path: String) { self.path = path }

    package var name: String { path }

    package func change(from observed: Observed, in context: PlanContext) -> Change? {
        guard observed.exists else { return Change(.create, "install") }
        guard !observed.isOwn || observed.format != format else { return nil }
        return Change(.change, "upgrade", details: ["the host's services run another version of Trivet"])
    }
}
