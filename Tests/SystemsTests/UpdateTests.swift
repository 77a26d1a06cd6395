import Engines
@testable import Estate
import Foundation
import Planning
import Testing

@testable import Systems

struct UpdateTests {
    static let old = "app:1@sha256:old", new = "app:1@sha256:new"
    /// Midnight in Greenwich.
    static let now = Date(timeIntervalSince1970: 1_792_886_400)

    static func decoded<Value: Decodable>(_ value: JSONValue) throws -> Value {
        try JSONDecoder().decode(Value.self, from: JSONEncoder().encode(value))
    }

    static func service(_ name: String = "web", _ image: String = old, _ edit: (inout JSONValue) -> Void = { _ in })
        throws -> Docker.Service
    {
        var service: JSONValue = [
            "ID": .string(name), "Spec": ["Name": .string("site_\(name)"), "UpdateConfig": ["Order": "start-first"]],
        ]
        service["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"] = .string(image)
        edit(&service)
        return try decoded(service)
    }

    static func task(_ service: String, _ image: String, _ state: String) throws -> Docker.Task {
        try decoded([
            "ID": .string(UUID().uuidString), "ServiceID": .string(service), "DesiredState": "running",
            "Status": ["State": .string(state)],
            "Spec": ["ContainerSpec": ["Image": .string(image)]],
        ])
    }

    static func offered(_ services: [Docker.Service]) throws -> (UpdateUnit, ImageUpdateState) {
        let settings = StackUpdates(stack: "site", policy: .auto, units: [services.map(\.id)])
        let unit = try #require(UpdateUnit.all([settings], among: services, registry: nil, logins: [:]).first)
        var memory = ImageUpdateState()
        memory.see(new, for: unit, now: now)
        return (unit, memory)
    }

    static func begun(_ services: [Docker.Service]) throws -> (UpdateRun, ImageUpdateState) {
        var (unit, memory) = try offered(services)
        let run = UpdateRun(unit, try #require(memory.offer(for: unit)), image: new, before: old, now: now)
        memory.runs[unit.name] = run
        return (run, memory)
    }

    static func reason(
        _ unit: UpdateUnit,
        _ memory: ImageUpdateState,
        hours: Double,
        _ edit: (inout UpdateChoice) -> Void = { _ in }
    ) throws -> String {
        var choice = UpdateChoice(memory: memory, now: now + hours * 3600, zone: 0)
        edit(&choice)
        return choice.reason(unit, try #require(memory.offer(for: unit))) ?? ""
    }

    @Test func `all updates wait for a healthy estate, and third-party images also wait three days`() throws {
        var (unit, memory) = try Self.offered([Self.service()])
        #expect(try Self.reason(unit, memory, hours: 71).contains("waiting time"))
        #expect(try Self.reason(unit, memory, hours: 72) == "")
        #expect(try Self.reason(unit, memory, hours: 72) { $0.young = ["site_web"] }.contains("10 min"))
        for digest in ["a", "b"] {
            memory.refuse("x:1@\(digest)", in: "other", because: "", failed: Self.now + 70 * 3600)
        }
        #expect(try Self.reason(unit, memory, hours: 72).contains("two updates"))
        unit.isOwn = true
        #expect(try Self.reason(unit, memory, hours: 0) { $0.unsettled = ["site_web"] } == "")
        #expect(
            try Self.reason(unit, memory, hours: 0) { $0.gate = "merlin does not respond" } == "merlin does not respond"
        )
    }

    @Test func `a stateful service waits for the night and a restore point, and a major version for approval`() throws {
        let service = try Self.service {
            $0["Spec"]["UpdateConfig"]["Order"] = "stop-first"
            $0["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"] = [["Type": "volume", "Source": "data"]]
        }
        var (unit, memory) = try Self.offered([service])
        #expect(try Self.reason(unit, memory, hours: 73) == "its update window is 02:00-05:00")
        #expect(try Self.reason(unit, memory, hours: 75).contains("neither snapshots nor a backup"))
        #expect(try Self.reason(unit, memory, hours: 75) { $0.restorable = [BackupItem(.volume, "data")] } == "")
        unit.settings.databases = ["site"]
        #expect(
            try Self.reason(unit, memory, hours: 75) { $0.restorable = [BackupItem(.volume, "data")] }.contains(
                "the database site"
            )
        )
        memory.offers["site_web"]?.old = ImageFacts(version: "16")
        memory.offers["site_web"]?.new = ImageFacts(version: "17.2")
        #expect(try Self.reason(unit, memory, hours: 75).contains("app 16 → 17"))
        memory.offers["site_web"]?.isAsked = true
        #expect(try Self.reason(unit, memory, hours: 0) == "")
    }

    @Test(arguments: [("latest", "latest"), ("41", "42")])
    func `an own image with a volume needs only a restore point, unless its database changes`(from: String, to: String)
        throws
    {
        let service = try Self.service("web", "app:\(from)@sha256:old") {
            $0["Spec"]["UpdateConfig"]["Order"] = "stop-first"
            $0["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"] = [["Type": "volume", "Source": "data"]]
        }
        var (unit, memory) = try Self.offered([service])
        unit.isOwn = true
        memory.see("app:\(to)@sha256:newer", for: unit, now: Self.now)
        memory.offers["site_web"]?.new = ImageFacts(try Self.decoded(["Env": ["TZ=UTC"]]))
        #expect(try Self.reason(unit, memory, hours: 0).contains("neither snapshots nor a backup"))
        #expect(try Self.reason(unit, memory, hours: 0) { $0.restorable = [BackupItem(.volume, "data")] } == "")
        memory.offers["site_web"]?.old = ImageFacts(version: "16")
        memory.offers["site_web"]?.new = ImageFacts(try Self.decoded(["Env": ["PG_MAJOR=17"]]))
        #expect(try Self.reason(unit, memory, hours: 0).contains("app 16 → 17"))
        memory.offers["site_web"]?.new = ImageFacts(try Self.decoded(["Env": ["PG_MAJOR=18", "RAILS_ENV=production"]]))
        #expect(try Self.reason(unit, memory, hours: 0).contains("app's PostgreSQL 16 → 18"))
        let change: String = memory.offers["site_web"]?.change ?? ""
        #expect(change.hasPrefix("\(from) → "))
    }

    @Test func `a unit gets the settings of its service and the watches of its stack`() throws {
        let text = """
            estate: tern
            hosts: { one: { ssh: one } }
            watch: [{ name: a, http: 'https://a.example/now' }, { name: b, http: 'https://b.example/' }]
            stacks:
              site:
                compose: c.yaml
                routes: { a.example: 'web:80' }
                update: { when: off, trial: 9s, services: { web: { when: auto, wait: 1h } } }
            """
        let files = FileSource(["c.yaml": "services: { web: { image: 'registry.internal:5000/a' }, db: { image: b } }"])
        let result = EstateCheck.check(estateText: text, file: "trivet.yaml", files: files, secretNames: nil)
        let estate = try #require(result.estate, "\(result.faults)")
        let settings = result.stacks.compactMap { StackUpdates($0, in: estate) }
        let services = try [Self.service("db"), Self.service()]
        let units = UpdateUnit.all(settings, among: services, registry: nil, logins: [:])
        #expect(units.map(\.name) == ["site_web"])
        let unit = try #require(units.first)
        #expect(unit.isOwn && unit.settings.policy == .auto)
        #expect(unit.settings.rule.wait == 3600)
        #expect(unit.settings.rule.trial == 9)
        #expect(unit.settings.watches?.map(\.address) == ["https://a.example/now"])
    }

    @Test(arguments: [9000.0, -9000]) func `a clock that jumps leaves the waiting time as it is`(hours: Double) throws {
        var (unit, memory) = try Self.offered([Self.service()])
        unit.settings.rule.wait = 7200
        memory.shift(by: hours * 3600, now: Self.now + (hours + 1) * 3600)
        #expect(try Self.reason(unit, memory, hours: hours + 1).contains("waiting time"))
        #expect(try Self.reason(unit, memory, hours: hours + 2) == "")
    }

    @Test
    func `an inconclusive failure is retried once, then the digest is refused with a morning notice`() throws {
        var (_, memory) = try Self.begun([Self.service()])
        for count in 0...1 {
            memory.fail("site_web", because: "exit code 1", isSure: false, at: Self.now)
            memory.end("site_web", now: Self.now)
            #expect(memory.refusals.count == count)
            #expect(memory.notices.count == count)
        }
        #expect(memory.refusal(of: "app:latest@sha256:new", in: "site") != nil)
        let six = Self.now + 21_600
        #expect(memory.due(now: six, zone: 0).isEmpty)
        #expect(memory.due(now: six, zone: 3600).count == 1)
    }

    @Test func `a task that has only just started holds updates back, unless it belongs to a job`() {
        let since = Int(Self.now.timeIntervalSince1970)
        var swarm = SwarmView()
        for name in ["front", "job"] {
            swarm.services.append(SwarmView.Service(id: name, name: name, stack: "a", routes: []))
            swarm.tasks.append(
                SwarmView.Task(
                    id: name,
                    service: name,
                    node: "",
                    isRunning: true,
                    isWanted: true,
                    ports: [],
                    since: since
                )
            )
        }
        let cases: [Double: [String]] = [2: ["front"], 10: []]
        for (age, unsettled) in cases {
            var choice = UpdateChoice(memory: ImageUpdateState(), now: Self.now + age, zone: 0)
            choice.noteYoungTasks(in: swarm, lasting: ["front"])
            #expect(choice.unsettled == unsettled)
        }
    }

    @Test func `an update that the operator rolled back is not called refused`() throws {
        var (_, memory) = try Self.begun([Self.service()])
        memory.fail("site_web", because: "ada rolled it back", isSure: true, at: nil)
        memory.end("site_web", now: Self.now)
        #expect(memory.runs["site_web"]?.outcome?.contains("was undone (ada") == true)
    }

    @Test func `a notice replaces the one with its topic, whatever their texts are`() {
        var memory = ImageUpdateState()
        memory.tell("first", next: "", at: Self.now, topic: .updated(unit: "a"))
        memory.tell("other", next: "", at: Self.now, topic: .offered(unit: "a"))
        memory.tell("second", next: "", at: Self.now, topic: .updated(unit: "a"))
        #expect(memory.notices.map(\.text) == ["other", "second"])
    }

    @Test func `a clock jump is distinguished from drift and from a long gap`() {
        let watch = ClockJumpDetector(date: Self.now, elapsed: .zero)
        #expect(watch.jump(date: Self.now + 3660, elapsed: .seconds(60)) == 3600)
        #expect(watch.jump(date: Self.now + 90, elapsed: .seconds(60)) == 0)
        #expect(watch.jump(date: Self.now + 9000, elapsed: .seconds(1200)) == 0)
    }

    @Test func `the webhook prefers a public name`() throws {
        let text = """
            estate: tern
            hosts: { one: { ssh: one } }
            stacks: { site: { compose: c.yaml, routes: { a.example: 'web:80' } } }
            """
        let files = FileSource(["c.yaml": "services: { web: { image: a } }"])
        let result = EstateCheck.check(estateText: text, file: "trivet.yaml", files: files, secretNames: nil)
        var estate = try #require(result.estate)
        estate.consoleName = "console.example"
        estate.edge.internalNames = ["console.example"]
        #expect(UpdateHookHost(estate)?.name == "a.example")
        estate.edge.internalNames.append("a.example")
        #expect(UpdateHookHost(estate)?.warning != nil)
    }

    @Test func `a 429 without a retry time doubles the pause, and is reported once after a day`() {
        var pauses: [RegistryBackoff] = []
        for _ in 0..<7 {
            pauses.append(
                RegistryBackoff(.limited(seconds: nil), of: "a", after: pauses.last, now: pauses.last?.until ?? .zero)
            )
        }
        #expect(pauses.map { $0.until.components.seconds / 3600 } == [1, 3, 7, 15, 31, 47, 63])
        #expect(pauses.map(\.isNews) == [false, false, false, false, false, true, false])
    }

    @Test func `only HTTPS links are taken from an image's labels`() throws {
        func facts(_ source: JSONValue, _ revision: JSONValue) throws -> ImageFacts {
            ImageFacts(
                try Self.decoded([
                    "Labels": [
                        "org.opencontainers.image.source": source, "org.opencontainers.image.revision": revision,
                    ]
                ])
            )
        }
        #expect(
            try facts("https://gitlab.example/a", "2").link(from: facts("https://gitlab.example/a", "1"))
                == "https://gitlab.example/a/-/compare/1...2"
        )
        #expect(try facts("javascript:alert", "2").link(from: nil) == nil)
        #expect(try facts("https://a/\u{1b}[2J", "2").link(from: nil) == nil)
    }

    @Test func `only the snapshots of updates expire`() {
        let names = [
            "before-update-2026-10-01T00-00-00Z", "before-update-2026-10-24T00-00-00Z", "before-update-1", "a",
        ]
        #expect(RestorePoint.expired(among: names, now: Self.now) == [names[0]])
    }

    @Test(arguments: [
        ("app:1.4@sha256:a", "sha256:b", true), ("app:1.2@sha256:a", "sha256:bad", true),
        ("app:1.1@sha256:a", "sha256:bad", true),
        ("own.example/trivet-copy/a/app:1.2@sha256:c", "sha256:a", true), ("app:1.1@sha256:a", "sha256:b", false),
        ("app:2.0@sha256:a", "sha256:b", false),
        ("app:1.2@sha256:a", "sha256:b", false),
    ])
    func `a deployment keeps what updates have chosen, and takes no refused image`(
        running: String,
        published: String,
        stays: Bool
    ) {
        var service = Stack.Service(name: "web", image: "app:1.2", replicas: 1, configuration: "same", isFollowed: true)
        service.tags = TagRange("1.x")
        let stack = Stack(name: "site", text: "", services: [service])
        var observed = Stack.Observed(
            services: [.init(name: "web", image: running, replicas: 1, configuration: "same")],
            published: ["app:1.2": published]
        )
        observed.refused = ["sha256:bad"]
        #expect((stack.change(from: observed, in: PlanContext()) == nil) == stays)
        observed.services[0].configuration = "other"
        #expect(
            stack.change(from: observed, in: PlanContext())?.images?["web"]
                == (stays ? running : "app:1.2@\(published)")
        )
    }
}
