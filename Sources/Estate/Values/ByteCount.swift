/// Parses and formats sizes such as `512M`, `20G`, `1.5 TiB` or a plain number of bytes.
package enum ByteCount {
    package static func parse(_ text: String) -> Int? {
        let plain = text.lowercased().filter { $0 != " " }
        let digits = plain.prefix { $0.isNumber || $0 == "." }
        guard let number = Double(digits), number >= 0, digits.first?.isNumber == true else { return nil }
        let units = ["": 0, "b": 0, "k": 1, "m": 2, "g": 3, "t": 4, "p": 5]
        var unit = String(plain.dropFirst(digits.count))
        for ending in ["ib", "b"] where unit.count > ending.count && unit.hasSuffix(ending) {
            unit = String(unit.dropLast(ending.count))
            break
        }
        guard let power = units[unit] else { return nil }
        let bytes = (0..<power).reduce(number) { value, _ in value * 1024 }
        return bytes < 1e18 ? Int(bytes) : nil
    }

    /// Formats a size in binary units, such as `20 GiB`, `1.5 MiB` or `300 B`.
    package static func text(_ bytes: Int) -> String {
        var value = Double(bytes)
        var unit = 0
        let units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"]
        while value >= 1024, unit < units.count - 1 {
            value /= 1024
            unit += 1
        }
        let tenths = Int((value * 10).rounded())
        let isWhole = tenths % 10 == 0 || tenths >= 1000
        return (isWhole ? "\(Int(value.rounded()))" : "\(tenths / 10).\(tenths % 10)") + " \(units[unit])"
    }
}
