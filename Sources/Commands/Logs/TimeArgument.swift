import FoundationEssentials
import Glibc
import Operations
import Planning
import Platform

/// Parses the times given to `--since` and `--until`.
enum TimeArgument {
    /// - Throws: a single ``Failure`` that names every invalid time.
    static func range(tail: LineCount?, since: String?, until: String?, now: Date = .now) throws -> LogRange {
        let begin = since.flatMap { read($0, now: now) }
        let end = until.flatMap { read($0, endsDay: true, now: now) }
        let wrong = [begin == nil ? since : nil, end == nil ? until : nil].compactMap(\.self)
        guard wrong.isEmpty else {
            throw Failure(
                .invalid,
                wrong.map { "`\($0)` is not a valid time" }.joined(separator: ", "),
                next: "use a form such as 10m, 2h, 1d, 14:30, 2026-01-31, \"2026-01-31 14:30\" or 2026-01-31T13:30:00Z"
            )
        }
        if let begin, let end, begin > end {
            throw Failure(.invalid, "--since is later than --until", next: "give the earlier time to --since")
        }
        // With `--since`, the default is all lines instead of the last 100.
        let count: Int? = if let tail { tail.number } else if since == nil { 100 } else { nil }
        return LogRange(tail: count, since: begin, until: end)
    }

    /// Parses a duration before now, a time within the last 24 hours, a date, or a date with a time. Text without a
    /// zone is in this machine's time zone.
    ///
    /// - Parameter endsDay: whether a date without a time means the end of that day.
    static func read(_ text: String, endsDay: Bool = false, now: Date) -> LogTime? {
        if let time = LogTime(asked: text, now: now) { return time }
        if let time = LogTime(text, endsDay: endsDay, local: seconds) { return time }
        guard let time = LogTime("\(LocalTime.text(now).prefix(10)) \(text)", local: seconds) else { return nil }
        return time > LogTime(now) ? time.moved(by: -86_400) : time
    }

    /// Converts a local time to Unix time. `wall` is the local time counted in seconds as if it were UTC.
    private static func seconds(of wall: Int) -> Int? {
        var seconds = time_t(wall)
        var parts = unsafe tm()
        _ = unsafe gmtime_r(&seconds, &parts)
        unsafe parts.tm_isdst = -1
        let found = unsafe mktime(&parts)
        return found == -1 ? nil : found
    }
}
