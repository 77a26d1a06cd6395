import Hosts
import Planning
import Platform
import Systems
import Timeouts

/// Searches the logs of this host's containers. Child processes do the work, so that no pattern can stall the agent.
actor LogSearcher {
    private static let concurrencyLimit = 2

    private let host: String
    private var running = 0

    init(host: String) { self.host = host }

    /// - Parameter onFinish: is called each time the search of one log has ended.
    func search(
        _ search: LogSearch,
        in containers: [ContainerStatus],
        onFinish: @escaping @Sendable () async -> Void = {}
    ) async throws -> LogSearchResult {
        guard running < Self.concurrencyLimit else { throw Failure(.locked, "it is busy with other searches") }
        running += 1
        defer { running -= 1 }
        var deadline: TaskClock.Instant?
        if let seconds = search.seconds { deadline = TaskClock.now + TimeoutFactor.stretch(Duration.seconds(seconds)) }
        let check = try await Shell.run(search.syntaxCheck)
        if check.status == 1 {
            return LogSearchResult(fault: "the pattern is not valid (\(Failure.tail(check.errors, lines: 1)))")
        }
        let run = LogSearchRun(search: search, host: host, deadline: deadline, onFinish: onFinish)
        return try await run.result(of: containers)
    }
}

/// One search on this host. It reads the newest lines of every log first, and older ones only where they can matter.
private struct LogSearchRun: Sendable {
    struct Candidate: Sendable {
        let container: ContainerStatus
        /// The number of newest lines to read next, or nil for the whole log.
        var depth: Int? = LogSearchRun.firstDepth
        /// The streams and times of the matches that earlier rounds have found.
        var seen: Set<String> = []

        /// Returns what a round adds to the result.
        mutating func take(_ scan: LogScan) -> LogSearchResult {
            var part = LogSearchResult()
            for line in scan.matches where !seen.contains(line.stream + line.time) { part.lines.append(line) }
            for line in part.lines { seen.insert(line.stream + line.time) }
            if let problem = scan.problem { part.unfinished[problem] = [container.shortName] }
            return part
        }
    }

    struct Round: Sendable {
        var candidate: Candidate
        var scan: LogScan
    }

    static let firstDepth = 5_000
    static let secondDepth = 100_000
    /// Docker decodes each log on one core, so several logs are read at the same time.
    static let logsAtOnce = 4

    let search: LogSearch
    let host: String
    let deadline: TaskClock.Instant?
    let onFinish: @Sendable () async -> Void

    @concurrent func result(of containers: [ContainerStatus]) async throws -> LogSearchResult {
        try await withThrowingTaskGroup(of: Round.self) { group -> LogSearchResult in
            var waiting: [Candidate] = containers.map { Candidate(container: $0) }
            var active = 0
            var found = LogSearchResult()
            found.containers = containers.count
            while true {
                while active < Self.logsAtOnce, !waiting.isEmpty {
                    let next: Candidate = waiting.removeFirst()
                    group.addTask { try await self.read(next) }
                    active += 1
                }
                guard let round = try await group.next() else { return found }
                active -= 1
                var candidate: Candidate = round.candidate
                found.merge(candidate.take(round.scan), limit: search.limit)
                if deepen(&candidate, after: round.scan) { waiting.append(candidate) } else { await onFinish() }
            }
        }
    }

    /// Chooses the next depth, and returns false if the log needs no further round.
    private func deepen(_ candidate: inout Candidate, after scan: LogScan) -> Bool {
        guard scan.problem == nil, let depth = candidate.depth, scan.needsOlderLines(depth: depth, limit: search.limit)
        else { return false }
        // Each round reads the newest lines again, so a middle round is worthwhile only if it may be the last.
        let expectedMatches: Int = scan.matches.count * (Self.secondDepth / Self.firstDepth)
        var mayBeLast: Bool = expectedMatches > search.limit
        if let since = search.range.since, candidate.container.creation < since { mayBeLast = true }
        candidate.depth = depth == Self.firstDepth && mayBeLast ? Self.secondDepth : nil
        return true
    }

    private func read(_ candidate: Candidate) async throws -> Round {
        try Task.checkCancellation()
        let result: CommandResult = try await output(for: candidate)
        return Round(candidate: candidate, scan: LogScan(result, source: candidate.container.shortName, host: host))
    }

    private func output(for candidate: Candidate) async throws -> CommandResult {
        var seconds: Double?
        if let deadline {
            let left: Double = TaskClock.now.duration(to: deadline) / Duration.seconds(1)
            guard left > 0.01 else { return CommandResult(status: LogScan.timeoutStatus) }
            seconds = left
        }
        let command = search.command(container: candidate.container.id, depth: candidate.depth, within: seconds)
        do {
            return try await Shell.run(command)
        } catch let failure as Failure where failure.kind == .timeout {
            guard deadline == nil else { return CommandResult(status: LogScan.timeoutStatus) }
            return CommandResult(status: 1, errors: "it made no progress for \(LogSearch.patience) s")
        }
    }
}
