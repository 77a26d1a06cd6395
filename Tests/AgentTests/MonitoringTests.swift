import Engines
import Foundation
import Planning
import TestSupport
import Testing
import Timeouts

@testable import Agent
@testable import Estate
@testable import Systems

@Suite(.testClock) struct MonitoringTests {
    @Test(arguments: [
        ("1797615366", 1_797_615_366), ("1797615366000", 1_797_615_366), ("1797615366.5", 1_797_615_366),
        ("2026-12-18T17:36:06Z", 1_797_615_366), ("2026-12-18 17:36:06", 1_797_615_366),
        ("Fri, 18 Dec 2026 17:36:06 GMT", 1_797_615_366), ("2026-12-18T17:36Z", 1_797_615_360),
        ("2026-12-18 17:36:06 UTC", 1_797_615_366), ("2026-12-18 19:36:06+02:00", 1_797_615_366),
        ("2026-12-18 12:36:06.25 -0500", 1_797_615_366), ("2026-12-18 18:36:06 +0100 CET", 1_797_615_366),
        ("Fri, 18 Dec 2026 20:36:06 +0300", 1_797_615_366),
    ])
    func `common timestamp formats are parsed`(text: String, seconds: Int) {
        #expect(FreshnessSources.time(text) == seconds)
    }

    @Test(arguments: [
        "", "NULL", "yesterday", "Fri, 18 Foo 2026 17:36:06 GMT", "nan", "inf", "1e30", "-1e30",
        "17660000000000000000000",
        "0000-00-00 00:00:00", "2026-12-18 17:36:06 CEST", "2026-12-18 17:36:06 or so", "2026-12-18 17:36:06+2",
    ])
    func `invalid timestamps are rejected`(text: String) { #expect(FreshnessSources.time(text) == nil) }

    @Test func `a database is asked for its times in UTC`() {
        #expect(
            FreshnessSources.statements("SELECT max(taken) FROM t").hasPrefix("SET time_zone = '+00:00'; SET STATEMENT")
        )
    }

    @Test func `a page's timestamp is parsed, unless the page is too long or the value is out of range`() throws {
        func time(_ page: String) throws -> Int {
            try FreshnessSources.time(of: "t", in: CommandResult(status: 0, output: page))
        }
        #expect(try time(#"{"t":1797615366.5}"#) == 1_797_615_366)
        #expect(throws: FreshnessSources.Unreadable.self) { try time(#"{"t":1e19}"#) }
        #expect(throws: FreshnessSources.Unreadable.self) {
            try time(#"{"t":1797615366}"# + String(repeating: " ", count: 1_000_000))
        }
    }

    @Test func `a time is found inside of JSON`() {
        #expect(FreshnessSources.value("run.time", in: #"{"run":{"time":"2026-12-18"}}"#) == "2026-12-18")
        #expect(FreshnessSources.value("run.time", in: #"{"run":{"time":12}}"#) == "12")
        #expect(FreshnessSources.value("run.time", in: #"{"run":[]}"#) == nil)
        #expect(FreshnessSources.value("run.time", in: "<html>") == nil)
    }

    @Test func `an alert's start and end are each one event, except for alerts firing before the first poll`() {
        #expect(AlertController.news(before: nil, now: ["a": "down"]).isEmpty)
        #expect(AlertController.news(before: ["a": "down"], now: ["a": "down"]).isEmpty)
        let news = AlertController.news(before: ["a": "down"], now: ["b": "full"])
        #expect(news.map(\.what) == ["alert", "alert over"])
        #expect(news.map(\.subject) == ["full", "down"])
    }

    @Test func `a drained host is silenced, for as long as it is drained`() throws {
        let now = Date(timeIntervalSince1970: 1_000_000)
        guard case .put(var silence) = AlertController.actions(drained: ["merlin"], known: [], now: now).first else {
            return #expect(Bool(false), "it is not silenced")
        }
        #expect(silence.matchers == [.init(name: "instance", value: "merlin")])
        silence.id = "1"
        #expect(AlertController.actions(drained: ["merlin"], known: [silence], now: now + 60).isEmpty)
        #expect(AlertController.actions(drained: ["merlin"], known: [silence], now: now + 400).count == 1)
        #expect(AlertController.actions(drained: [], known: [silence], now: now + 60) == [.end("1")])
    }

    @Test(arguments: [
        ("merlin", "instance"), ("DiskFills", "alertname"), ("front page", "instance"), ("wxsim", "watch"),
    ])
    func `a silence matches the label that fits the given name`(name: String, label: String) throws {
        var estate = Estate(name: "x", hosts: [Host(name: "merlin", ssh: .local, address: "10.0.0.1")])
        estate.monitoring = MonitoringSpec(watches: [
            Watch(name: "front page", check: .page(PageWatch(address: "https://weather.example/"))),
            Watch(name: "wxsim", check: .freshness(.page("https://weather.example/", value: nil), within: 60)),
        ])
        #expect(SilenceRequest.label(of: name, in: estate)?.rawValue == label)
        #expect(SilenceRequest.label(of: "osprey", in: estate) == nil)
    }

    private static let job = HeartbeatWatch(name: "import", within: 90_000, runs: 10_800, secret: "s3")

    @Test(
        arguments: [
            // What the job called, each with its second, and what is said at the hundred thousandth.
            ([], 50_000, nil), ([], 5_000, "has not succeeded for 25h"), ([(nil, 20_000)], 0, nil),
            ([(nil, 5_000)], 0, "has not succeeded for 25h"), ([("start", 95_000)], 50_000, nil),
            ([("start", 80_000)], 50_000, "has been running for more than 3h"),
            ([("start", 80_000), (nil, 81_000)], 0, nil),
            ([("fail", 99_000)], 50_000, "failed"), ([("3", 99_000)], 50_000, "failed with exit code 3"),
            ([("fail", 98_000), ("0", 99_000)], 0, nil),
        ] as [([(String?, Int)], Int, String?)]
    )
    func `a job is fine while it succeeds in time`(calls: [(String?, Int)], since: Int, problem: String?) throws {
        var record = JobRecord(since: since)
        for (word, time) in calls { record.take(try #require(JobRecord.Report(word)), at: time) }
        #expect(record.problem(of: Self.job, now: 100_000) == problem)
    }

    @Test(arguments: ["", "stop", "256", "-1", "00x"])
    func `an invalid job status is rejected`(word: String) { #expect(JobRecord.Report(word) == nil) }

    @Test func `merging two hosts' job records keeps the newest report`() {
        var (one, other) = (JobRecord(since: 10), JobRecord(since: 20))
        one.take(.started, at: 100)
        one.take(.failed(code: 4), at: 200)
        other.take(.succeeded, at: 150)
        var (first, second) = (one, other)
        first.merge(other)
        second.merge(one)
        #expect(first == second)
        #expect(first.problem(of: Self.job, now: 201) == "failed with exit code 4")
    }

    @Test func `a job is identified only by its secret, and its reports survive an agent restart`() async throws {
        let path = FileManager.default.temporaryDirectory.appending(path: "trivet-jobs-\(UUID().uuidString)").path
        defer { try? FileManager.default.removeItem(atPath: path) }
        let watches: @Sendable () -> [HeartbeatWatch] = { [Self.job] }
        func store() -> HeartbeatStore {
            HeartbeatStore(path: path, peers: Peers(all: []), watches: watches)
        }
        let first = store()
        #expect(await !first.take(.succeeded, secret: "import"))
        #expect(await first.take(.failed(code: 2), secret: "s3"))
        #expect(await store().states().map(\.problem) == ["failed with exit code 2"])
    }

    private static func store(telling peers: Peers) -> HeartbeatStore {
        let path = "/tmp/trivet-jobs-\(UUID().uuidString)"
        return HeartbeatStore(path: path, peers: peers, watches: { [job] })
    }

    @Test func `rapid reports of a job are forwarded to other hosts at most once a second`() async {
        let stub = StubServer { _ in .json("{}") }
        defer { stub.stop() }
        let store = Self.store(telling: PeersTests.peers([stub]))
        for code in 1...100 { #expect(await store.take(.failed(code: code), secret: "s3")) }
        #expect(stub.requests.map(\.target) == ["/v1/heartbeats"])
        #expect(await store.states().map(\.problem) == ["failed with exit code 1"])
    }

    @Test(arguments: [#""since":-9223372036854775808"#, #""since":1,"succeeded":9223372036854775807"#])
    func `a peer's job record with impossible timestamps is ignored`(times: String) async {
        let store = Self.store(telling: Peers(all: []))
        await store.hear(Array(#"{"import":{\#(times)}}"#.utf8))
        #expect(await store.states().map(\.record) == [JobRecord(since: TaskClock.unixTime)])
    }

    @Test(arguments: [
        (
            #"{"smart_status":{"passed":true},"nvme_smart_health_information_log":{"critical_warning":0,"percentage_used":4}}"#,
            false
        ),
        (
            #"{"smart_status":{"passed":true},"nvme_smart_health_information_log":{"critical_warning":4,"percentage_used":4}}"#,
            true
        ),
        (#"{"smart_status":{"passed":true},"nvme_smart_health_information_log":{"percentage_used":94}}"#, true),
        (#"{"smart_status":{"passed":false},"ata_smart_attributes":{"revision":10}}"#, true),
    ])
    func `a failing disk is reported from its SMART data`(answer: String, isBroken: Bool) throws {
        let report = try JSONDecoder().decode(DiskHealth.Report.self, from: Data(answer.utf8))
        #expect((report.disk("/dev/sda")?.problem != nil) == isBroken)
    }

    @Test func `a disk without SMART data is ignored`() throws {
        #expect(try JSONDecoder().decode(DiskHealth.Report.self, from: Data("{}".utf8)).disk("/dev/vda") == nil)
    }
}
