import AgentAPI
import Foundation
import Platform
import Synchronization
import Systems
import Testing

struct LogReaderTests {
    private static func line(_ time: String, _ text: String, source: String = "site_web.1", host: String = "kestrel")
        -> LogMessage
    {
        let entry = LogEntry(source: source, host: host, stream: "stdout", time: "2026-12-22T\(time)Z", text: text)
        return .line(entry: entry, container: source)
    }

    /// The Unix time of 22:00 on the day of the lines.
    private static let ten = 1_797_976_800
    private static func start(_ host: String) -> LogMessage { .start(host: host, time: ten * 1_000_000_000) }
    private static let lost = LogMessage.missing(
        host: "merlin",
        reason: "it does not respond",
        time: ten * 1_000_000_000
    )

    private static func fetch(_ messages: [LogMessage]) -> LogReader.Fetch {
        { _, hear in for message in messages { await hear([message]) } }
    }

    @Test func `a number of lines counts for each service, not for each container that it ever had`() async throws {
        let messages: [LogMessage] = [
            Self.start("kestrel"), Self.lost, Self.line("21:00:01", "old"),
            Self.line("21:00:02", "blog", source: "blog_web.1"), Self.line("21:00:03", "new", source: "site_web.2"),
        ]
        let heard = LineCollector()
        try await LogReader(LogQuery(names: ["web"], range: LogRange(tail: 1))).past(Self.fetch(messages), heard.add)
        #expect(heard.texts == ["blog", "new", "lines from merlin are missing: it does not respond"])
    }

    @Test func `the parts of a long line, which have one time, stay in their order`() async throws {
        let texts: [String] = (0..<1500).map { "\($0)" }
        let parts: [LogMessage] = texts.map { Self.line("22:00:00.000000001", $0) }
        let heard = LineCollector()
        let reader = LogReader(LogQuery(names: ["web"], range: LogRange(tail: 50)))
        try await reader.past(Self.fetch([Self.start("kestrel")] + parts), heard.add)
        #expect(heard.texts == Array(texts.suffix(50)))
    }

    @Test func `lines are shown as they arrive, and a broken stream resumes without repeating them`() async throws {
        let first: [LogMessage] = [Self.start("kestrel"), Self.line("21:00:01", "one")]
        let broken: LogReader.Fetch = { _, hear in
            await hear(first)
            throw CancellationError()
        }
        let heard = LineCollector()
        let reader = LogReader(LogQuery(names: ["web"]))
        await #expect(throws: CancellationError.self) { try await reader.past(broken, heard.add) }
        #expect(heard.texts == ["one"])
        try await reader.past(Self.fetch(first + [Self.line("21:00:02", "two")]), heard.add)
        #expect(heard.texts == ["one", "two"])
    }

    @Test func `following starts where the history ended, and asks a missing host again`() async throws {
        let paths = Mutex<[String]>([])
        let later: LogReader.Fetch = { path, hear in
            let count: Int = paths.withLock { all in
                all.append(path)
                return all.filter { $0 == path }.count
            }
            if path.contains("kestrel") {
                await hear([Self.start("kestrel"), Self.line("22:00:01", "seen"), Self.line("22:00:02", "live")])
            } else if count == 1 {
                await hear([Self.lost])
            } else {
                await hear([Self.start("merlin"), Self.line("22:00:03", "back", host: "merlin")])
            }
        }
        let heard = LineCollector()
        let reader = LogReader(LogQuery(names: ["web"], range: LogRange(tail: 100)))
        try await reader.past(Self.fetch([Self.start("kestrel"), Self.lost, Self.line("22:00:01", "seen")]), heard.add)
        try await reader.follow(untilExitOn: ["kestrel", "merlin"], later, heard.add)
        #expect(heard.texts.sorted() == ["back", "lines from merlin are missing: it does not respond", "live", "seen"])
        let asked: [String] = paths.withLock { $0 }
        let request = "/v1/estate/logs?names=web&host=kestrel&since=\(Self.ten).000000000&follow=untilExit"
        #expect(asked.contains("\(request)&delivered=site_web.1-\(Self.ten + 1)000000000"))
    }

    @Test func `a container that is a minute behind the others resumes at its own newest line`() async throws {
        let reader = LogReader(LogQuery(names: ["web"]))
        let lines: [LogMessage] = [Self.line("22:00:01", "slow", source: "a"), Self.line("22:01:01", "b", source: "b")]
        try await reader.past(Self.fetch([Self.start("kestrel")] + lines)) { _ in }
        let asked = Mutex<LogQuery?>(nil)
        let fetch: LogReader.Fetch = { path, _ in
            let items: [URLQueryItem] = URLComponents(string: path)?.queryItems ?? []
            asked.withLock { $0 = LogsAPI.read { name in items.first { $0.name == name }?.value } }
        }
        try await reader.follow(untilExitOn: ["kestrel"], fetch) { _ in }
        let start = LogTime(nanoseconds: Self.ten * 1_000_000_000)
        let query: LogQuery = try #require(asked.withLock { $0 })
        #expect(query.range.since == start)
        #expect(query.delivered == ["a": start.moved(by: 1), "b": start.moved(by: 61)])
    }

    @Test func `a search keeps the newest matches of all hosts, and names a missing host`() async throws {
        var part = LogSearchResult()
        part.containers = 2
        let messages: [LogMessage] = [
            Self.line("21:00:02", "new"), Self.line("21:00:01", "old"), .searched(result: part), Self.lost,
        ]
        var search = LogSearch(pattern: ".")
        search.range.tail = 1
        let result = try await LogReader.search(search, Self.fetch(messages))
        #expect(result.lines.map(\.text) == ["new"])
        #expect(result.hasMore && result.containers == 2)
        #expect(result.gaps == ["merlin was not searched: it does not respond"])
    }

    @Test func `a search reports the finished logs of all hosts`() async throws {
        let messages: [LogMessage] = [
            LogMessage.searching(selected: 2, finished: 0), LogMessage.searching(selected: 3, finished: 0),
            LogMessage.searching(selected: 0, finished: 1),
        ]
        let reports = Mutex<[String]>([])
        _ = try await LogReader.search(LogSearch(pattern: "."), Self.fetch(messages)) { finished, selected in
            reports.withLock { $0.append("\(finished)/\(selected)") }
        }
        let heard: [String] = reports.withLock { $0 }
        #expect(heard == ["0/2", "0/5", "1/5"])
    }

    @Test func `an agent refuses a request without names, with a bad range, or that follows all hosts at once`() {
        let invalid: [[String: String]] = [
            [:], ["names": "web", "since": "soon"], ["names": "web", "tail": "-1"],
            ["names": "web", "follow": "forever"], ["names": "web", "host": "merlin", "follow": "yes"],
        ]
        for items in invalid {
            let query: LogQuery? = LogsAPI.read { items[String($0)] }
            #expect(query == nil)
        }
        let items: [String: String] = ["names": "a,b", "host": "merlin", "tail": "0"]
        let query: LogQuery? = LogsAPI.read { items[String($0)] }
        #expect(query == LogQuery(names: ["a", "b"], host: "merlin", range: LogRange(tail: 0)))
    }
}

private final class LineCollector: Sendable {
    private let lines = Mutex<[String]>([])
    var texts: [String] { lines.withLock { $0 } }
    @Sendable func add(_ entries: [LogEntry]) async {
        let texts: [String] = entries.map { $0.text }
        lines.withLock { $0 += texts }
    }
}

struct LogTimeTests {
    @Test(arguments: [
        ("2026-12-22T22:04:27.123456789Z", "1797977067.123456789"),
        ("2026-12-22T23:04:27.1+01:00", "1797977067.100000000"),
        ("2026-12-22 22:04Z", "1797977040.000000000"), ("1797977067.5", "1797977067.500000000"),
        ("@1797977067", "1797977067.000000000"), ("10m", "1797976467.000000000"), ("1h30m", "1797971667.000000000"),
    ])
    func `a time is handed to Docker in seconds, with its nanoseconds`(text: String, seconds: String) {
        let now = Date(timeIntervalSince1970: 1_797_977_067)
        #expect(LogTime(asked: text, now: now)?.seconds == seconds)
    }

    @Test(arguments: [
        "", "soon", "2026-02-30T10:00:00Z", "2026-13-01T10:00:00Z", "2026-12-22T24:00:00Z", "2026-12-22T22:04:27",
        "9999-12-31T23:59:59Z", "99999999999999999999", "2026-12-22T22:04:27.Z", "2026-12-22T22:04:27Zx", "1 m",
    ])
    func `an invalid time is rejected`(text: String) {
        #expect(LogTime(asked: text, now: Date(timeIntervalSince1970: 0)) == nil)
    }

    @Test(arguments: [
        "2026-12-22T22:04:27.123456789Z", "2028-02-29T23:04:27.000000001+01:00", "2026-12-22T22:04:27.1Z", "",
        "2026-01-01T00:00:00.999999999-09:30", "2026-02-30T10:00:00.000000000Z", "2026-12-22T22:04:27.123456789Zx",
        "2026-12-22T24:04:27.123456789Z", "9999-12-22T22:04:27.123456789Z", "2026-12-22T22:04:27.123456789+0100",
    ])
    func `the fast parser for Docker's times agrees with the general one`(text: String) {
        #expect(LogTime.stamp(text) == LogTime(text))
    }

    @Test func `a line's time is shown to the millisecond`() {
        #expect(LogTime("2026-12-22T22:04:27.003456789Z")?.text == "2026-12-22T22:04:27.003Z")
    }
}
