import Estate

/// Collects the problems of an estate, and orders them by severity.
struct ProblemList {
    /// The kinds of problems, most serious first. Host failures rank above outages because they usually cause them.
    enum Severity: CaseIterable {
        case quorumLost, hostDown, hostFailure, outage, degraded, overdue
    }

    private var messages: [Severity: [String]] = [:]

    mutating func add(_ problems: [String], as severity: Severity) { messages[severity, default: []] += problems }

    mutating func add(_ problem: String?, as severity: Severity) {
        if let problem { messages[severity, default: []].append(problem) }
    }

    /// The problems without duplicates. Those of equal severity keep the order in which they were added.
    var sorted: [String] { Severity.allCases.flatMap { messages[$0, default: []] }.unique }
}
