import AgentAPI
import Engines
import FoundationEssentials
import Platform
import Systems
import Timeouts

/// Reads the log of one container on this host.
///
/// It avoids Docker's `since`, with which Debian 12's Docker skips all rotated files. Instead, it requests growing
/// numbers of last lines until they reach back far enough, so that a short period stays cheap.
struct ContainerLog {
    private enum Ending { case complete, tooShort, behind }

    private static let depths: [Int?] = [2_000, 50_000, nil]

    private let docker: Docker.Client
    private let container: ContainerStatus
    private let source: String
    private let sink: LogMerger.Sink
    private var query: LogQuery
    private var hasTerminal = false
    /// The time of the newest line that has been sent.
    private(set) var last: LogTime?

    init(of container: ContainerStatus, _ query: LogQuery, docker: Docker.Client, sink: LogMerger.Sink) {
        self.docker = docker
        self.container = container
        self.sink = sink
        self.query = query
        source = query.source(of: container)
    }

    /// Sends the lines in the query's range. With `until`, it may send more than `tail` lines.
    ///
    /// - Returns: a sentence that says why the log could not be read, or nil if it was read or has been removed.
    mutating func send() async -> String? {
        do {
            try await read()
            return nil
        } catch let failure as Docker.Failure {
            let isRemoved: Bool = failure.code == .notFound || failure.code == .conflict
            return isRemoved ? nil : Self.problem(of: container, failure.message)
        } catch {
            return Task.isCancelled ? nil : Self.problem(of: container, "\(error)")
        }
    }

    static func problem(of container: ContainerStatus, _ reason: String) -> String {
        "the log of \(container.shortName) on \(container.host) cannot be read: \(reason)"
    }

    private mutating func read() async throws {
        hasTerminal = try await docker.container(container.id).config?.hasTerminal ?? false
        // Docker counts from the end of the log, so it cannot find the last lines before another time.
        if query.range.until != nil, let tail = query.range.tail, tail > 0 {
            let since: LogTime? = try await start(ofLast: tail)
            query.range.since = since
            query.range.tail = nil
        }
        var ending = Ending.complete
        for depth in plannedDepths {
            ending = try await forward(depth: depth, mustReachStart: depth != nil && query.range.tail == nil)
            if ending != .tooShort { break }
        }
        while ending == .behind {
            await sink.add(.remark(text: "… lines left out"))
            query.range.since = last?.next
            ending = try await forward(depth: 200, mustReachStart: false)
        }
    }

    private var plannedDepths: [Int?] {
        if let tail = query.range.tail { return [tail] }
        guard let since = query.range.since, container.creation < since else { return [nil] }
        return Self.depths
    }

    private mutating func forward(depth: Int?, mustReachStart: Bool) async throws -> Ending {
        let range = query.range
        let opened = LogTime.now
        var count = 0
        let lines = try await open(depth)
        for try await line in lines {
            guard let time = LogTime.stamp(line.time) else {
                // Only Docker's own errors have no time.
                if !line.text.isEmpty { await sink.add(.remark(text: Self.problem(of: container, line.text))) }
                continue
            }
            count += 1
            if count == 1, mustReachStart, let since = range.since, time >= since { return .tooShort }
            guard range.contains(time) else {
                if let until = range.until, time > until.moved(by: 1) { break }
                sink.noteProgress()
                continue
            }
            let stream = line.isError ? "stderr" : "stdout"
            let entry = LogEntry(source: source, host: container.host, stream: stream, time: line.time, text: line.text)
            await sink.add(.line(entry: entry, container: container.id))
            last = max(last ?? time, time)
            // Lines written before the log was opened are always old, so they do not indicate lag.
            guard query.isLive, query.following != nil, count.isMultiple(of: 1_000), time > opened else { continue }
            if time < LogTime.now.moved(by: -3) { return .behind }
        }
        return .complete
    }

    /// Returns a time from which the range has at least `tail` lines and at most twice as many, if it has enough.
    private func start(ofLast tail: Int) async throws -> LogTime? {
        for depth in Self.depths {
            var count = 0
            var older: LogTime?
            var newer: LogTime?
            var hasReachedStart = false
            for try await line in try await open(depth) {
                sink.noteProgress()
                guard let time = LogTime.stamp(line.time) else { continue }
                if let since = query.range.since, time < since { hasReachedStart = true }
                if let until = query.range.until, time > until.moved(by: 1) { break }
                guard query.range.contains(time) else { continue }
                if count.isMultiple(of: tail) {
                    older = newer ?? time
                    newer = time
                }
                count += 1
            }
            if count >= tail { return older }
            if hasReachedStart { break }
        }
        return query.range.since
    }

    private func open(_ depth: Int?) async throws -> Docker.Logs {
        let options = Docker.LogOptions(follow: query.following != nil, tail: depth, hasTerminal: hasTerminal)
        return try await docker.logs(container: container.id, options)
    }
}

extension ContainerStatus {
    /// A time that none of the container's lines precedes.
    var creation: LogTime { since.map { LogTime($0) } ?? LogTime(nanoseconds: 0) }
}

extension LogTime {
    static var now: LogTime { LogTime(nanoseconds: Int(max(0, min(TaskClock.date.timeIntervalSince1970, 9e9)) * 1e9)) }

    var next: LogTime { LogTime(nanoseconds: nanoseconds + 1) }
}
