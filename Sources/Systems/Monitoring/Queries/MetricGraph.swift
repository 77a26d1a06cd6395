/// The data of one graph in the console.
package struct MetricGraph: Codable, Sendable {
    private static let seriesLimit = 8

    /// The name of the watch, or nil for a query that a user typed.
    package let watch: String?
    package let query: String
    package let condition: MetricCondition?
    /// The length of the period.
    package let seconds: Int
    /// The Unix time at which the period ends.
    package let end: Int
    /// The series to draw, or nil if the query has not run.
    package private(set) var result: MetricResult?
    /// The number of further series that the query returned.
    package private(set) var omitted = 0

    package init(watch: String? = nil, query: String, seconds: Int, end: Int) {
        self.watch = watch
        self.query = query
        self.condition = MetricCondition(query)
        self.seconds = seconds
        self.end = end
    }

    /// The query whose result the graph shows.
    package var request: MetricQuery { MetricQuery(condition?.expression ?? query, seconds: seconds) }

    /// Returns the graph with the most relevant series of the result, in their original order.
    package func showing(_ whole: MetricResult) -> MetricGraph {
        let ranks: [Double] = whole.series.map { rank(of: $0.numbers) }
        let order: [Int] = ranks.indices.sorted { ranks[$0] > ranks[$1] }
        let kept: [Int] = order.prefix(Self.seriesLimit).sorted()
        var graph = self
        graph.result = whole
        graph.result?.series = kept.map { whole.series[$0] }
        graph.omitted = order.count - kept.count
        return graph
    }

    /// Ranks a series by its peak. With a condition, series that meet it rank highest, and then those that come closest.
    private func rank(of numbers: [Double]) -> Double {
        guard let last = numbers.last, let peak = numbers.max() else { return -Double.infinity }
        guard let condition else { return peak }
        if condition.isMet(by: last) { return 2 }
        if numbers.contains(where: condition.isMet) { return 1 }
        let distances: [Double] = numbers.map { abs($0 - condition.threshold) }
        return -(distances.min() ?? 0)
    }
}
