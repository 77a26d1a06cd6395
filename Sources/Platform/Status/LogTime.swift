import Estate
package import FoundationEssentials

/// A moment to the nanosecond, as lines of logs have it. A `Date` is too coarse to tell two of them apart.
package struct LogTime: Sendable, Hashable, Comparable {
    /// Since 1970.
    package var nanoseconds: Int

    package init(nanoseconds: Int) { self.nanoseconds = nanoseconds }

    package init(_ date: Date) {
        nanoseconds = Int(max(0, min(date.timeIntervalSince1970, 9e9))) * Self.second
    }

    /// `2026-12-22T14:30:00.25Z`, with or without seconds, a fraction or a time at all. Times are possible from 1970 to 2261.
    ///
    /// - Parameter endsDay: whether a day without a time means its end.
    /// - Parameter local: seconds since 1970 of what a clock on the wall shows, as if that were UTC; for text without a zone.
    package init?(_ text: some StringProtocol, endsDay: Bool = false, local: (Int) -> Int? = { _ in nil }) {
        var scanner = Scanner(text)
        guard let day = scanner.day() else { return nil }
        guard !scanner.isAtEnd else {
            guard let start = local(day * 86_400) else { return nil }
            let rest = endsDay ? 86_400 * Self.second - 1 : 0
            nanoseconds = max(0, start * Self.second + rest)
            return
        }
        guard scanner.take("T") || scanner.take("t") || scanner.take(" "), let time = scanner.time() else { return nil }
        let wall = day * 86_400 + time
        let fraction = scanner.fraction()
        guard let fraction, let seconds = scanner.isAtEnd ? local(wall) : scanner.zone().map({ wall - $0 }),
            scanner.isAtEnd
        else { return nil }
        nanoseconds = max(0, seconds * Self.second + fraction)
    }

    /// Of what an agent is asked with: seconds since 1970, `10m` ago, or a time with its zone.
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

    package static func < (left: LogTime, right: LogTime) -> Bool { left.nanoseconds < right.nanoseconds }

    package func moved(by seconds: Int) -> LogTime {
        LogTime(nanoseconds: max(0, nanoseconds + seconds * Self.second))
    }

    /// `1797915600.000000250`, which is all that Docker understands.
    package var seconds: String {
        "\(nanoseconds / Self.second)." + Self.padded(nanoseconds % Self.second, to: 9)
    }

    /// `2026-12-22T14:30:00.250Z`
    package var text: String {
        let date = Date(timeIntervalSince1970: Double(nanoseconds / Self.second))
        return "\(date.ISO8601Format().dropLast()).\(Self.padded(nanoseconds % Self.second / 1_000_000, to: 3))Z"
    }

    private static func padded(_ number: Int, to width: Int) -> String {
        String(repeating: "0", count: max(0, width - "\(number)".count)) + "\(number)"
    }

    private static let second = 1_000_000_000
}

/// Numbers and signs of a time, one after the other. Millions of lines have one each.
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

    /// Days since 1970, in years that start in March, so that a leap day is the last.
    mutating func day() -> Int? {
        guard let year = number(4...4), take("-"), let month = number(2...2), take("-"), let day = number(2...2),
            (1970...2261).contains(year), (1...12).contains(month), (1...Self.days(month, year)).contains(day)
        else { return nil }
        // Years are counted from March, so that a leap day comes last.
        let years = month > 2 ? year : year - 1
        let months = month > 2 ? month - 3 : month + 9
        let leapDays = years / 4 - years / 100 + years / 400
        return years * 365 + leapDays + (153 * months + 2) / 5 + day - 719_469
    }

    private static func days(_ month: Int, _ year: Int) -> Int {
        if month == 2 { return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) ? 29 : 28 }
        return [4, 6, 9, 11].contains(month) ? 30 : 31
    }

    /// Seconds since midnight.
    mutating func time() -> Int? {
        guard let hour = number(2...2), take(":"), let minute = number(2...2), hour < 24, minute < 60 else {
            return nil
        }
        guard take(":") else { return hour * 3600 + minute * 60 }
        return number(2...2).flatMap { $0 <= 60 ? hour * 3600 + minute * 60 + $0 : nil }
    }

    /// Nanoseconds; 0 where none is written.
    mutating func fraction() -> Int? {
        guard take(".") else { return 0 }
        let before = rest.count
        guard let number = number(1...9) else { return nil }
        return (before - rest.count..<9).reduce(number) { value, _ in value * 10 }
    }

    /// Seconds that it is ahead of UTC.
    mutating func zone() -> Int? {
        if take("Z") || take("z") { return 0 }
        let isBehind = take("-")
        guard isBehind || take("+"), let hours = number(2...2) else { return nil }
        _ = take(":")
        guard let minutes = number(2...2) else { return nil }
        return (hours * 3600 + minutes * 60) * (isBehind ? -1 : 1)
    }
}
