package import Planning

/// The health report of one system on one host. The estate's overall status combines all these reports.
package struct SystemHealth: Sendable, Equatable, Codable {
    /// The current problems. Each is one sentence that names the host.
    package var problems: [String]
    /// Those of the problems that only say that some data has no reliable backup, or nil if there are none.
    package var gaps: [String]?
    /// Warnings about conditions that will become problems if they are ignored.
    package var notes: [String]
    /// The reason why the estate is not fault-tolerant right now, if any.
    package var refusal: String?
    /// The command that addresses the problems, or nil if the host's plan shows what is missing.
    package var next: String?

    package init(problems: [String] = [], notes: [String] = [], refusal: String? = nil, next: String? = nil) {
        self.problems = problems
        self.notes = notes
        self.refusal = refusal
        self.next = next
    }
}

extension SystemName: CodingKeyRepresentable {}
