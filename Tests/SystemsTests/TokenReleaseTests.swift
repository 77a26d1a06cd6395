import Engines
@testable import Estate
import Foundation
import Planning
import Testing

@testable import Systems

struct ReleaseTests {
    private static let now = UpdateTests.now
    private static let digest = "sha256:" + String(repeating: "a", count: 64)
    private let secret = DeployToken.makeSecret()
    private let unit: UpdateUnit
    private var memory = ImageUpdateState()

    init() throws {
        unit = try #require(try Self.units(["web": "app:1@sha256:old"]).first)
        memory.tokens = [DeployToken(name: "ci", stack: "site", secret: secret, creator: "ada", now: Self.now)]
    }

    private static func units(_ images: KeyValuePairs<String, String>, policy: UpdatePolicy = .token) throws
        -> [UpdateUnit]
    {
        let settings = StackUpdates(stack: "site", policy: policy, units: images.map { [$0.key] })
        return UpdateUnit.all(
            [settings],
            among: try images.map { try UpdateTests.service($0, $1) },
            registry: nil,
            logins: [:]
        )
    }

    private func request(_ image: String, id: String? = nil) -> ReleaseRequest {
        ReleaseRequest(
            stack: "site",
            token: secret.reveal(),
            image: image,
            id: id ?? UUID().uuidString,
            isAnonymous: id == nil
        )
    }

    private mutating func ask(_ tag: String, digest: String? = nil, after seconds: Double = 0) throws {
        let request = request("app:\(tag)")
        let token = try memory.token(of: request)
        let image = "app:\(tag)@sha256:\(digest ?? tag)"
        memory.enqueue(request, by: token, for: unit.name, image: image, facts: nil, now: Self.now + seconds)
    }

    @discardableResult
    private mutating func start() throws -> UpdateRun {
        let release = try #require(memory.queuedReleases.first)
        let offer = ImageUpdateState.Offer(release, for: unit, old: nil)
        let run = UpdateRun(unit, offer, image: release.image, before: unit.image, now: Self.now)
        memory.begin(run, for: release)
        return run
    }

    /// Lets the update's release reach these verdicts, and the update follow it.
    private mutating func conclude(_ verdicts: ReleaseTrial.Verdict...) throws {
        let run = try #require(memory.runs[unit.name])
        if run.release == nil {
            history.begin(run.makeRelease(of: unit.name, now: Self.now), over: unit.services)
            memory.runs[unit.name]?.attach(try #require(history.latest))
        }
        for verdict in verdicts {
            history.record(verdict, on: try #require(history.latest), services: unit.services)
            _ = memory.follow(unit.name, in: history, now: Self.now)
        }
        if memory.follow(unit.name, in: history, now: Self.now) == .begin { memory.abandon(unit.name, now: Self.now) }
    }

    private var history = ReleaseHistory(stack: "site")
    private var phases: [TokenRelease.Phase] { memory.releases?.map(\.phase) ?? [] }
    private static let passed = ReleaseTrial.Verdict.passed(errors: 0, remarks: [])

    @Test(arguments: [
        "app", "app:", "app:-a", "app:a b", "app:1@sha256:abc", "app:1/../../other:1 ", "app:1\n", "app:${SHA}", "app@",
        "app:trivet_deploy_1",
    ])
    func `an image without a proper tag or digest is refused`(image: String) { #expect(request(image).problem != nil) }

    @Test func `a token that requests too many releases waits, and others do not`() {
        let tokens = ["ci", "other"].map {
            DeployToken(name: $0, stack: "site", secret: DeployToken.makeSecret(), creator: "ada", now: Self.now)
        }
        var allowance = ReleaseAllowance()
        func isAccepted(_ index: Int, at seconds: Int) -> Bool {
            (try? allowance.spend(for: tokens[index], now: .seconds(seconds))) != nil
        }
        var accepted = 0
        for _ in 0..<100 where isAccepted(0, at: 0) { accepted += 1 }
        #expect(accepted == ReleaseAllowance.burst)
        let later = [isAccepted(1, at: 0), isAccepted(0, at: 59), isAccepted(0, at: 60), isAccepted(0, at: 61)]
        #expect(later == [true, false, true, false])
    }

    @Test func `automatic updates get a turn while one token keeps queueing releases`() {
        var precedence = ReleasePrecedence()
        var turns: [Int] = []
        for minute in 0..<30 {
            // The queue is empty only while a release runs, when no automatic update can start.
            let isBusy = minute % 2 == 1
            let isTaken = precedence.isTurnOfReleases(areQueued: !isBusy, isBusy: isBusy, now: .seconds(minute * 60))
            if !isTaken, !isBusy { turns.append(minute) }
        }
        #expect(turns == [10, 22])
    }

    @Test func `a bare digest gets a tag of its own`() {
        #expect(
            ReleaseImage("own.example:5000/app@\(Self.digest)")?.named.tag == "own.example:5000/app:digest-aaaaaaaaaaaa"
        )
        #expect(ReleaseImage("app:2@\(Self.digest)")?.reference == Self.digest)
    }

    @Test func `a token reaches only the repositories of its stack's services that take releases`() throws {
        #expect(try request("docker.io/library/app:2").unit(among: [unit]).name == "site_web")
        for image in ["other:2", "evil.example/app:2", "app/more:2"] {
            #expect(throws: ReleaseRefusal.self) { try request(image).unit(among: [unit]) }
        }
        #expect(throws: ReleaseRefusal.self) {
            try request("app:2").unit(among: Self.units(["web": "app:1"], policy: .auto))
        }
        var ambiguous = request("app:2")
        let both = try Self.units(["web": "app:web", "jobs": "app:jobs"])
        #expect(throws: ReleaseRefusal.self) { try ambiguous.unit(among: both) }
        ambiguous.service = "jobs"
        #expect(try ambiguous.unit(among: both).name == "site_jobs")
        ambiguous.stack = "other"
        #expect(throws: ReleaseRefusal.self) { try memory.token(of: ambiguous) }
    }

    @Test mutating func `a caller whose migration has broken the previous image too learns how to restore the data`()
        throws
    {
        try ask("2")
        try start()
        memory.runs[unit.name]?.mark = RestorePoint(time: Self.now, items: [BackupItem(.database, "site")])
        memory.end(unit.name, stranded: "a.example/ responded with 500", now: Self.now)
        #expect(memory.releases?.first?.outcome?.contains("--with-data") == true)
    }

    @Test mutating func `a release is live only after its trial, and failed only after its rollback`() throws {
        try ask("2")
        try start()
        try conclude(.failed(Release.Fault("it exits", isSure: true)))
        #expect(phases == [.running])
        try conclude(Self.passed)
        #expect(memory.releases?.first?.outcome?.contains("it exits") == true)
        try ask("2", after: 60)
        #expect(phases == [.failed])
        try ask("2", after: 600)
        try start()
        try conclude(Self.passed)
        #expect(phases == [.failed, .live])
        #expect(memory.refusals.isEmpty)
    }

    @Test mutating func `an interrupted release is tried once more, unless a later one waits`() throws {
        let lost = ReleaseTrial.Verdict.failed(Release.Fault("its host was lost", isSure: false))
        try ask("2")
        for phase in [TokenRelease.Phase.queued, .failed] {
            try start()
            try conclude(lost, Self.passed)
            #expect(phases == [phase])
        }
        try ask("3")
        try start()
        try ask("4")
        try conclude(lost, Self.passed)
        #expect(phases == [.failed, .failed, .queued])
    }

    @Test mutating func `the latest release replaces one that waits, even under the same tag`() throws {
        try ask("latest", digest: "a")
        let run = try start()
        try ask("latest", digest: "a")
        try ask("latest", digest: "b")
        try ask("latest", digest: "c")
        #expect(phases == [.running, .failed, .queued])
        #expect(!memory.isOutdated(run, of: unit.name), "a waiting release must not shorten the trial")
    }

    @Test mutating func `a release ends if an operator overtakes it, revokes its token or blocks it for an hour`()
        throws
    {
        try ask("2")
        try start()
        try conclude(.overtaken)
        try ask("3")
        memory.expireReleases(now: Self.now + 3601)
        try ask("4")
        let wasKnown = memory.revoke(token: "ci", now: Self.now)
        #expect(wasKnown && phases == [.failed, .failed, .failed])
        #expect(throws: ReleaseRefusal.unknownToken) { try memory.token(of: request("app:5")) }
    }

    @Test mutating func `a new token with an old name does not get the old token's results`() throws {
        let request = request("app:2", id: "job-1")
        let token = try memory.token(of: request)
        memory.enqueue(request, by: token, for: unit.name, image: "app:2@sha256:2", facts: nil, now: Self.now)
        #expect(memory.release(for: request, by: token, of: unit.name) != nil)
        _ = memory.revoke(token: token.name, now: Self.now)
        #expect(memory.release(for: request, by: token, of: unit.name) == nil)
    }

    @Test mutating func `the stored state has no token, and stays small`() throws {
        for number in 0..<500 { try ask("\(number)") }
        let stored = String(decoding: try StatusCoding.encoder().encode(memory), as: UTF8.self)
        #expect(!stored.contains(secret.reveal()))
        #expect(memory.releases?.count == 101)
    }

    @Test(arguments: [
        ("25", "23", true), ("25.1", "25.2", false), ("4f2a9c1", "8be07d3", false), ("25", "main", false),
    ])
    mutating func `a release may not change a third-party image's major version on its data`(
        old: String,
        new: String,
        isRisky: Bool
    ) throws {
        let service = try UpdateTests.service("web", "app:\(old)@sha256:old") {
            $0["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"] = [["Type": "volume", "Source": "data"]]
        }
        let (unit, _) = try UpdateTests.offered([service])
        try ask(new)
        var offer = ImageUpdateState.Offer(try #require(memory.queuedReleases.first), for: unit, old: nil)
        offer.new = ImageFacts(isProductVersion: false)
        let risk = UpdateChoice(memory: memory, now: Self.now, zone: 0).risk(ofRelease: offer, for: unit)
        #expect((risk != nil) == isRisky)
    }

    @Test func `a service keeps the version that it has reached when tokens take over from a range of tags`() {
        var service = Stack.Service(name: "web", image: "app:1.0", replicas: 1, configuration: "b")
        service.takesReleases = true
        service.tags = TagRange("1.x")
        let running = Stack.Observed.Service(name: "web", image: "app:1.4@sha256:new", replicas: 1, configuration: "a")
        let change = Stack(name: "site", text: "", services: [service]).deployment(over: .init(services: [running]))
        #expect(change?.images == ["web": running.image])
    }

    @Test(arguments: [("app:1", "app:2@sha256:new"), ("app:0", "app:1@sha256:old")])
    func `a deployment keeps a released image until the Compose file names another`(declared: String, image: String) {
        var service = Stack.Service(name: "web", image: "app:1", replicas: 2, configuration: "a")
        service.takesReleases = true
        var running = Stack.Observed.Service(name: "web", image: "app:2@sha256:new", replicas: 1, configuration: "a")
        running.declaredImage = declared
        let observed = Stack.Observed(services: [running], published: ["app:1": "sha256:old"])
        let stack = Stack(name: "site", text: "", services: [service])
        #expect(stack.deployment(over: observed)?.images == ["web": image])
    }
}
