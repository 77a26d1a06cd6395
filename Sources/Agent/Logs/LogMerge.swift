import AgentAPI
import Platform
import Systems

/// Decides which messages of several logs can be passed on in the order of time, and which logs to read next.
///
/// Each log arrives in order, so a message is due once every unfinished log has reached its time.
struct LogMerge: Sendable {
    /// A log pauses when this many bytes are waiting.
    static let capacity = 1 << 17
    /// Beyond this number, a log is opened only when its lines are next. Each open log holds a connection to Docker.
    static let openLimit = 32

    private enum Phase { case waiting, open, ended }

    private struct Queued {
        var time: Int
        var size: Int
        var message: LogMessage
    }

    private struct Log {
        var phase = Phase.waiting
        /// No later message of this log counts as older than this time.
        var newest: Int
        var queue: [Queued] = []
        var bytes = 0
        var quietTicks = 0
    }

    private var logs: [Log]

    /// - Parameter starts: for each log, a time that none of its lines precedes, in ascending order.
    init(starts: [Int]) { logs = starts.map { Log(newest: $0) } }

    var isComplete: Bool { logs.allSatisfy { $0.phase == .ended && $0.queue.isEmpty } }

    func isFull(_ index: Int) -> Bool { logs[index].phase == .open && logs[index].bytes > Self.capacity }

    /// Returns the logs to start reading now.
    mutating func open() -> [Int] {
        var times: [Int] = logs.filter { $0.phase == .open }.map { $0.newest }
        var opened: [Int] = []
        for index in logs.indices where logs[index].phase == .waiting {
            guard times.count < Self.openLimit || logs[index].newest < (times.min() ?? 0) else { break }
            logs[index].phase = .open
            times.append(logs[index].newest)
            opened.append(index)
        }
        return opened
    }

    mutating func add(_ message: LogMessage, from index: Int) {
        guard logs[index].phase == .open else { return }
        var time: Int = logs[index].newest
        var size = 200
        if case .line(let entry, _) = message {
            time = max(time, LogTime.stamp(entry.time)?.nanoseconds ?? 0)
            size += entry.text.utf8.count
        }
        logs[index].newest = time
        logs[index].queue.append(Queued(time: time, size: size, message: message))
        logs[index].bytes += size
        logs[index].quietTicks = 0
    }

    mutating func noteProgress(of index: Int) { logs[index].quietTicks = 0 }

    mutating func end(_ index: Int) { logs[index].phase = .ended }

    /// Counts one interval, and returns for how many the log has been silent. A log that has to wait is not silent.
    mutating func tick(_ index: Int) -> Int {
        let ticks: Int = logs[index].phase == .open && !isFull(index) ? logs[index].quietTicks + 1 : 0
        logs[index].quietTicks = ticks
        return ticks
    }

    /// Removes and returns the messages that are due.
    mutating func take() -> [LogMessage] {
        let horizon: Int = logs.filter { $0.phase != .ended }.map { $0.newest }.min() ?? Int.max
        var due: [Queued] = []
        var isSorted = true
        for index in logs.indices {
            let count: Int = logs[index].queue.firstIndex { $0.time > horizon } ?? logs[index].queue.count
            guard count > 0 else { continue }
            let first: Int = due.count
            due.append(contentsOf: logs[index].queue[..<count])
            if first > 0, due[first - 1].time > due[first].time { isSorted = false }
            logs[index].queue.removeFirst(count)
            for position in first..<due.count { logs[index].bytes -= due[position].size }
        }
        // The sort is stable, which keeps the parts of a long line in order.
        if !isSorted { due.sort { $0.time < $1.time } }
        return due.map { $0.message }
    }
}
