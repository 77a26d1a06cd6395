import AgentAPI
import AsyncHTTPClient
import Engines
import Escaping
import FoundationEssentials
import Platform
import Synchronization
import Systems
import TestSupport
import Testing

@testable import Agent

private func makeLine(_ second: Int, _ text: String) -> LogMessage {
    let time = LogTime(nanoseconds: second * 1_000_000_000).text
    return .line(entry: LogEntry(source: "web", host: "h", stream: "stdout", time: time, text: text), container: "c")
}

private func texts(_ messages: [LogMessage]) -> [String] {
    messages.compactMap { message -> String? in
        switch message {
        case .line(let entry, _): return entry.text
        case .remark(let text): return text
        case .missing(let host, let reason, _): return "\(host): \(reason)"
        case .start, .searching, .searched: return nil
        }
    }
}

private func collect(_ merger: LogMerger) async throws -> [String] {
    let all = Mutex<[LogMessage]>([])
    try await merger.forEachBatch { batch in all.withLock { $0 += batch } }
    return texts(all.withLock { $0 })
}

struct LogMergeTests {
    @Test func `a line is due once every unfinished log has reached its time`() {
        var merge = LogMerge(starts: [0, 0])
        _ = merge.open()
        merge.add(makeLine(1, "one"), from: 0)
        merge.add(makeLine(3, "three"), from: 0)
        let early = merge.take()
        merge.add(makeLine(2, "two"), from: 1)
        let due = merge.take()
        merge.end(1)
        let rest = merge.take()
        #expect(early.isEmpty)
        #expect(texts(due) == ["one", "two"])
        #expect(texts(rest) == ["three"])
    }

    @Test func `a log that has to wait for the others is full, and does not count as silent`() {
        var merge = LogMerge(starts: [0, 0])
        _ = merge.open()
        merge.add(makeLine(1, String(repeating: "x", count: LogMerge.capacity)), from: 0)
        let ticks: [Int] = [merge.tick(0), merge.tick(1), merge.tick(1)]
        #expect(merge.isFull(0))
        #expect(ticks == [0, 1, 2])
    }

    @Test func `beyond the limit, a log is opened only when its lines are next`() {
        let limit = LogMerge.openLimit
        var merge = LogMerge(starts: [Int](repeating: 0, count: limit) + [5_000_000_000])
        let first = merge.open()
        for index in first { merge.add(makeLine(9, "late"), from: index) }
        let held = merge.take()
        let second = merge.open()
        #expect(first.count == limit)
        #expect(held.isEmpty)
        #expect(second == [limit])
    }

    @Test func `a source that goes silent in the middle is named, and the other's lines are complete`() async throws {
        let silent = LogMerger.Source(
            patience: .milliseconds(250),
            complaint: { reason in LogMessage.missing(host: "merlin", reason: reason, time: 0) },
            read: { sink in
                await sink.add(makeLine(1, "first"))
                try await Task.sleep(for: .seconds(600))
            }
        )
        let busy = LogMerger.Source(
            complaint: { reason in LogMessage.remark(text: reason) },
            read: { sink in for second in 2..<2000 { await sink.add(makeLine(second, "more")) } }
        )
        let all = try await collect(LogMerger([silent, busy]))
        #expect(all.contains("merlin: it does not respond"))
        #expect(all.filter { $0 == "more" }.count == 1998)
    }
}

@Suite(.patientTimeouts) struct EstateLogsTests {
    private static let five = LogTime(nanoseconds: 1_797_915_600_000_000_000)

    /// A Docker with containers of `site_web`, whose logs are given by container ID.
    private static func docker(_ logs: [String: [String]], onOpen: @escaping @Sendable () -> Void = {}) -> StubServer {
        let containers: [String] = logs.keys.sorted().map { id in
            let task = String(repeating: id, count: 25)
            return """
                {"Id":"\(id)","Names":["/site_web.1.\(task)"],"Created":1,"State":"exited",
                 "Labels":{"com.docker.swarm.service.name":"site_web"}}
                """
        }
        let listing: String = "[\(containers.joined(separator: ","))]"
        return StubServer { request in
            let target = request.target
            if target == "/version" { return .json(#"{"Version":"20","ApiVersion":"1.41","MinAPIVersion":"1.12"}"#) }
            if target.containsBytes("/containers/json") { return .json(listing) }
            guard target.containsBytes("/logs") else { return .json(#"{"Id":"a","Config":{"Tty":true}}"#) }
            onOpen()
            let id = String(target.split(separator: "/")[2])
            let all: [String] = logs[id] ?? []
            let tail: Int = Int(target.split(separator: "=").last ?? "") ?? all.count
            let text: String = all.suffix(tail).map { $0 + "\n" }.joined()
            return .stream(Array(text.utf8))
        }
    }

    private static func logs(_ stub: StubServer) -> EstateLogs {
        EstateLogs(own: HostLogs(host: "kestrel", docker: Docker.Client(socket: stub.path)), peers: Peers(all: []))
    }

    @Test func `the agent client has no read timeout, so a quiet log can be followed`() {
        #expect(AgentClient.configuration.timeout.read == nil)
        #expect(HTTPClient.Configuration.singletonConfiguration.timeout.read != nil)
    }

    @Test func `replaced containers are merged by time, without a request to Swarm`() async throws {
        let stub = Self.docker([
            "a": ["2026-12-22T05:00:01Z one", "2026-12-22T05:00:03Z three"], "b": ["2026-12-22T05:00:02Z two"],
        ])
        defer { stub.stop() }
        let lines = try await collect(Self.logs(stub).merger(for: LogQuery(names: ["site_web"])))
        #expect(lines == ["one", "two", "three"])
        let last = try await Self.logs(stub).lastLines(1, ofTask: String(repeating: "b", count: 25), on: "kestrel")
        #expect(last == ["two"])
        #expect(!stub.requests.contains { $0.target.containsBytes("/services") || $0.target.containsBytes("/tasks") })
    }

    @Test(arguments: [3, 4_500])
    func `a period is complete although Docker's since skips rotated files`(count: Int) async throws {
        let new = [String](repeating: "2026-12-22T05:00:10.1Z new", count: count)
        let stub = Self.docker(["a": ["2026-12-22T04:00:00.1Z old"] + new])
        defer { stub.stop() }
        let query = LogQuery(names: ["site_web"], range: LogRange(since: Self.five))
        let lines = try await collect(Self.logs(stub).merger(for: query))
        #expect(lines.count == count)
        #expect(!stub.requests.contains { $0.target.containsBytes("since=") })
    }

    @Test func `the tail is counted back from the end time, not from the end of the log`() async throws {
        let all: [String] = (0..<3000).map { "\(Self.five.moved(by: $0).text) \($0)" }
        let stub = Self.docker(["a": all])
        defer { stub.stop() }
        let query = LogQuery(names: ["site_web"], range: LogRange(tail: 2, until: Self.five.moved(by: 99)))
        let lines = try await collect(Self.logs(stub).merger(for: query))
        #expect(lines == ["96", "97", "98", "99"])
    }

    /// Follows the log of the stub's container `a` from five o'clock, until the stub ends it.
    private static func follow(_ stub: StubServer, isLive: Bool, state: Docker.ContainerState = .running) async throws
        -> [String]
    {
        var query = LogQuery(names: ["site_web"], host: "kestrel", range: LogRange(since: five))
        query.following = .untilExit
        query.isLive = isLive
        let container = ContainerStatus(
            host: "kestrel",
            stack: "site",
            service: "web",
            id: "a",
            name: "site_web.1",
            image: "web",
            state: state
        )
        let source = LogMerger.Source(
            complaint: { reason in LogMessage.remark(text: reason) },
            read: { [query] sink in
                var log = ContainerLog(of: container, query, docker: Docker.Client(socket: stub.path), sink: sink)
                _ = await log.send()
            }
        )
        return try await collect(LogMerger([source]))
    }

    /// Follows 1,500 lines, and is five seconds behind at its first check.
    private static func followLate(isLive: Bool, state: Docker.ContainerState = .running) async throws -> [String] {
        var all: [String] = ["2026-12-22T04:00:00Z earlier"]
        all += [String](repeating: "2026-12-22T05:00:00.1Z old", count: 999)
        all += [String](repeating: "2026-12-22T05:00:00.2Z new", count: 501)
        let clock = TestClock.current
        clock.setDate(unixTime: 1_797_915_600)
        let stub = docker(["a": all]) { clock.advance(seconds: 5) }
        defer { stub.stop() }
        return try await follow(stub, isLive: isLive, state: state)
    }

    @Test(.testClock) func `a follower that lags skips to the newest lines, and names the period`() async throws {
        let lines: [String] = try await Self.followLate(isLive: true)
        let period = "from 2026-12-22T05:00:00.100Z to 2026-12-22T05:00:00.200Z"
        let remarks: [String] = lines.filter { $0 != "old" && $0 != "new" }
        let expected: String = "… skipped the lines of site_web.1 \(period) to keep up"
        #expect(remarks == [expected])
        #expect(lines.count == 1200)
    }

    @Test(.testClock) func `a follower that writes to a pipe may lag longer before it skips`() async throws {
        let lines: [String] = try await Self.followLate(isLive: false)
        #expect(lines.count == 1500)
    }

    @Test(.testClock) func `a follower names the skipped period even if the container is removed meanwhile`()
        async throws
    {
        let clock = TestClock.current
        clock.setDate(unixTime: 1_797_915_600)
        let rows = String(repeating: "2026-12-22T05:00:00.1Z old\n", count: 1500)
        let text: String = "2026-12-22T04:00:00Z earlier\n" + rows
        let stub = StubServer { request in
            let target = request.target
            if target == "/version" { return .json(#"{"Version":"20","ApiVersion":"1.41","MinAPIVersion":"1.12"}"#) }
            guard target.containsBytes("/logs") else { return .json(#"{"Id":"a","Config":{"Tty":true}}"#) }
            guard !target.hasByteSuffix("=200") else { return .stream([]) }
            clock.advance(seconds: 15)
            return .stream(Array(text.utf8))
        }
        defer { stub.stop() }
        let lines: [String] = try await Self.follow(stub, isLive: false)
        #expect(lines.last?.containsBytes("skipped the lines of site_web.1") == true)
    }

    @Test(.testClock) func `a follower skips nothing of a stopped container`() async throws {
        let lines: [String] = try await Self.followLate(isLive: true, state: .exited)
        #expect(lines.count == 1500)
    }

    @Test(.testClock, arguments: [3, 50_001])
    func `a follower does not read the whole log of a flooding container`(count: Int) async throws {
        TestClock.current.setDate(unixTime: 1_797_915_601)
        let stub = Self.docker(["a": [String](repeating: "2026-12-22T05:00:00.5Z new", count: count)])
        defer { stub.stop() }
        let lines: [String] = try await Self.follow(stub, isLive: false)
        let isFlood: Bool = count > 50_000
        let hasSkipped: Bool = lines.contains { $0.containsBytes("skipped") }
        let hasReadAll: Bool = stub.requests.contains { $0.target.containsBytes("tail=all") }
        let expected: Int = isFlood ? 201 : 3
        #expect(hasSkipped == isFlood)
        #expect(hasReadAll != isFlood)
        #expect(lines.count == expected)
    }

    @Test func `following opens a new container, and reads a stopped one once more`() async {
        var web = ContainerStatus(host: "h", stack: "", service: "", id: "a", name: "a", image: "", state: .running)
        let followed = FollowedContainers()
        let first = await followed.begin(among: [web])
        let meanwhile = await followed.begin(among: [web])
        _ = await followed.end("a", last: Self.five, problem: nil)
        web.state = .exited
        let again = await followed.begin(among: [web])
        _ = await followed.end("a", last: nil, problem: nil)
        var new = web
        new.id = "b"
        let later = await followed.begin(among: [new, web])
        #expect(first.count == 1 && meanwhile.isEmpty)
        #expect(again.first?.last == Self.five)
        #expect(later.map { $0.container.id } == ["b"])
    }

    @Test func `a resumed stream opens each container after the lines that its reader has`() async {
        let id = String(repeating: "a", count: 64)
        let old = ContainerStatus(host: "h", stack: "", service: "", id: id, name: "a", image: "", state: .running)
        var new = old
        new.id = "b"
        let followed = FollowedContainers(delivered: [LogQuery.key(ofContainer: id): Self.five])
        let turns = await followed.begin(among: [old, new])
        #expect(turns.map(\.last) == [Self.five, nil])
    }

    @Test func `a deployment asks its agent for a task's last lines`() async {
        let target: String = LogsAPI.lastLines.filling("t1").query("tail", 2).target
        let stub = StubServer { request in .json(request.target == target ? #"["a","b"]"# : "[]") }
        defer { stub.stop() }
        let lines = await TaskLogs(socket: stub.path).lastLines(2, of: "t1")
        #expect(lines == ["a", "b"])
    }
}
