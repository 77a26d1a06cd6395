/// A PromQL query of the operator, for the present moment or for a period that ends now.
package struct MetricQuery: Sendable {
    /// The maximum length of a query in bytes, which keeps its URL within the limits of HTTP servers.
    package static let lengthLimit = 4000

    package let text: String
    /// The length of the period, or nil for the current values.
    package let seconds: Int?
    /// The seconds between two values.
    package let step: Int

    /// - Parameter step: the seconds between two values. The default gives 120 steps of at least 30 seconds.
    package init(_ text: String, seconds: Int? = nil, step: Int? = nil) {
        self.text = text
        let length: Int = max(1, seconds ?? 0)
        self.seconds = seconds == nil ? nil : length
        let usualStep: Int = max(30, length / 120)
        self.step = max(1, step ?? usualStep)
    }

    /// The endpoint, relative to `/api/v1`.
    package var path: String { seconds == nil ? "/query" : "/query_range" }

    /// Returns the parameters for Prometheus. A period has whole steps, so that its last value is the current one.
    package func parameters(now: Int) -> [(String, String)] {
        guard let seconds else { return [("query", text)] }
        let start: Int = now - seconds / step * step
        return [("query", text), ("start", "\(start)"), ("end", "\(now)"), ("step", "\(step)")]
    }
}
