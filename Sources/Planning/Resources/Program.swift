/// Trivet itself on a host: the version that plans it is the one that its services run, and what is stored there has its form.
package struct Program: ResourceValue {
    package static let kind = "program"
    /// The form of what this version stores on hosts and beside the estate; docs/internals/architecture.md tells the formats apart.
    package static let currentFormat = 2

    package struct Observed: Codable, Sendable, Equatable {
        package var exists: Bool
        /// Whether it is the program that looks.
        package var isOwn: Bool
        /// The form of what is stored on the host; nil where nothing is, and where the first versions stored it.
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
        return Change(.change, "upgrade", details: ["its services run another version"])
    }
}
