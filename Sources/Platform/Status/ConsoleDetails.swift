package import Systems

/// The reports that the console requests only while a page shows them. A report is nil if it was not requested, or if
/// the agent could not read it.
package struct ConsoleDetails: Sendable, Equatable, Codable {
    package enum Report: String, Sendable { case jobs, updates, databases, edges, stacks }

    /// Selects the reports that a page needs.
    package struct Selection: Sendable, Hashable {
        package var reports: [Report]
        /// The service whose configuration is needed.
        package var service: String?

        package init(_ reports: [Report], service: String? = nil) {
            self.reports = reports
            self.service = service
        }
    }

    package var service: ServiceDetails?
    package var jobs: [JobStatus]?
    package var updates: [UpdateStatus]?
    package var databases: [DatabaseSize]?
    package var edges: [EdgeStatus]?
    /// Who may use each restricted route, such as `login: ann`. It comes with ``edges``.
    package var guards: [String: String]?
    /// The data and releases of each stack, by the stack's name.
    package var stacks: [String: StackRecord]?

    package init() {}
}
