import FoundationEssentials

/// Parses timestamps in the formats that other programs write.
extension FreshnessSources {
    /// Parses seconds or milliseconds since 1970, `2026-12-18 07:00:00`, RFC 3339 or an HTTP date. The default time
    /// zone is UTC.
    ///
    /// - Returns: nil if any text remains unparsed, because an ignored time zone could delay an alert by hours.
    static func time(_ text: String) -> Int? {
        if let number = Double(text) {
            let seconds = number > latest ? number / 1000 : number
            return (0...latest).contains(seconds) ? Int(seconds) : nil
        }
        let words = text.split(separator: " ")
        guard words.count == 6, words[0].hasSuffix(","), let month = months.firstIndex(of: words[2]) else {
            return seconds(text[...])
        }
        return seconds("\(words[3])-\(month + 1)-\(words[1]) \(words[4]) \(words[5])")
    }

    /// Larger timestamps are read as milliseconds. This value is the year 5138 in seconds, and 1973 in milliseconds.
    private static let latest = 100_000_000_000.0
    private static let months: [Substring] = [
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
    ]

    /// Parses a time such as `2026-12-18T07:00:00.5+02:00`. The seconds, fraction and time zone are optional.
    private static func seconds(_ text: Substring) -> Int? {
        var rest = text
        func number(_ range: ClosedRange<Int>, after marks: String? = nil) -> Int? {
            if let marks {
                guard let mark = rest.popFirst(), marks.contains(mark) else { return nil }
            }
            let digits = rest.prefix(marks == nil ? 4 : 2).prefix { ("0"..."9").contains($0) }
            rest = rest.dropFirst(digits.count)
            return Int(digits).flatMap { range.contains($0) ? $0 : nil }
        }
        guard let year = number(1970...9999), let month = number(1...12, after: "-"),
            let day = number(1...31, after: "-"),
            let hour = number(0...23, after: "Tt "), let minute = number(0...59, after: ":"),
            let second = rest.first == ":" ? number(0...60, after: ":") : 0
        else { return nil }
        if rest.first == "." { rest = rest.dropFirst().drop { ("0"..."9").contains($0) } }
        guard let ahead = zone(rest) else { return nil }
        var parts = DateComponents(year: year, month: month, day: day, hour: hour, minute: minute, second: second)
        parts.timeZone = .gmt
        return Calendar(identifier: .gregorian).date(from: parts).map { Int($0.timeIntervalSince1970) - ahead }
    }

    /// Returns the UTC offset in seconds for `Z`, `+02:00`, `-0500`, `+0200 CEST` or an empty string.
    private static func zone(_ text: Substring) -> Int? {
        let words = text.split(separator: " ")
        guard let first = words.first, !["Z", "z", "UTC", "GMT"].contains(first) else {
            return words.count < 2 ? 0 : nil
        }
        let digits = first.dropFirst().filter { $0 != ":" }
        guard let sign = ["+": 1, "-": -1][first.prefix(1)], [2, 4].contains(digits.count),
            digits.allSatisfy({ ("0"..."9").contains($0) }), let hours = Int(digits.prefix(2)),
            let minutes = digits.count == 2 ? 0 : Int(digits.suffix(2)), hours < 24, minutes < 60,
            words.dropFirst().isEmpty || words.count == 2 && words[1].allSatisfy(\.isLetter)
        else { return nil }
        return sign * (hours * 60 + minutes) * 60
    }
}
