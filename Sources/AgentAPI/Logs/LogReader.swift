package import Platform
import Synchronization
package import Systems

/// Reads existing log lines in chronological order, then follows new ones.
///
/// Like Docker, agents of every version send lines task by task, and do not mark the end of the history. The reader
/// therefore fetches the history separately. It then follows from slightly earlier, and drops the duplicates.
package final class LogReader: Sendable {
    package typealias LineHandler = @Sendable (LogEntry) async -> Void
    /// Requests a path from an agent, and passes on each log line until the stream ends.
    package typealias Fetch = @Sendable (String, @escaping LineHandler) async throws -> Void

    private let range: LogRange
    private let isLive: Bool
    private let logs = Mutex<[LogTarget: LogHistory]>([:])
    /// How many seconds before the newest line to start following, to catch lines that were missed from other tasks.
    private let overlap = Mutex(10)

    /// Creates a reader for the log lines in `range`.
    ///
    /// - Parameter isLive: whether a slow reader skips lines instead of falling behind.
    package init(_ range: LogRange, isLive: Bool = false) {
        self.range = range
        self.isLive = isLive
    }

    /// Returns the existing lines of all logs, oldest first, followed by any messages from Docker and the agents.
    ///
    /// - Throws: the first error, if no log can be read.
    package func past(of targets: [LogTarget], _ ask: @escaping Fetch) async throws -> [LogEntry] {
        guard range.tail != 0 else { return [] }
        let begin = ContinuousClock.now
        var query = range.since.map { "&since=\($0.seconds)" } ?? ""
        // Docker counts `tail` from the end of the log, so it cannot be combined with `until`.
        if range.until == nil, let tail = range.tail { query += "&tail=\(tail)" }
        let failures = await withTaskGroup(of: (any Error)?.self) { group in
            for target in targets {
                group.addTask { [query] in
                    do {
                        try await ask(SwarmAPI.logs.query(encoded: "\(target.query)\(query)").target) { line in
                            self.change(target) { $0.add(line) }
                        }
                        return nil
                    } catch {
                        self.change(target) { $0.add(target.remark(error)) }
                        return error
                    }
                }
            }
            return await group.reduce(into: [any Error]()) { failures, failure in
                if let failure { failures.append(failure) }
            }
        }
        if let first = failures.first, failures.count == targets.count { throw first }
        overlap.withLock { $0 += Int(begin.duration(to: .now).components.seconds) }
        let read = targets.map { change($0) { $0.take() } }
        return read.flatMap { $0.lines }.sorted(by: LogHistory.Line.isBefore).map(\.entry) + read.flatMap { $0.remarks }
    }

    /// Streams the lines that have not been read yet, until the logs end.
    ///
    /// - Throws: an error if a stream breaks. Calling this again resumes where it stopped.
    package func follow(_ targets: [LogTarget], _ ask: @escaping Fetch, _ onLine: @escaping LineHandler) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for target in targets {
                let path = path(following: target)
                group.addTask {
                    try await ask(path) { line in if self.change(target, { $0.isNew(line) }) { await onLine(line) } }
                }
            }
            try await group.waitForAll()
        }
    }

    private func path(following target: LogTarget) -> String {
        let newest = change(target) { log in
            log.follow()
            return log.newest
        }
        let begin = newest.map { $0.moved(by: -overlap.withLock { $0 }) }
        var query = [begin, range.since].compactMap(\.self).max().map { "&since=\($0.seconds)" } ?? ""
        if isLive { query += "&live=true" }
        // If the history was read and was empty, every line is new, so `tail` is normally omitted.
        if let tail = range.tail, isLive || (tail == 0 && newest == nil) { query += "&tail=\(tail)" }
        return SwarmAPI.logs.query(encoded: "\(target.query)&follow=1\(query)").target
    }

    private func change<Result: Sendable>(_ target: LogTarget, _ body: (inout LogHistory) -> Result) -> Result {
        logs.withLock { body(&$0[target, default: LogHistory(target: target, range: range)]) }
    }
}
