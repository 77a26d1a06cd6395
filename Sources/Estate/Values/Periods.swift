/// Parses and formats the durations that the estate file uses.
package enum Periods {
    private static let units: [Unicode.Scalar: Int] = ["s": 1, "m": 60, "h": 3600, "d": day, "w": 7 * day]
    package static let day = 86_400
    private static let longest = 36_500 * day

    /// Parses a duration such as `90s`, `1h30m`, `7d` or `2w`. Returns nil if it is invalid or longer than 100 years.
    package static func seconds(_ text: String) -> Int? {
        var rest = text.unicodeScalars[...]
        var sum = 0
        guard !rest.isEmpty else { return nil }
        while !rest.isEmpty {
            let digits = rest.prefix { ("0"..."9").contains($0) }
            rest = rest.dropFirst(digits.count)
            guard digits.count <= 10, let number = Int(String(digits)), let unit = rest.popFirst(),
                let length = units[unit]
            else { return nil }
            sum += number * length
            guard sum <= longest else { return nil }
        }
        return sum
    }

    /// Formats a duration in the largest unit that divides it evenly, such as `25h` or `90m`.
    package static func text(_ seconds: Int) -> String {
        for (unit, length) in [("d", day), ("h", 3600), ("m", 60)] where seconds >= length && seconds % length == 0 {
            return "\(seconds / length)\(unit)"
        }
        return "\(seconds)s"
    }
}
