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

    /// The reaction if the last lines of a log do not reach back to the start of the range.
    private enum Gap { case accepted, readsDeeper, reported }

    /// Longer tails are not read twice in order to count the parts of their long lines.
    private static let longestExactTail = 2_000
    private static let floodDepth = 50_000
    private static let depths: [Int?] = [2_000, ContainerLog.floodDepth, nil]

    private let docker: Docker.Client
    private let container: ContainerStatus
    private let source: String
    private let sink: LogMerger.Sink
    private var query: LogQuery
    private var hasTerminal = false
    /// Whether lines are being skipped, and no later line has arrived yet to mark the end of that gap.
    private var isSkipping = false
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
        let problem: String? = await readOrExplain()
        // The container may have been removed before its log was opened again.
        if isSkipping, let since = query.range.since {
            await sink.add(.remark(text: skipRemark(from: since, to: LogTime.now)))
        }
        return problem
    }

    private mutating func readOrExplain() async -> String? {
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
        if let tail = query.range.tail, (1...Self.longestExactTail).contains(tail), query.following == nil {
            query.range.tail = try await entries(ofLast: tail)
        }
        var ending = Ending.complete
        for depth in plannedDepths {
            if depth == nil, ending == .tooShort, try await isFlooding() {
                ending = .behind
                break
            }
            let mustReachStart: Bool = depth != nil && query.range.tail == nil
            ending = try await forward(depth: depth, gap: mustReachStart ? Gap.readsDeeper : Gap.accepted)
            if ending != .tooShort { break }
        }
        while ending == .behind {
            if let last { query.range.since = last.next }
            isSkipping = true
            ending = try await forward(depth: 200, gap: Gap.reported)
        }
    }

    /// Returns how many of Docker's entries hold the last lines. It stores a long line as several.
    private func entries(ofLast tail: Int) async throws -> Int {
        var depth: Int = tail + 1
        while true {
            var parts: [Int] = []
            for try await line in try await open(depth) {
                sink.noteProgress()
                parts.append(line.parts)
            }
            // The oldest line may be only the end of one, unless the log begins there.
            if parts.count > tail || parts.reduce(0, +) < depth { return max(tail, parts.suffix(tail).reduce(0, +)) }
            depth *= 4
        }
    }

    /// The number of seconds by which a follower may lag before it skips lines, or nil if it reads them all. The log of
    /// a stopped container has an end, so its reader always catches up.
    private var allowedLag: Int? {
        guard query.following != nil, container.state == .running else { return nil }
        return query.isLive ? 3 : 10
    }

    /// Whether the container writes so quickly that a follower should not search its whole log for the place to start.
    private func isFlooding() async throws -> Bool {
        guard let lag = allowedLag else { return false }
        let recent: LogTime = LogTime.now.moved(by: -lag)
        let options = Docker.LogOptions(tail: Self.floodDepth, hasTerminal: hasTerminal)
        var count = 0
        for try await line in try await docker.logs(container: container.id, options) {
            sink.noteProgress()
            if count == 0, let first = LogTime.stamp(line.time), first < recent { return false }
            count += 1
        }
        return count >= Self.floodDepth
    }

    private var plannedDepths: [Int?] {
        if let tail = query.range.tail { return [tail] }
        guard let since = query.range.since, container.creation < since else { return [nil] }
        return Self.depths
    }

    private mutating func forward(depth: Int?, gap: Gap) async throws -> Ending {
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
            isSkipping = false
            if count == 1, let since = range.since, time >= since {
                if gap == .readsDeeper { return .tooShort }
                if gap == .reported { await sink.add(.remark(text: skipRemark(from: since, to: time))) }
            }
            if range.contains(time) {
                await pass(line)
                last = max(last ?? time, time)
            } else {
                if let until = range.until, time > until.moved(by: 1) { break }
                sink.noteProgress()
            }
            guard count.isMultiple(of: 1_000), let lag = allowedLag else { continue }
            // A line that was written before the log was opened has been waiting only since then.
            if max(time, opened) < LogTime.now.moved(by: -lag) { return .behind }
        }
        return .complete
    }

    private func pass(_ line: Docker.LogLine) async {
        let stream: String = line.isError ? "stderr" : "stdout"
        let entry = LogEntry(source: source, host: container.host, stream: stream, time: line.time, text: line.text)
        await sink.add(.line(entry: entry, container: container.id))
    }

    private func skipRemark(from start: LogTime, to end: LogTime) -> String {
        "… skipped the lines of \(container.shortName) from \(start.text) to \(end.text) to keep up"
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
