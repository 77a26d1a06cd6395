/// The namespace for Prometheus queries. All Prometheus servers of an estate hold the same metrics.
package enum Prometheus {
    /// One series and its newest value.
    package struct Sample: Decodable, Sendable, Equatable {
        private enum CodingKeys: String, CodingKey { case metric, value }

        package var labels: [String: String]
        package var value: Double

        package init(labels: [String: String], value: Double) {
            self.labels = labels
            self.value = value
        }

        /// Decodes a sample, whose value Prometheus sends as `[seconds, "text"]`.
        package init(from decoder: any Decoder) throws {
            let container = try decoder.container(keyedBy: CodingKeys.self)
            labels = try container.decode([String: String].self, forKey: .metric)
            var pair = try container.nestedUnkeyedContainer(forKey: .value)
            _ = try pair.decode(Double.self)
            value = Double(try pair.decode(String.self)) ?? .nan
        }

        package var name: String { labels["__name__"] ?? "" }
    }

    /// One series and its values over time.
    package struct Series: Decodable, Sendable {
        package struct Point: Sendable {
            package var time: Double
            package var value: Double

            package init(time: Double, value: Double) {
                self.time = time
                self.value = value
            }
        }

        private enum CodingKeys: String, CodingKey { case metric, values }

        package var labels: [String: String]
        package var values: [Point]

        package init(labels: [String: String], values: [Point]) {
            self.labels = labels
            self.values = values
        }

        package init(from decoder: any Decoder) throws {
            let container = try decoder.container(keyedBy: CodingKeys.self)
            labels = try container.decode([String: String].self, forKey: .metric)
            var list = try container.nestedUnkeyedContainer(forKey: .values)
            values = []
            while !list.isAtEnd {
                var pair = try list.nestedUnkeyedContainer()
                values.append(
                    Point(time: try pair.decode(Double.self), value: Double(try pair.decode(String.self)) ?? .nan)
                )
            }
        }
    }
}
