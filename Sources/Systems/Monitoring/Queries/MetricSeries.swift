import Escaping

/// One series in the result of a query.
package struct MetricSeries: Codable, Sendable, Equatable {
    package struct Point: Codable, Sendable, Equatable {
        /// The Unix time, in seconds.
        package var time: Int
        /// The value as Prometheus prints it. JSON has no numbers for `NaN` and `+Inf`.
        package var value: String

        /// The value, or nil unless it is a finite number.
        package var number: Double? {
            guard let number = Double(value), number.isFinite else { return nil }
            return number
        }
    }

    package var labels: [String: String]
    /// The values, oldest first.
    package var values: [Point]

    package var numbers: [Double] { values.compactMap(\.number) }

    /// The series as a PromQL selector, such as `up{job="node"}`.
    package var selector: String {
        let name = labels["__name__"] ?? ""
        var pairs: [String] = []
        for (key, value) in labels.sorted(by: { $0.key < $1.key }) where key != "__name__" {
            pairs.append("\(key)=\(Quote.prometheusLabel(value))")
        }
        let list = pairs.joined(separator: ", ")
        return pairs.isEmpty && !name.isEmpty ? name : "\(name){\(list)}"
    }

    /// Formats a value for people, with six significant digits. It keeps all digits before the decimal point.
    package static func text(_ number: Double) -> String {
        let size = abs(number)
        guard size > 1e-15, size < 1e15 else { return number == 0 ? "0" : "\(number)" }
        var scale: Double = 1
        while size * scale < 100_000 { scale *= 10 }
        let rounded: Double = (number * scale).rounded() / scale
        return rounded == rounded.rounded() ? "\(Int(rounded))" : "\(rounded)"
    }
}
