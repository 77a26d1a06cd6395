import Platform
import Systems

/// Turns the agents' messages into the lines to show. It remembers how far each container has been read, so that a
/// stream can be opened again without losing or repeating lines.
struct LogHistory: Sendable {
    private struct Host {
        /// The time from which the host's log is followed.
        var start: LogTime
        var isMissing = false
        /// The time of the newest line, by container.
        var last: [String: LogTime] = [:]
        /// The value of `last` when the current stream began.
        var known: [String: LogTime] = [:]

        /// Records a line, and returns false if an earlier stream has already delivered it.
        mutating func admit(_ time: LogTime, of container: String) -> Bool {
            if let delivered = known[container], time <= delivered { return false }
            if let newer = last.updateValue(time, forKey: container), newer > time { last[container] = newer }
            return true
        }
    }

    private struct Line {
        var time: LogTime
        /// The arrival order. It breaks ties, because the parts of a long line share one timestamp.
        var number: Int
        var entry: LogEntry

        static func isBefore(_ left: Line, _ right: Line) -> Bool {
            (left.time, left.number) < (right.time, right.number)
        }
    }

    /// Keeps a request short. Further containers are read from the start again, and their repeated lines are dropped.
    private static let mostResumed = 200

    /// The number of lines to keep of each service until ``endPast()``. If it is nil, lines are passed on at once.
    private var tail: Int?
    private var kept: [String: [Line]] = [:]
    private var remarks: [LogEntry] = []
    private var count = 0
    /// The origin of the line that was kept last. Most lines share it with their predecessor.
    private var latest: (source: String, service: String) = ("", "")
    private var hosts: [String: Host] = [:]

    init(tail: Int?) { self.tail = tail }

    var hostNames: [String] { hosts.keys.sorted() }

    func isMissing(_ host: String) -> Bool { hosts[host]?.isMissing ?? false }

    /// Returns the entries that can be shown now.
    mutating func add(_ messages: [LogMessage]) -> [LogEntry] {
        var shown: [LogEntry] = []
        for message in messages {
            guard let entry = note(message) else { continue }
            if let tail { keep(entry, tail: tail) } else { shown.append(entry) }
        }
        return shown
    }

    /// Returns the last lines of each service in the order of time, followed by the remarks.
    mutating func endPast() -> [LogEntry] {
        var lines: [Line] = []
        for own in kept.values { lines += own.sorted(by: Line.isBefore).suffix(tail ?? 0) }
        let entries: [LogEntry] = lines.sorted(by: Line.isBefore).map { $0.entry } + remarks
        tail = nil
        kept = [:]
        remarks = []
        return entries
    }

    /// Limits a query to the lines of a host that have not been shown. Each container resumes at its own newest line,
    /// because one may be minutes behind the others.
    func resuming(_ query: LogQuery, on name: String) -> LogQuery {
        guard let host = hosts[name] else { return query }
        var rest = query
        rest.range.since = max(host.start, query.range.since ?? host.start)
        let newest = host.last.filter { $0.value >= host.start }.sorted { $0.value > $1.value }
        for (id, time) in newest.prefix(Self.mostResumed) { rest.delivered[LogQuery.key(ofContainer: id)] = time }
        return rest
    }

    private mutating func note(_ message: LogMessage) -> LogEntry? {
        switch message {
        case .start(let name, let time):
            var host = hosts[name] ?? Host(start: LogTime(nanoseconds: time))
            host.isMissing = false
            host.known = host.last
            hosts[name] = host
            return nil
        case .missing(let name, let reason, let time):
            guard !isMissing(name) else { return nil }
            hosts[name, default: Host(start: LogTime(nanoseconds: time))].isMissing = true
            return LogEntry(remark: "lines from \(name) are missing: \(reason)")
        case .line(let entry, let container):
            guard let time = LogTime.stamp(entry.time) else { return entry }
            let isNew: Bool? = hosts[entry.host]?.admit(time, of: container)
            return isNew == false ? nil : entry
        case .remark(let text): return LogEntry(remark: text)
        case .searching, .searched: return nil
        }
    }

    private mutating func keep(_ entry: LogEntry, tail: Int) {
        guard let time = LogTime.stamp(entry.time) else { return remarks.append(entry) }
        if entry.source != latest.source { latest = (entry.source, Self.service(of: entry.source)) }
        let service: String = latest.service
        count += 1
        kept[service, default: []].append(Line(time: time, number: count, entry: entry))
        guard let lines = kept[service], lines.count / 2 > max(tail, 500) else { return }
        kept[service] = Array(lines.sorted(by: Line.isBefore).suffix(tail))
    }

    /// Removes the slot from a replica's name.
    private static func service(of source: String) -> String {
        let parts = source.split(separator: ".")
        return parts.count == 2 && Int(parts[1]) != nil ? String(parts[0]) : source
    }
}
