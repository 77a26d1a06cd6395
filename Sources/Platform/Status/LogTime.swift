import Escaping
import Estate
package import FoundationEssentials

/// A log timestamp with nanosecond precision. `Date` is too coarse to distinguish consecutive lines.
package struct LogTime: Sendable, Hashable, Comparable {
    /// Nanoseconds since the Unix epoch.
    package var nanoseconds: Int

    package init(nanoseconds: Int) { self.nanoseconds = nanoseconds }

    package init(_ date: Date) {
        nanoseconds = Int(max(0, min(date.timeIntervalSince1970, 9e9))) * Self.second
    }

    /// Parses a timestamp such as `2026-12-22T14:30:00.25Z`. The seconds and fraction are optional. Years range from
    /// 1970 to 2261.
    package init?(_ text: some StringProtocol) {
        var scanner = Scanner(text)
        guard let day = scanner.day(), scanner.take("T") || scanner.take("t") || scanner.take(" "),
            let time = scanner.time(), let fraction = scanner.fraction(), let zone = scanner.zone(), scanner.isAtEnd
        else { return nil }
        nanoseconds = max(0, (day * 86_400 + time - zone) * Self.second + fraction)
    }

    /// Parses a time from a request to an agent: Unix time, a duration before now such as `10m`, or a zoned timestamp.
    package init?(asked text: String, now: Date) {
        var scanner = Scanner(text.drop { $0 == "@" })
        if let seconds = scanner.number(1...10), let fraction = scanner.fraction(), scanner.isAtEnd {
            guard seconds < 9_000_000_000 else { return nil }
            self.init(nanoseconds: seconds * Self.second + fraction)
        } else if let ago = Periods.seconds(text) {
            self.init(now.addingTimeInterval(-Double(ago)))
        } else {
            self.init(text)
        }
    }

    /// Parses the time of a log line. It is much faster than the initializer for the fixed width that Docker writes.
    package static func stamp(_ text: String) -> LogTime? { fixedWidth(text) ?? LogTime(text) }

    private static func fixedWidth(_ text: String) -> LogTime? {
        var digits = FixedDigits(rest: text.utf8.makeIterator())
        guard let year = digits.take(4, "-"), let month = digits.take(2, "-"), let day = digits.take(2, "T"),
            let hour = digits.take(2, ":"), let minute = digits.take(2, ":"), let seconds = digits.take(2, "."),
            let fraction = digits.take(9), let zone = digits.zone(), digits.rest.next() == nil,
            let days = Scanner.daysSince1970(year, month, day), hour < 24, minute < 60, seconds <= 60
        else { return nil }
        let time: Int = hour * 3600 + minute * 60 + seconds
        let whole: Int = days * 86_400 + time - zone
        return LogTime(nanoseconds: max(0, whole * Self.second + fraction))
    }

    package static func < (left: LogTime, right: LogTime) -> Bool { left.nanoseconds < right.nanoseconds }

    package func moved(by seconds: Int) -> LogTime {
        LogTime(nanoseconds: max(0, nanoseconds + seconds * Self.second))
    }

    /// The whole seconds since the Unix epoch.
    package var unixTime: Int { nanoseconds / Self.second }

    /// The time without its fraction of a second.
    package var date: Date { Date(timeIntervalSince1970: Double(unixTime)) }

    /// The Unix time in the only format that Docker's API accepts, such as `1797915600.000000250`.
    package var seconds: String {
        "\(unixTime)." + Digits.padded(nanoseconds % Self.second, to: 9)
    }

    /// The time in ISO 8601 format with milliseconds, such as `2026-12-22T14:30:00.250Z`.
    package var text: String {
        "\(date.ISO8601Format().dropLast()).\(Digits.padded(nanoseconds % Self.second / 1_000_000, to: 3))Z"
    }

    private static let second = 1_000_000_000
}

/// Reads numbers of a known width without allocating memory, because a log can have millions of lines.
private struct FixedDigits {
    var rest: String.UTF8View.Iterator

    mutating func take(_ count: Int) -> Int? {
        var value = 0
        for _ in 0..<count {
            guard let byte = rest.next(), byte >= 0x30, byte <= 0x39 else { return nil }
            value = value * 10 + Int(byte - 0x30)
        }
        return value
    }

    /// Reads a number and the sign that must follow it.
    mutating func take(_ count: Int, _ sign: Unicode.Scalar) -> Int? {
        guard let value = take(count), rest.next() == UInt8(ascii: sign) else { return nil }
        return value
    }

    /// Reads a time zone, and returns its offset from UTC in seconds.
    mutating func zone() -> Int? {
        guard let sign = rest.next() else { return nil }
        if sign == UInt8(ascii: "Z") { return 0 }
        let isBehind: Bool = sign == UInt8(ascii: "-")
        guard isBehind || sign == UInt8(ascii: "+"), let hours = take(2, ":"), let minutes = take(2) else { return nil }
        guard hours < 24, minutes < 60 else { return nil }
        let offset: Int = hours * 3600 + minutes * 60
        return isBehind ? -offset : offset
    }
}

/// Parses a timestamp byte by byte.
private struct Scanner {
    private var rest: [UInt8].SubSequence

    init(_ text: some StringProtocol) { rest = Array(text.utf8.prefix(64))[...] }

    var isAtEnd: Bool { rest.isEmpty }

    mutating func take(_ sign: Unicode.Scalar) -> Bool {
        guard rest.first == UInt8(ascii: sign) else { return false }
        rest.removeFirst()
        return true
    }

    mutating func number(_ digits: ClosedRange<Int>) -> Int? {
        let found = rest.prefix(digits.upperBound).prefix { (0x30...0x39).contains($0) }
        guard digits.contains(found.count) else { return nil }
        rest = rest.dropFirst(found.count)
        return found.reduce(0) { $0 * 10 + Int($1 - 0x30) }
    }

    /// Parses `YYYY-MM-DD`, and returns the days since 1970.
    mutating func day() -> Int? {
        guard let year = number(4...4), take("-"), let month = number(2...2), take("-"), let day = number(2...2)
        else { return nil }
        return Self.daysSince1970(year, month, day)
    }

    static func daysSince1970(_ year: Int, _ month: Int, _ day: Int) -> Int? {
        guard (1970...2261).contains(year), (1...12).contains(month), (1...Self.days(month, year)).contains(day)
        else { return nil }
        // Years are counted from March, so that a leap day comes last.
        let years = month > 2 ? year : year - 1
        let months = month > 2 ? month - 3 : month + 9
        let leapDays = years / 4 - years / 100 + years / 400
        return years * 365 + leapDays + (153 * months + 2) / 5 + day - 719_469
    }

    private static func days(_ month: Int, _ year: Int) -> Int {
        if month == 2 { return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) ? 29 : 28 }
        switch month {
        case 4, 6, 9, 11: return 30
        default: return 31
        }
    }

    /// Parses `HH:MM` or `HH:MM:SS`, and returns the seconds since midnight.
    mutating func time() -> Int? {
        guard let hour = number(2...2), take(":"), let minute = number(2...2), hour < 24, minute < 60 else {
            return nil
        }
        guard take(":") else { return hour * 3600 + minute * 60 }
        return number(2...2).flatMap { $0 <= 60 ? hour * 3600 + minute * 60 + $0 : nil }
    }

    /// Parses a fraction of a second as nanoseconds. Returns 0 if there is none.
    mutating func fraction() -> Int? {
        guard take(".") else { return 0 }
        let before = rest.count
        guard let number = number(1...9) else { return nil }
        return (before - rest.count..<9).reduce(number) { value, _ in value * 10 }
    }

    /// Parses a time zone, and returns its offset from UTC in seconds.
    mutating func zone() -> Int? {
        if take("Z") || take("z") { return 0 }
        let isBehind = take("-")
        guard isBehind || take("+"), let hours = number(2...2) else { return nil }
        _ = take(":")
        guard let minutes = number(2...2), hours < 24, minutes < 60 else { return nil }
        return (hours * 3600 + minutes * 60) * (isBehind ? -1 : 1)
    }
}
