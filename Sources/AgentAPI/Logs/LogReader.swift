import Planning
package import Platform
import Synchronization
package import Systems

/// Reads existing log lines in chronological order, then follows new ones. After an error, the same call on the same
/// reader resumes where it stopped, also through another agent.
package final class LogReader: Sendable {
    package typealias LineHandler = @Sendable ([LogEntry]) async -> Void
    package typealias MessageHandler = @Sendable ([LogMessage]) async -> Void
    /// Requests a path from an agent, and passes on its messages until the stream ends.
    package typealias Fetch = @Sendable (String, @escaping MessageHandler) async throws -> Void

    private let query: LogQuery
    private let history: Mutex<LogHistory>

    package init(_ query: LogQuery) {
        self.query = query
        history = Mutex(LogHistory(tail: query.range.tail))
    }

    /// Passes on the existing lines, oldest first. With a `tail`, they come in one batch.
    package func past(_ fetch: Fetch, _ show: @escaping LineHandler) async throws {
        try await read(query, fetch, show)
        let rest: [LogEntry] = history.withLock { $0.endPast() }
        if !rest.isEmpty { await show(rest) }
    }

    /// Passes on the lines that were written since ``past(_:_:)``. Each host has its own stream, so none waits for
    /// another, and a missing host is asked again every second.
    ///
    /// - Parameter exitHosts: the hosts of the named containers, if following ends when those have stopped.
    package func follow(
        untilExitOn exitHosts: Set<String>? = nil,
        _ fetch: @escaping Fetch,
        _ show: @escaping LineHandler
    ) async throws {
        let hosts: [String] = history.withLock { $0.hostNames }.filter { exitHosts?.contains($0) ?? true }
        let following: LogQuery.Following = exitHosts == nil ? .forever : .untilExit
        try await withThrowingTaskGroup(of: Void.self) { group in
            for host in hosts { group.addTask { try await self.follow(host, following, fetch, show) } }
            for try await _ in group {}
        }
    }

    private func follow(_ host: String, _ following: LogQuery.Following, _ fetch: Fetch, _ show: @escaping LineHandler)
        async throws
    {
        var next = query
        next.host = host
        next.following = following
        next.range.tail = nil
        while true {
            let rest: LogQuery = history.withLock { $0.resuming(next, on: host) }
            try await read(rest, fetch, show)
            let isMissing: Bool = history.withLock { $0.isMissing(host) }
            if following == .untilExit, !isMissing { return }
            try await Stopwatch().sleep(.seconds(1))
        }
    }

    private func read(_ query: LogQuery, _ fetch: Fetch, _ show: @escaping LineHandler) async throws {
        try await fetch(LogsAPI.request(for: query).target) { messages in
            let lines: [LogEntry] = self.history.withLock { $0.add(messages) }
            if !lines.isEmpty { await show(lines) }
        }
    }

    /// Searches the logs on all hosts.
    ///
    /// - Parameter report: receives the numbers of finished and of selected logs several times a second.
    package static func search(
        _ search: LogSearch,
        _ fetch: Fetch,
        report: @escaping @Sendable (Int, Int) -> Void = { _, _ in }
    ) async throws -> LogSearchResult {
        if let fault = search.fault { return LogSearchResult(fault: fault) }
        let found = Mutex(LogSearchResult())
        let counts = Mutex(SearchCounts())
        try await fetch(LogsAPI.request(for: LogQuery(search)).target) { messages in
            let current: SearchCounts = counts.withLock { total -> SearchCounts in
                total.add(messages)
                return total
            }
            report(current.finished, current.selected)
            guard !messages.isEmpty else { return }
            let part: LogSearchResult = result(of: messages, limit: search.limit)
            found.withLock { $0.merge(part, limit: search.limit) }
        }
        return found.withLock { $0 }
    }

    private static func result(of messages: [LogMessage], limit: Int) -> LogSearchResult {
        var part = LogSearchResult()
        for message in messages {
            switch message {
            case .line(let entry, _): part.lines.append(entry)
            case .searched(let result): part.merge(result, limit: limit)
            case .missing(let host, let reason, _): part.missing[host] = reason
            case .start, .remark, .searching: break
            }
        }
        return part
    }
}

private struct SearchCounts: Sendable {
    var selected = 0
    var finished = 0

    mutating func add(_ messages: [LogMessage]) {
        for case .searching(let more, let done) in messages {
            selected &+= more
            finished &+= done
        }
    }
}
