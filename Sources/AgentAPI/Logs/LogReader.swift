package import Platform
import Synchronization
package import Systems

/// Reads logs in the order of time: what was said so far, then what is said from there on.
///
/// An agent hands lines on as Docker does, task by task, and nothing marks where the past ends. So the past is read apart, and what follows
/// begins a little before its end, without the lines that were read already. That holds for agents of older versions too.
package final class LogReader: Sendable {
    package typealias Hear = @Sendable (LogEntry) async -> Void
    /// Asks an agent, by a path, for lines until it has no more.
    package typealias Ask = @Sendable (String, @escaping Hear) async throws -> Void

    private let range: LogRange
    private let isLive: Bool
    private let logs = Mutex<[LogTarget: LogPast]>([:])
    /// Seconds before the newest line in which another task's may have been missed.
    private let overlap = Mutex(10)

    /// - Parameter isLive: who cannot follow misses lines, and is not behind.
    package init(_ range: LogRange, isLive: Bool = false) {
        self.range = range
        self.isLive = isLive
    }

    /// The newest lines of one log and those to come, for a page that shows it.
    package static func live(_ query: String, _ ask: @escaping Ask, _ hear: @escaping Hear) async throws {
        let reader = LogReader(LogRange(tail: 200), isLive: true)
        let target = LogTarget(query: query)
        for line in try await reader.past(of: [target], ask) { await hear(line) }
        try await reader.follow([target], ask, hear)
    }

    /// The lines of all logs, the newest last, and behind them what Docker and agents have to remark.
    ///
    /// - Throws: what the first says when none can be read.
    package func past(of targets: [LogTarget], _ ask: @escaping Ask) async throws -> [LogEntry] {
        guard range.tail != 0 else { return [] }
        let begin = ContinuousClock.now
        var query = range.since.map { "&since=\($0.seconds)" } ?? ""
        // Docker counts from the end.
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
        return read.flatMap { $0.lines }.sorted(by: LogPast.Line.isBefore).map(\.entry) + read.flatMap { $0.remarks }
    }

    /// What is said after what was read, until the logs end.
    ///
    /// - Throws: when one of them breaks off. Called again, it goes on from there.
    package func follow(_ targets: [LogTarget], _ ask: @escaping Ask, _ hear: @escaping Hear) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for target in targets {
                let path = path(following: target)
                group.addTask {
                    try await ask(path) { line in if self.change(target, { $0.isNew(line) }) { await hear(line) } }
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
        // Where no line was read all are new.
        if let tail = range.tail, isLive || (tail == 0 && newest == nil) { query += "&tail=\(tail)" }
        return SwarmAPI.logs.query(encoded: "\(target.query)&follow=1\(query)").target
    }

    private func change<Result: Sendable>(_ target: LogTarget, _ body: (inout LogPast) -> Result) -> Result {
        logs.withLock { body(&$0[target, default: LogPast(target: target, range: range)]) }
    }
}
