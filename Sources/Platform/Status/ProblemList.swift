import Estate

/// Collects the problems of an estate, and orders them by severity.
struct ProblemList {
    /// The kinds of problems, most serious first. Host failures rank above outages because they usually cause them.
    enum Severity: CaseIterable {
        case hostDown, booting, quorumLost, hostFailure, outage, degraded, overdue
    }

    private var messages: [Severity: [String]] = [:]

    mutating func add(_ problems: [String], as severity: Severity) { messages[severity, default: []] += problems }

    mutating func add(_ problem: String?, as severity: Severity) {
        if let problem { messages[severity, default: []].append(problem) }
    }

    /// Whether anything is wrong that a lost or booting host could cause.
    var hasEffects: Bool { !effects.isEmpty }

    /// The problems that follow from a lost or booting host, if there is one.
    var consequences: [String] { (self[.hostDown] + self[.booting]).isEmpty ? [] : effects }

    private var effects: [String] { [.quorumLost, .hostFailure, .outage, .degraded].flatMap { self[$0] }.unique }

    private subscript(severity: Severity) -> [String] { messages[severity, default: []] }

    /// The problems without duplicates. Those of equal severity keep the order in which they were added.
    var sorted: [String] { Severity.allCases.flatMap { messages[$0, default: []] }.unique }
}
