package import Planning

/// What one system says of itself on one host. The estate's verdict is the sum of it.
package struct SystemHealth: Sendable, Equatable, Codable {
    /// What is not well; one sentence each, which names the host.
    package var problems: [String]
    /// What will be a problem one day if nothing is done.
    package var notes: [String]
    /// Why no host can fail right now.
    package var refusal: String?
    /// What to type about the problems; nil where the host's plan shows what is missing.
    package var next: String?

    package init(problems: [String] = [], notes: [String] = [], refusal: String? = nil, next: String? = nil) {
        self.problems = problems
        self.notes = notes
        self.refusal = refusal
        self.next = next
    }
}

extension SystemName: CodingKeyRepresentable {}
