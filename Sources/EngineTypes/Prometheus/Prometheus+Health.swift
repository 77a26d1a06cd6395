extension Prometheus {
    /// The result of a rule's latest evaluation.
    package struct RuleState: Decodable, Sendable {
        package var name: String
        package var labels: [String: String]?
        /// `ok`, `err`, or `unknown` before the first evaluation.
        package var health: String
        package var lastError: String?
        /// The pending and firing alerts, or nil for a recording rule.
        package var alerts: [ActiveAlert]?
    }

    package struct ActiveAlert: Decodable, Sendable {
        package var annotations: [String: String]
    }

    /// The result of a target's latest scrape.
    package struct TargetState: Decodable, Sendable {
        package var labels: [String: String]
        /// Empty unless the scrape failed.
        package var lastError: String
    }
}
