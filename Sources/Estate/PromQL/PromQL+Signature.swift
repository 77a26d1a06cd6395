import Escaping

extension PromQL {
    enum ValueType: String {
        case scalar = "a number"
        case string = "a string"
        case vector = "an instant vector"
        case range = "a range vector such as `metric[5m]`"
    }

    /// The types that a function or an aggregation takes and returns.
    struct Signature {
        /// The last type also applies to any further arguments.
        let parameters: [ValueType]
        let count: ClosedRange<Int>
        let result: ValueType

        private init(_ parameters: [ValueType], count: ClosedRange<Int>? = nil, result: ValueType = .vector) {
            self.parameters = parameters
            self.count = count ?? parameters.count...parameters.count
            self.result = result
        }

        static let aggregations = byName([
            "avg count group max min stddev stdvar sum": Signature([.vector]),
            "bottomk quantile topk": Signature([.scalar, .vector]),
            "count_values": Signature([.string, .vector]),
        ])

        static let functions = byName([
            "abs absent ceil exp floor ln log10 log2 sgn sort sort_desc sqrt timestamp": Signature([.vector]),
            "acos acosh asin asinh atan atanh cos cosh deg rad sin sinh tan tanh": Signature([.vector]),
            "histogram_avg histogram_count histogram_stddev histogram_stdvar histogram_sum": Signature([.vector]),
            "changes delta deriv idelta increase irate rate resets": Signature([.range]),
            "absent_over_time avg_over_time count_over_time last_over_time max_over_time": Signature([.range]),
            "min_over_time present_over_time stddev_over_time stdvar_over_time sum_over_time": Signature([.range]),
            "day_of_month day_of_week day_of_year days_in_month": Signature([.vector], count: 0...1),
            "hour minute month year": Signature([.vector], count: 0...1),
            "clamp": Signature([.vector, .scalar, .scalar]),
            "clamp_max clamp_min": Signature([.vector, .scalar]),
            "histogram_fraction": Signature([.scalar, .scalar, .vector]),
            "histogram_quantile": Signature([.scalar, .vector]),
            "holt_winters": Signature([.range, .scalar, .scalar]),
            "label_join": Signature([.vector, .string], count: 3...Int.max),
            "label_replace": Signature([.vector, .string], count: 5...5),
            "pi time": Signature([], result: .scalar),
            "predict_linear": Signature([.range, .scalar]),
            "quantile_over_time": Signature([.scalar, .range]),
            "round": Signature([.vector, .scalar], count: 1...2),
            "scalar": Signature([.vector], result: .scalar),
            "vector": Signature([.scalar]),
        ])

        private static func byName(_ groups: KeyValuePairs<String, Signature>) -> [String: Signature] {
            var all: [String: Signature] = [:]
            for (names, signature) in groups {
                for name in names.splitBytes(at: " ") { all[name] = signature }
            }
            return all
        }

        static func function(named name: String) throws -> Signature {
            if let signature = functions[name] { return signature }
            let known = functions.keys.sorted() + aggregations.keys.sorted()
            let hint = Spelling.nearest(to: name, among: known).map { " (did you mean `\($0)`?)" } ?? ""
            throw Stop.mistake("calls the unknown function `\(name)`\(hint)")
        }

        func check(_ arguments: [ValueType], of name: String) throws {
            try require(arguments.count >= count.lowerBound, else: "passes too few arguments to `\(name)`")
            try require(arguments.count <= count.upperBound, else: "passes too many arguments to `\(name)`")
            for (index, found) in arguments.enumerated() {
                let wanted = parameters[min(index, parameters.count - 1)]
                let place = "argument \(index + 1) of `\(name)`"
                try require(found == wanted, else: "needs \(wanted.rawValue) as \(place), but has \(found.rawValue)")
            }
        }
    }
}
