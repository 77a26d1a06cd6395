import Platform
import Systems

/// What one log said so far, in the order of time, and up to where each task's lines are known.
///
/// Docker hands them over task by task, and the last of a task that ended may come after those of the one that runs.
struct LogPast: Sendable {
    /// Has its lines in order.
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
        /// Parts of a long line have one time.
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
    /// Docker's own, such as that a host does not answer.
    private var remarks: [LogEntry] = []
    private var last: [Writer: LogTime] = [:]
    /// Where ``follow()`` began.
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

    /// - Returns: the lines that are wanted, and what Docker had to remark. Neither is kept.
    mutating func take() -> Batch {
        defer {
            lines = []
            remarks = []
        }
        shorten(to: range.tail ?? lines.count)
        return Batch(lines: lines, remarks: remarks)
    }

    /// From here on a log that is read again from a little before its end has old lines and new ones.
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
