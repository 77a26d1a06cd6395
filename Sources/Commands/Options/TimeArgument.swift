import FoundationEssentials
import Operations
import Planning
import Platform

/// Parses the times that users give to `--at`, `--since` and `--until`.
struct TimeArgument {
    private enum Fault: Error {
        case unreadable, future, skipped
        /// The local time occurs with each of these offsets from UTC.
        case repeated([Int])
    }

    private static let day = 86_400
    /// The seconds by which a time may be ahead, because it may come from a host's clock.
    private static let clockTolerance = 60

    var now = Date.now
    /// Returns the seconds by which the local time is ahead of UTC at a Unix time.
    var offset: (Int) -> Int = LocalTime.offset(at:)

    /// - Throws: a single ``Failure`` that names every invalid time.
    func range(tail: LineCount?, since: String?, until: String?) throws -> LogRange {
        var failures: [Failure] = []
        func noting(_ text: String?, endsDay: Bool) -> LogTime? {
            guard let text else { return nil }
            do { return try read(text, endsDay: endsDay) } catch { failures.append(error) }
            return nil
        }
        let (begin, end) = (noting(since, endsDay: false), noting(until, endsDay: true))
        if let first = failures.first {
            throw Failure(.invalid, failures.map(\.what).joined(separator: ", "), next: first.next)
        }
        if let begin, let end, begin > end {
            throw Failure(.invalid, "--since is later than --until", next: "give the earlier time to --since")
        }
        // With `--since`, the default is all lines instead of the last 100.
        let count: Int? = if let tail { tail.number } else if since == nil { 100 } else { nil }
        return LogRange(tail: count, since: begin, until: end)
    }

    /// Parses the value of `--at`. A date without a time means the last second of that day.
    func moment(_ text: String) throws -> Date { try read(text, endsDay: true).date }

    /// Parses a duration before now, a time within the last 24 hours, a date, a date with a time, or a Unix time. Text
    /// without a zone is in this machine's time zone.
    ///
    /// - Parameter endsDay: whether a date without a time means the end of that day.
    func read(_ text: String, endsDay: Bool = false) throws(Failure) -> LogTime {
        do {
            let (start, end) = try period(text)
            guard start <= LogTime(now).moved(by: Self.clockTolerance) else { throw Fault.future }
            return endsDay ? end : start
        } catch {
            throw failure(error as? Fault ?? .unreadable, in: text)
        }
    }

    /// Returns the first and the last moment that the text means. They differ only for a date.
    private func period(_ text: String) throws -> (start: LogTime, end: LogTime) {
        // A shorter number, such as 20261216, is not meant as a Unix time.
        guard text.wholeMatch(of: /[0-9]{1,9}(\.[0-9]*)?/) == nil else { throw Fault.unreadable }
        if let time = LogTime(asked: text, now: now) { return (time, time) }
        if let midnight = LogTime("\(text)T00:00Z") {
            let next = firstMoment(from: midnight.moved(by: Self.day))
            return (firstMoment(from: midnight), LogTime(nanoseconds: max(0, next.nanoseconds - 1)))
        }
        guard let wall = LogTime("\(text)Z") ?? latestWallTime(at: text) else { throw Fault.unreadable }
        let offsets = offsets(of: wall)
        guard let only = offsets.first else { throw Fault.skipped }
        guard offsets.count == 1 else { throw Fault.repeated(offsets) }
        return (wall.moved(by: -only), wall.moved(by: -only))
    }

    /// Returns the last time that the local clock showed a time of day, counted as if it were UTC.
    private func latestWallTime(at timeOfDay: String) -> LogTime? {
        let present = LogTime(now).moved(by: offset(LogTime(now).unixTime))
        guard let today = LogTime("\(present.text.prefix(10)) \(timeOfDay)Z") else { return nil }
        return today > present ? today.moved(by: -Self.day) : today
    }

    /// Returns each offset with which the local clock shows a time, the earlier occurrence first.
    private func offsets(of wall: LogTime) -> [Int] {
        let around = Set([-Self.day, Self.day].map { offset(wall.unixTime + $0) })
        return around.filter { offset(wall.unixTime - $0) == $0 }.sorted(by: >)
    }

    /// Some zones skip midnight when daylight saving time begins.
    private func firstMoment(from wall: LogTime) -> LogTime {
        wall.moved(by: -(offsets(of: wall).first ?? offset(wall.unixTime - Self.day)))
    }

    private func failure(_ fault: Fault, in text: String) -> Failure {
        switch fault {
        case .unreadable:
            let forms = "10m, 2h, 1d, 14:30, 2026-01-31, \"2026-01-31 14:30\" or 2026-01-31T13:30:00Z"
            return Failure(.invalid, "`\(text)` is not a valid time", next: "use a form such as \(forms)")
        case .future:
            return Failure(
                .invalid,
                "`\(text)` is in the future",
                next: "use a time before \(LocalTime.zonedText(now))"
            )
        case .skipped:
            return Failure(
                .invalid,
                "`\(text)` does not exist, because the clocks went forward",
                next: "use an earlier or later time"
            )
        case .repeated(let offsets):
            let zones = offsets.map {
                ($0 < 0 ? "-" : "+") + LogTime(nanoseconds: 0).moved(by: abs($0)).text.dropFirst(11).prefix(5)
            }
            return Failure(
                .invalid,
                "`\(text)` occurred twice, because the clocks went back",
                next:
                    "write the date and time, directly followed by \(zones[0]) for the first or \(zones[1]) for the second"
            )
        }
    }
}
