import FoundationEssentials
import Glibc
import Operations
import Planning
import Platform

/// Times as people write them on a command line.
enum WrittenTime {
    /// - Throws: the one ``Failure`` with all that is no time.
    static func range(tail: LineCount?, since: String?, until: String?, now: Date = .now) throws -> LogRange {
        let begin = since.flatMap { read($0, now: now) }
        let end = until.flatMap { read($0, endsDay: true, now: now) }
        let wrong = [begin == nil ? since : nil, end == nil ? until : nil].compactMap(\.self)
        guard wrong.isEmpty else {
            throw Failure(
                .invalid,
                wrong.map { "`\($0)` is no time" }.joined(separator: ", "),
                next: "10m, 2h, 1d, 14:30, 2026-01-31, \"2026-01-31 14:30\" or 2026-01-31T13:30:00Z"
            )
        }
        if let begin, let end, begin > end {
            throw Failure(.invalid, "--since is later than --until", next: "the earlier of the two is --since")
        }
        // Who says since when wants all of it.
        let count: Int? = if let tail { tail.number } else if since == nil { 100 } else { nil }
        return LogRange(tail: count, since: begin, until: end)
    }

    /// A length of time before now, a time of the last 24 hours, a day, or a day and a time; by this machine's clock where no zone stands.
    ///
    /// - Parameter endsDay: whether a day means its end.
    static func read(_ text: String, endsDay: Bool = false, now: Date) -> LogTime? {
        if let time = LogTime(asked: text, now: now) { return time }
        if let time = LogTime(text, endsDay: endsDay, local: seconds) { return time }
        guard let time = LogTime("\(LocalTime.text(now).prefix(10)) \(text)", local: seconds) else { return nil }
        return time > LogTime(now) ? time.moved(by: -86_400) : time
    }

    /// Seconds since 1970 of what this machine's clock shows, given as if that were UTC.
    private static func seconds(of wall: Int) -> Int? {
        var seconds = time_t(wall)
        var parts = unsafe tm()
        _ = unsafe gmtime_r(&seconds, &parts)
        unsafe parts.tm_isdst = -1
        let found = unsafe mktime(&parts)
        return found == -1 ? nil : found
    }
}
