import Escaping

/// A query that compares an expression with a constant, such as `queue_length > 5`. The query returns nothing while the
/// comparison is false, so a graph shows the expression and the threshold instead.
package struct MetricCondition: Codable, Sendable {
    package let expression: String
    /// The operator, such as `>=`.
    package let comparison: String
    package let threshold: Double

    /// Returns nil unless the comparison is the query's outermost operation, and has a number or a product of numbers
    /// on its right.
    package init?(_ query: String) {
        let outer = Self.outermostBytes(of: query)
        let words = String(decoding: outer, as: UTF8.self).lowercased().splitBytes(at: " ")
        let weakerOperators: Set<String> = ["and", "or", "unless"]
        let hasComment = outer.contains(UInt8(ascii: "#"))
        guard weakerOperators.isDisjoint(with: words), !hasComment,
            let start = outer.firstIndex(where: Self.isComparing)
        else { return nil }
        let bytes = Array(query.utf8)
        let sign = bytes[start...].prefix(while: Self.isComparing)
        let comparison = String(decoding: sign, as: UTF8.self)
        let comparisons: Set<String> = [">", ">=", "<", "<=", "==", "!="]
        let right = String(decoding: bytes[sign.endIndex...], as: UTF8.self)
        guard start > 0, comparisons.contains(comparison), let threshold = Self.product(right) else { return nil }
        self.expression = String(decoding: bytes[..<start], as: UTF8.self)
        self.comparison = comparison
        self.threshold = threshold
    }

    package func isMet(by value: Double) -> Bool {
        switch comparison {
        case ">": value > threshold
        case ">=": value >= threshold
        case "<": value < threshold
        case "<=": value <= threshold
        case "==": value == threshold
        default: value != threshold
        }
    }

    private static func isComparing(_ byte: UInt8) -> Bool { "<>=!".utf8.contains(byte) }

    private static func product(_ text: String) -> Double? {
        guard !text.isEmpty else { return nil }
        var result: Double = 1
        for factor in text.splitBytes(at: "*", keepingEmpty: true) {
            let words = factor.splitBytes(atAnyOf: " \t\r\n")
            guard words.count == 1, let number = Double(words[0]) else { return nil }
            result *= number
        }
        return result.isFinite ? result : nil
    }

    /// Returns the query with spaces in place of line breaks, strings, and brackets with their contents.
    private static func outermostBytes(of query: String) -> [UInt8] {
        let space = UInt8(ascii: " ")
        var outer: [UInt8] = []
        var depth = 0
        var quote: UInt8?
        var isEscaped = false
        for byte in query.utf8 {
            var shown = space
            if let open = quote {
                if byte == open, !isEscaped { quote = nil }
                let isRaw = open == UInt8(ascii: "`")
                isEscaped = !isEscaped && !isRaw && byte == UInt8(ascii: "\\")
            } else if "\"'`".utf8.contains(byte) {
                quote = byte
            } else if "([{".utf8.contains(byte) {
                depth += 1
            } else if ")]}".utf8.contains(byte) {
                depth -= 1
            } else if depth == 0, byte > space {
                shown = byte
            }
            outer.append(shown)
        }
        return outer
    }
}
