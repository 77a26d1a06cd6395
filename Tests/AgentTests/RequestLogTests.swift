import Escaping
import Estate
import FoundationEssentials
import Systems
import TestSupport
import Testing

@testable import Agent

struct RequestLogTests {
    /// The time of the first request, in milliseconds.
    private static let start = 1_700_000_000_000
    private let scratch: ScratchDirectory

    init() throws { scratch = try ScratchDirectory(["archive/.keep": ""]) }

    private var archive: RequestArchive { RequestArchive(directory: scratch["archive"]) }

    /// A line as Caddy 2.6.2 writes it. The request took `number` milliseconds.
    private func line(
        _ number: Int,
        status: Int = 200,
        flags: String = #"\n"#,
        address: String = "198.51.100.7",
        path: String = "/"
    ) -> String {
        let time: Int = Self.start + number
        let tag = #"a.example\n\#(flags)\n\#(address)\nann\nGET\nA.example\nx\"\\n\t\n\#(path)"#
        return #"{"ts":\#(time)000000,"user_id":"\#(tag)","duration":\#(number)000000,"size":5,"status":\#(status)}"#
            + "\n"
    }

    /// Writes Caddy's log, and reads it with a newly started recorder.
    @discardableResult
    private func record(_ lines: [String], _ detail: LogSettings.Detail = .masked) throws -> RequestRecorder.State {
        try scratch.write(["requests.log": lines.joined()])
        var settings = LogSettings()
        settings.requests = detail
        let tail = CaddyLogTail(path: scratch["requests.log"])
        var recorder = RequestRecorder(settings, tail: tail, archive: archive, stateFile: scratch["state.json"])
        while recorder.recordBatch(now: Self.start) {}
        return recorder.state
    }

    private func search(limit: Int? = 100, _ change: (inout RequestQuery) -> Void = { _ in }) throws -> RequestReport {
        var query = RequestQuery()
        query.limit = limit
        change(&query)
        return try RequestSearch(query).run(in: archive) { false }
    }

    private func numbers(_ report: RequestReport) -> [Int] {
        report.requests.map { Int(($0.seconds * 1000).rounded()) }
    }

    @Test func `each request is stored once across rotations, restarts and half-written lines`() throws {
        try record([line(1), String(line(2).prefix(40))])
        try scratch.write(["requests-1.log": line(1) + line(2), "requests-2.log": line(3) + "damaged\n"])
        try record([line(4)])
        let state = try record([line(4), line(5)])
        #expect(numbers(try search()) == [1, 2, 3, 4, 5])
        #expect(state.lastLoss == nil)
        #expect(scratch.has("archive/1700000000001.tsv.gz"))
        for number in 1...4 { try scratch.write(["requests-\(number).log": line(10 + number)]) }
        #expect(try record([line(20)]).lastLoss != nil)
    }

    @Test func `addresses are masked, tokens are removed, and a visitor's text stays in its field`() throws {
        try record([line(1, path: #"/a\n\u001b\""#), line(2, address: "2001:db8:7:8::9", path: "//heartbeat/secret")])
        try record([line(3, path: "/hooks/update/secret/")], .full)
        try record([line(4)], .off)
        let requests = try search().requests
        #expect(requests.compactMap(\.address) == ["198.51.100.0/24", "2001:db8:7::/48", "198.51.100.7"])
        #expect(requests.map(\.path) == [#"/a\n\u001b\""#, "//heartbeat/REDACTED", "/hooks/update/REDACTED"])
        #expect(scratch.text("archive/1700000000004.tsv") == "\n1700000000004\t200\t4000\t5\t0\ta.example\n")
    }

    @Test func `error counts exclude maintenance pages, and response times exclude WebSockets`() throws {
        let state = try record([
            line(1, status: 500), line(2, status: 503, flags: #"1\n"#), line(30, status: 0),
            line(900, status: 0, flags: #"\nwebsocket"#),
        ])
        let report = try search(limit: nil)
        let totals = try #require(report.totals["a.example"])
        #expect([totals.requests, totals.clientErrors, totals.serverErrors] == [4, 1, 1])
        #expect(totals.quantile(0.5) == 0.002)
        #expect(totals.quantile(0.95) == 0.03)
        var page = MetricsPage()
        RouteCounters.write(state.counters, of: ["a.example"], to: &page)
        for sample in [#""5xx"} 1"#, #""planned"} 1"#, #""2xx"} 0"#, #""0.025"} 2"#, #""+Inf"} 3"#] {
            #expect(page.text.containsBytes(sample))
        }
    }

    @Test func `a search returns the newest matches, and says when it is incomplete`() throws {
        try record([line(1, status: 404), line(2, path: "/api/x"), line(3)])
        let cases: [(RequestReport, [Int])] = try [
            (search(limit: 2), [2, 3]), (search { $0.statuses = [400...499] }, [1]),
            (search { $0.pathPrefix = "/api" }, [2]), (search { $0.since = Self.start + 3 }, [3]),
            (search { $0.until = Self.start + 1 }, [1]), (search { $0.routes = ["b.example"] }, []),
            (search { $0.name = "a.example" }, [1, 2, 3]),
        ]
        for (report, expected) in cases { #expect(numbers(report) == expected) }
        let overdue = try RequestSearch(RequestQuery()).run(in: archive) { true }
        #expect(overdue.warnings.count == 1)
    }

    @Test func `the oldest files go when they expire or exceed the size limit`() throws {
        try scratch.write(["archive/1.tsv": "a\n", "archive/2.tsv": "b\n", "archive/3.tsv": "c\n"])
        try RequestArchive(directory: scratch["archive"], sizeLimit: 4).tidy(expiry: 0)
        #expect(try archive.segments() == [3, 2])
        try archive.tidy(expiry: 3)
        #expect(try archive.segments() == [3])
    }
}
