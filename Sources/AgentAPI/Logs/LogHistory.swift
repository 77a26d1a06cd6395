import Platform
import Systems

/// Sorts the existing lines of one log by time, and remembers the newest timestamp of each task.
///
/// Docker sends lines task by task, so the lines of a finished task may arrive after those of a running one.
struct LogHistory: Sendable {
    /// Identifies one task or container. The lines of a single writer arrive in order.
    private struct Writer: Hashable {
        var source: String
        var host: String

        init(_ entry: LogEntry) {
            source = entry.source
            host = entry.host
        }
    }

    struct Line: Sendable {
        var time: LogTime
        /// The arrival order. It breaks ties, because the parts of a long line share one timestamp.
        var number: Int
        var entry: LogEntry

        static func isBefore(_ left: Line, _ right: Line) -> Bool {
            (left.time, left.number) < (right.time, right.number)
        }
    }

    let target: LogTarget
    let range: LogRange
    private(set) var newest: LogTime?
    private var lines: [Line] = []
    private var count = 0
    /// Messages from Docker itself, for example that a host does not respond.
    private var remarks: [LogEntry] = []
    private var last: [Writer: LogTime] = [:]
    /// The newest timestamp of each task at the time when ``follow()`` was called.
    private var known: [Writer: LogTime] = [:]

    init(target: LogTarget, range: LogRange) {
        self.target = target
        self.range = range
    }

    mutating func add(_ entry: LogEntry) {
        guard let time = LogTime(entry.time) else { return remarks.append(entry) }
        guard target.includes(entry), range.contains(time) else { return }
        note(entry, time)
        count += 1
        lines.append(Line(time: time, number: count, entry: entry))
        if let tail = range.tail, lines.count / 2 > max(tail, 500) { shorten(to: tail) }
    }

    struct Batch {
        var lines: [Line]
        var remarks: [LogEntry]
    }

    /// Removes and returns the buffered lines within the requested range, and Docker's own messages.
    mutating func take() -> Batch {
        defer {
            lines = []
            remarks = []
        }
        shorten(to: range.tail ?? lines.count)
        return Batch(lines: lines, remarks: remarks)
    }

    /// Marks the lines read so far as known, so that ``isNew(_:)`` can drop them when the log is read again with an
    /// overlap.
    mutating func follow() { known = last }

    /// Whether a line was not read before ``follow()``.
    mutating func isNew(_ entry: LogEntry) -> Bool {
        guard let time = LogTime(entry.time) else { return true }
        guard target.includes(entry), range.contains(time) else { return false }
        note(entry, time)
        return known[Writer(entry)].map { time > $0 } ?? true
    }

    private mutating func note(_ entry: LogEntry, _ time: LogTime) {
        newest = max(newest ?? time, time)
        let writer = Writer(entry)
        last[writer] = max(last[writer] ?? time, time)
    }

    private mutating func shorten(to tail: Int) {
        lines.sort(by: Line.isBefore)
        lines = Array(lines.suffix(tail))
    }
}
