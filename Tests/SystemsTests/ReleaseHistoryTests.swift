import EngineTypes
import Estate
import Foundation
import Planning
import Testing

@testable import Systems

@Suite struct `The history of a stack's releases` {
    private var bench = ReleaseBench()

    private func refusal(of number: Int?, withData: Bool = false) -> Failure? {
        #expect(throws: Failure.self) { try bench.history.target(number, withData: withData) }
    }

    @Test mutating func `a stack that was deployed before gets its first release from what runs`() throws {
        try bench.release("2")
        #expect(bench.history.releases.map(\.origin.kind) == [.found, .deployment])
        #expect(try bench.latest.changes == ["web: 1 → 2"])
        #expect(try bench.history.target(nil, withData: false).number == 1)
    }

    @Test mutating func `a first release that fails stays, and a removed stack starts without a past`() throws {
        try bench.release("2")
        let again = Release(of: "site", by: ReleaseOrigin(.deployment, who: "ada"), at: UpdateTests.now)
        bench.history.begin(again, over: [])
        try bench.record(.failed(Release.Fault("it is broken")))
        #expect(bench.history.releases.map(\.number) == [3])
        #expect(try bench.latest.result == .failed && bench.history.isUnproven)
    }

    @Test mutating func `a second rollback goes further back, and not to the release that the first one left`() throws {
        for version in ["2", "3"] { try bench.release(version) }
        try bench.release("2") { ($0.deployment, $0.restores) = (nil, 2) }
        #expect(try bench.history.target(nil, withData: false).number == 1)
    }

    @Test mutating func `after a failed migration the data goes back to before its first attempt`() throws {
        try bench.release("2")
        for minute in [1.0, 2] {
            try bench.fail { $0.restorePoint = RestorePoint(time: UpdateTests.now + minute * 60) }
        }
        let target = try bench.history.target(nil, withData: true).number
        #expect(target == bench.history.current)
        #expect(bench.history.successor(of: target)?.restorePoint?.time == UpdateTests.now + 60)
    }

    @Test mutating func `a failure days earlier does not take the data back to that day`() throws {
        try bench.release("2")
        for time in [UpdateTests.now, UpdateTests.now + 4 * 86_400] {
            try bench.fail { ($0.began, $0.restorePoint) = (time, RestorePoint(time: time)) }
        }
        #expect(bench.history.successor(of: 2)?.restorePoint?.time == UpdateTests.now + 4 * 86_400)
    }

    @Test mutating func `repeating a rollback leads to the same release, or needs a confirmation`() throws {
        for version in ["2", "3"] { try bench.release(version) }
        try bench.begin { ($0.deployment, $0.restores) = (nil, 2) }
        #expect(try bench.history.target(nil, withData: false).number == 2)
        #expect(!bench.history.hasGoneBack)
        try bench.record(ReleaseBench.passed)
        #expect(try bench.history.target(nil, withData: true).number == 2)
        #expect(bench.history.hasGoneBack)
    }

    @Test mutating func `a rollback that could not restore the services can be made by hand`() throws {
        try bench.release("2")
        try bench.begin()
        for reason in ["it exits", "Docker refuses"] { try bench.record(.failed(Release.Fault(reason))) }
        #expect(try bench.history.target(nil, withData: false).number == 2)
    }

    @Test mutating func `a replaced secret is named, also after an update`() throws {
        try bench.release("2") { $0.secrets = ["key": "1", "mail": "1", "unused": "1"] }
        try bench.release("3") { $0.secrets = ["key": "2", "mail": "1"] }
        try bench.release("4")
        #expect(bench.history[2]?.secrets(replacedIn: bench.history.latest) == ["key"])
    }

    @Test func `only a watch with an error status on the front page itself excuses that page`() {
        func excuses(_ address: String, _ status: Int?) -> Bool {
            let watch = PageCheck(address: address, watch: "a", status: status)
            return PageCheck.isErrorIntended(on: "a.example", by: [watch])
        }
        #expect(excuses("https://a.example", 404) && excuses("https://a.example/", 503))
        #expect(!excuses("https://a.example/", nil) && !excuses("https://a.example/health", 404))
    }

    @Test func `an update goes back to the copy of an image that has left its registry`() throws {
        var run = try UpdateTests.begun([UpdateTests.service()]).0
        run.before = ImageReference(ReleaseBench.image("1")).copy(in: "registry.internal:5000")
        let spec = run.makeRelease(of: "site_web", now: UpdateTests.now).image?.undone(
            in: [:],
            of: try ReleaseBench.web("1")
        )
        #expect(spec?.image == run.before)
    }

    @Test mutating func `a release over an unchecked one takes over its way back`() throws {
        try bench.release("2")
        try bench.begin()
        bench.version = "3"
        try bench.begin { $0.baseline.pages = [] }
        #expect(bench.history[3]?.result == .superseded)
        #expect(try bench.latest.previous == 2 && bench.latest.baseline.pages.count == 1)
    }

    @Test mutating func `ten releases are kept, and failures never push the live one out`() throws {
        for version in 2...14 { try bench.release("\(version)") }
        #expect(bench.history.releases.map(\.number) == Array(5...14))
        for _ in 1...12 { try bench.fail() }
        #expect(try bench.history.target(nil, withData: false).number == 13)
        #expect(bench.history.keeper(of: 13)?.number == 14)
    }

    @Test mutating func `an unknown, a failed and the live release are refused, and so is a retired password`() throws {
        try bench.release("2")
        try bench.fail { $0.barrier = "has retired nothing, because it failed" }
        #expect(refusal(of: 9)?.what == "site has no release 9; the estate keeps 1, 2, 3")
        #expect([9, 3, 2].map { refusal(of: $0)?.kind } == [.invalid, .invalid, .invalid])
        #expect(try bench.history.target(1, withData: false).number == 1)
        try bench.release("4") { $0.barrier = "has retired its database password" }
        #expect(refusal(of: nil)?.what.hasSuffix("because release 4 has retired its database password") == true)
    }

    @Test(arguments: [true, false])
    mutating func `an update advises restoring the data only if the application does not respond`(responds: Bool) throws
    {
        var (run, memory) = try UpdateTests.begun([UpdateTests.service()])
        try bench.begin { release in
            release = run.makeRelease(of: "site_web", now: UpdateTests.now)
            release.restorePoint = RestorePoint(time: UpdateTests.now, items: [BackupItem(.volume, "a")])
        }
        #expect(memory.follow("site_web", in: bench.history, now: UpdateTests.now) == nil)
        for reason in ["it exits", "6 errors"] { try bench.record(.failed(Release.Fault(reason))) }
        bench.history.edit { $0.responds = responds }
        _ = memory.follow("site_web", in: bench.history, now: UpdateTests.now)
        run = try #require(memory.runs["site_web"])
        #expect(UpdateStatus.Last(run).advice(for: "site_web").contains("--with-data") == !responds)
        #expect(memory.refusal(of: UpdateTests.new, in: "site")?.reason == "it exits")
    }

    @Test mutating func `an operator's rollback of an update counts before and after its check has ended`() throws {
        var (run, memory) = try UpdateTests.begun([UpdateTests.service()])
        try bench.begin { $0 = run.makeRelease(of: "site_web", now: UpdateTests.now) }
        _ = memory.follow("site_web", in: bench.history, now: UpdateTests.now)
        memory.fail("site_web", because: "asked", isSure: true, at: nil)
        #expect(memory.follow("site_web", in: bench.history, now: UpdateTests.now) == .abort(reason: "asked"))
        try bench.record(ReleaseBench.passed)
        _ = memory.follow("site_web", in: bench.history, now: UpdateTests.now)
        #expect(memory.follow("site_web", in: bench.history, now: UpdateTests.now) == .begin)
        run = try #require(memory.active["site_web"])
        #expect(run.makeRelease(of: "site_web", now: UpdateTests.now).image?.to == UpdateTests.old)
    }

    @Test func `an update that an earlier version began keeps its pages and its way back`() throws {
        let stored = """
            {"stack":"site","services":["site_web"],"routes":["a.example"],"image":"app:2@sha256:2","before":"app:1@sha256:1",
            "offer":{"from":"app:1@sha256:1","image":"app:2@sha256:2","since":"2027-01-05T10:00:00Z","isAsked":false,
            "isTold":true,"wasTried":false},"began":"2027-01-05T10:00:00Z","trial":120,"isOwn":true,"known":["t"],
            "errorsBefore":4,"probed":["a.example"],"phase":"updating","isStranded":false}
            """
        let run = try StatusCoding.decoder().decode(UpdateRun.self, from: Data(stored.utf8))
        let release = run.makeRelease(of: "site_web", now: UpdateTests.now)
        #expect(run.isUnmeasured == nil && release.baseline.pages.map(\.address) == ["http://a.example/"])
        let spec = release.image?.undone(in: [:], of: try ReleaseBench.web("2"))
        #expect(spec?["TaskTemplate"]["ContainerSpec"]["Image"] == "app:1@sha256:1")
    }
}
