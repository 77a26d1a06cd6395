import AgentAPI
import Engines
import Hosts
import Planning
import Platform
import Systems
import Timeouts

/// Reads, follows and searches the logs of this host's containers, including those that are starting or have stopped.
struct HostLogs: Sendable {
    /// Docker sends nothing while it unpacks a container's rotated files.
    private static let containerPatience = Duration.seconds(60)

    let host: String
    private let docker: Docker.Client
    private let searcher: LogSearcher

    init(host: String, docker: Docker.Client) {
        self.host = host
        self.docker = docker
        searcher = LogSearcher(host: host)
    }

    /// - Parameter patience: the time in which Docker must respond. A log may take longer as long as it does.
    func send(_ query: LogQuery, patience: Duration, to sink: LogMerger.Sink) async throws {
        guard query.following == nil else { return try await follow(query, sink) }
        // A search keeps Docker busy, and no lines are waiting for it.
        let limit: Duration = query.pattern == nil ? patience : max(patience, Duration.seconds(10))
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await watchDocker(within: limit) }
            group.addTask {
                guard let wanted = query.search else { return try await read(query, sink) }
                try await search(wanted, in: try await containers(for: query), sink)
            }
            defer { group.cancelAll() }
            _ = try await group.next()
        }
    }

    private func watchDocker(within patience: Duration) async throws {
        let seconds: Double = patience / Duration.seconds(1)
        while true {
            try await TaskClock.awaitTimeout(LogMerger.interval)
            _ = try await withDeadline(seconds: seconds) {
                try await docker.relay("/_ping")
            } onExpiry: {
                Planning.Failure(.timeout, "its Docker does not respond")
            }
        }
    }

    private func containers(for query: LogQuery) async throws -> [ContainerStatus] {
        let all: [ContainerStatus] = try await docker.containers().map { $0.status(host: host) }
        return all.filter { query.selects($0) }
    }

    private func begin(_ query: LogQuery, _ sink: LogMerger.Sink) async throws -> [ContainerStatus] {
        let time = LogTime.now
        let selected = try await containers(for: query)
        await sink.add(.start(host: host, time: time.nanoseconds))
        return selected
    }

    private func read(_ query: LogQuery, _ sink: LogMerger.Sink) async throws {
        let selected = try await begin(query, sink)
        guard query.range.tail != 0 else { return }
        var sources: [LogMerger.Source] = []
        for container in selected where container.state != .created {
            if let until = query.range.until, container.creation > until { continue }
            sources.append(source(for: container, query))
        }
        try await LogMerger(sources).forEachBatch { batch in await sink.add(contentsOf: batch) }
    }

    private func source(for container: ContainerStatus, _ query: LogQuery) -> LogMerger.Source {
        LogMerger.Source(
            start: container.creation.nanoseconds,
            patience: Self.containerPatience,
            complaint: { reason in LogMessage.remark(text: ContainerLog.problem(of: container, reason)) },
            read: { [docker] sink in
                var log = ContainerLog(of: container, query, docker: docker, sink: sink)
                if let problem = await log.send() { await sink.add(.remark(text: problem)) }
            }
        )
    }

    private func follow(_ query: LogQuery, _ sink: LogMerger.Sink) async throws {
        let followed = FollowedContainers(delivered: query.delivered)
        let first = try await begin(query, sink)
        try await withThrowingDiscardingTaskGroup { group in
            var selected: [ContainerStatus] = first
            while true {
                for turn in await followed.begin(among: selected) {
                    group.addTask { await follow(turn, query, followed, sink) }
                }
                if query.following == .untilExit, await followed.isIdle { break }
                try await TaskClock.sleep(for: .seconds(1))
                selected = try await containers(for: query)
            }
        }
    }

    private func follow(
        _ turn: FollowedContainers.Turn,
        _ query: LogQuery,
        _ followed: FollowedContainers,
        _ sink: LogMerger.Sink
    ) async {
        var rest = query
        if let last = turn.last { rest.range.since = last.next }
        var log = ContainerLog(of: turn.container, rest, docker: docker, sink: sink)
        let problem: String? = await log.send()
        let last: LogTime? = log.last
        if let text = await followed.end(turn.container.id, last: last, problem: problem) {
            await sink.add(.remark(text: text))
        }
    }

    private func search(_ wanted: LogSearch, in containers: [ContainerStatus], _ sink: LogMerger.Sink) async throws {
        if let fault = wanted.fault { return await sink.add(.searched(result: LogSearchResult(fault: fault))) }
        await sink.add(.searching(selected: containers.count, finished: 0))
        var result = try await searcher.search(wanted, in: containers) {
            await sink.add(.searching(selected: 0, finished: 1))
        }
        for entry in result.lines { await sink.add(.line(entry: entry, container: entry.source)) }
        result.lines = []
        await sink.add(.searched(result: result))
    }
}
