import EngineTypes
import Escaping
import FoundationEssentials

/// The series that a query returned, or the reason why it failed.
package struct MetricResult: Codable, Sendable {
    package var series: [MetricSeries] = []
    package var problem: String?
    /// Whether the problem is a mistake in the query.
    package var isInvalid = false

    package init(problem: String, isInvalid: Bool = false) {
        self.problem = problem
        self.isInvalid = isInvalid
    }

    /// Decodes a response of Prometheus, and sorts its series by their labels.
    package init(response bytes: [UInt8]) throws {
        let response = try JSONDecoder().decode(QueryResponse.self, from: Data(bytes))
        problem = response.error?.trimmingBytePrefix(#"invalid parameter "query": "#)
        isInvalid = response.errorType == "bad_data" || response.errorType == "execution"
        let found: [MetricSeries] = response.data?.series ?? []
        let names: [String] = found.map(\.selector)
        let order: [Int] = found.indices.sorted { names[$0] < names[$1] }
        series = order.map { found[$0] }
    }

    /// Returns the problem. If it starts with `LINE:COLUMN:`, that line of the query follows with a marker below it.
    package func problem(marking query: String) -> String? {
        guard let message = self.problem else { return nil }
        let parts = message.splitBytes(at: ":")
        let lines = query.splitBytes(at: "\n", keepingEmpty: true)
        guard parts.count > 2, let row = Int(parts[0]), let column = Int(parts[1]), row > 0, row <= lines.count,
            column > 0
        else { return message }
        let line = lines[row - 1]
        let before = String(decoding: line.utf8.prefix(column - 1), as: UTF8.self)
        let indentation = String(repeating: " ", count: before.count)
        return "\(message)\n\(line)\n\(indentation)^"
    }
}

private struct QueryResponse: Decodable {
    /// A value in the form `[seconds, "text"]`.
    struct Pair: Decodable {
        let point: MetricSeries.Point

        init(from decoder: any Decoder) throws {
            var pair = try decoder.unkeyedContainer()
            let time = try pair.decode(Double.self)
            point = MetricSeries.Point(time: Int(clamping: time), value: try pair.decode(String.self))
        }
    }

    struct Entry: Decodable {
        var metric: [String: String]
        var value: Pair?
        var values: [Pair]?

        var series: MetricSeries {
            if let value { return MetricSeries(labels: metric, values: [value.point]) }
            return MetricSeries(labels: metric, values: values?.map(\.point) ?? [])
        }
    }

    struct Content: Decodable {
        private enum CodingKeys: String, CodingKey { case result }

        let series: [MetricSeries]

        init(from decoder: any Decoder) throws {
            let container = try decoder.container(keyedBy: CodingKeys.self)
            if let scalar = try? container.decode(Pair.self, forKey: .result) {
                series = [MetricSeries(labels: [:], values: [scalar.point])]
            } else {
                series = try container.decode([Entry].self, forKey: .result).map(\.series)
            }
        }
    }

    var data: Content?
    var errorType: String?
    var error: String?
}
