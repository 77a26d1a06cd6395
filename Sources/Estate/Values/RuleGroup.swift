/// A group of Prometheus rules that the operator wrote, in a rule file or as a `metric` watch.
package struct RuleGroup: Sendable, Equatable {
    package struct Rule: Sendable, Equatable {
        /// The name of the alert, or of the recorded series.
        package var name: String
        package var isAlert: Bool
        package var query: String
        /// The optional keys that Prometheus gets as written, such as `for`.
        package var options: [String: String] = [:]
        package var labels: [String: String] = [:]
        package var annotations: [String: String] = [:]
        /// The line on which the rule starts.
        package var line: Int
        package var queryLine: Int
    }

    /// The alert that all `metric` watches raise.
    package static let watchAlert = "WatchMetric"
    /// The alert about a group that Prometheus cannot load or evaluate.
    package static let failureAlert = "RuleFailing"

    /// A name that is unique in the estate, such as `forum in rules/forum.yml`.
    package var name: String
    package var file: String
    /// The optional keys that Prometheus gets as written, such as `interval`.
    package var options: [String: String] = [:]
    package var rules: [Rule]
}

/// A watch that alerts while its PromQL query returns any series.
package struct MetricWatch: Codable, Hashable, Sendable {
    package var name: String
    package var query: String
}

extension Estate {
    package var metricWatches: [MetricWatch] {
        (monitoring?.watches ?? []).compactMap { watch -> MetricWatch? in
            guard case .metric(let query, _) = watch.check else { return nil }
            return MetricWatch(name: watch.name, query: query)
        }
    }
}
