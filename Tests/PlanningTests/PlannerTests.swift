import EngineTypes
import Escaping
@testable import Estate
import FoundationEssentials
import Planning
import Testing

@Suite struct PlannerTests {
    static let system = SystemName("test")

    static func observation(_ value: some Encodable) throws -> Observation {
        Observation(json: String(decoding: try JSONEncoder().encode(value), as: UTF8.self))
    }

    static func change<Value: ResourceValue>(_ resource: Value, from observed: Value.Observed) -> Change? {
        resource.change(from: observed, in: PlanContext())
    }

    @Test func `an up-to-date file needs no change`() {
        let file = File("/etc/x", "one\ntwo\n")
        let there = File.Observed(
            exists: true,
            mode: "0644",
            owner: "root",
            group: "root",
            digest: file.digest,
            text: "one\ntwo\n"
        )
        #expect(Self.change(file, from: there) == nil)
    }

    @Test func `a file edited by hand is shown line by line`() {
        let file = File("/etc/x", "one\ntwo\nthree\n")
        let there = File.Observed(
            exists: true,
            mode: "0664",
            owner: "root",
            group: "root",
            digest: "other",
            text: "one\n2\nthree\n"
        )
        let change = Self.change(file, from: there)
        #expect(change?.details == ["mode 0664 → 0644"])
        #expect(change?.diff.filter { $0.mark != .same } == [DiffLine(.gone, "2"), DiffLine(.new, "two")])
    }

    @Test func `a file that loses its last secret does not show it`() {
        let there = File.Observed(exists: true, mode: "0600", owner: "root", group: "root", text: "hunter2")
        #expect(Self.change(File("/etc/x", "none", mode: "0600"), from: there)?.diff == [])
    }

    @Test func `a secret file never shows its content`() {
        let content = SealedText(parts: [.text("password="), .secret(name: "db", Secret("hunter2"))])
        let file = File("/etc/x", content)
        for there in [
            File.Observed(exists: false),
            File.Observed(exists: true, mode: "0644", owner: "root", group: "root", digest: "x", text: nil),
        ] {
            let shown = "\(String(describing: Self.change(file, from: there)))"
            #expect(!shown.contains("hunter2"))
            #expect(Self.change(file, from: there)?.diff.isEmpty ?? false)
        }
        #expect(throws: EncodingError.self) { try JSONEncoder().encode(file) }
    }

    @Test func `a unit restarts because of the file that changes before it`() throws {
        let items = [
            Item(Self.system, .file(File("/etc/d.json", "new\n"))),
            Item(
                Self.system,
                .unit(Unit("d.service", watches: ["/etc/d.json"], rejoined: Command("true"), caution: "it is felt"))
            ),
        ]
        let observed = [
            try Self.observation(
                File.Observed(exists: true, mode: "0644", owner: "root", group: "root", digest: "x", text: "old\n")
            ),
            try Self.observation(Unit.Observed(active: .active, enabled: .enabled)),
        ]
        let planned = Planner.steps(for: items, observed: observed, host: "a", stage: 0)
        #expect(planned.failures.isEmpty)
        #expect(planned.steps.map(\.change.action) == [.change, .restart])
        #expect(planned.steps.last?.change.details == ["because /etc/d.json changes"])
        #expect(planned.steps.last?.change.oneAtATime ?? false)
        #expect(planned.steps.last?.change.caution == "it is felt")
    }

    @Test func `a change of file mode alone restarts no unit`() throws {
        let file = File("/etc/d.json", "same\n")
        let items = [
            Item(Self.system, .file(file)), Item(Self.system, .unit(Unit("d.service", watches: ["/etc/d.json"]))),
        ]
        let observed = [
            try Self.observation(
                File.Observed(
                    exists: true,
                    mode: "0600",
                    owner: "root",
                    group: "root",
                    digest: file.digest,
                    text: "same\n"
                )
            ),
            try Self.observation(Unit.Observed(active: .active, enabled: .enabled)),
        ]
        #expect(
            Planner.steps(for: items, observed: observed, host: "a", stage: 0).steps.map(\.resource.kind) == ["file"]
        )
    }

    @Test(arguments: [
        ("inactive", "disabled", "enable and start"), ("failed", "enabled", "start"), ("active", "disabled", "enable"),
    ])
    func `a unit that does not run is started`(active: String, enabled: String, summary: String) {
        #expect(
            Self.change(
                Unit("d.service"),
                from: Unit.Observed(active: .init(name: active), enabled: .init(name: enabled))
            )?.summary == summary
        )
    }

    @Test func `a unit restarts if a watched file is newer than its last start`() {
        let there = Unit.Observed(active: .active, enabled: .enabled, stale: ["/etc/d.json"])
        let change = Self.change(Unit("d.service", watches: ["/etc/d.json"]), from: there)
        #expect(change?.details == ["because /etc/d.json is newer than its last start"])
    }

    @Test(
        arguments: [
            ([], ["/etc/d.json"], "reload"), (["/usr/bin/d"], ["/etc/d.json"], "restart"),
            (["/usr/bin/d"], [], "restart"),
            ([], [], nil),
        ] as [([String], [String], String?)]
    )
    func `a unit reloads for reloadable files, and restarts for other changes`(
        stale: [String],
        unread: [String],
        summary: String?
    ) {
        let unit = Unit("d.service", watches: ["/usr/bin/d"], reloads: ["/etc/d.json"], rejoined: Command("true"))
        let there = Unit.Observed(active: .active, enabled: .enabled, stale: stale, unread: unread)
        let change = Self.change(unit, from: there)
        #expect(change?.summary == summary)
        if summary == "reload" { #expect(change?.oneAtATime == false) }
    }

    @Test func `a unit restarts if its kernel state was removed`() {
        let flushed = Unit.Observed(active: .active, enabled: .enabled, isWhole: false)
        let unit = Unit("docker.service", rejoined: Command("true"), caution: "containers stop")
        let change = Self.change(unit, from: flushed)
        #expect(change?.action == .restart)
        #expect(change?.oneAtATime == true)
        #expect(change?.caution == "containers stop")
        #expect(change?.details == ["because kernel state that it set up, such as its firewall rules, was removed"])
    }

    @Test func `only missing packages are installed, and a missing hold is restored`() {
        let packages = Packages("p", ["a", "b"], held: ["a"])
        #expect(Self.change(packages, from: .init(installed: ["b": "1"], held: []))?.summary == "install a")
        #expect(
            Self.change(packages, from: .init(installed: ["a": "1", "b": "1"], held: []))?.summary
                == "hold a at the installed version"
        )
        #expect(Self.change(packages, from: .init(installed: ["a": "1", "b": "1"], held: ["a"])) == nil)
    }

    @Test func `resources that left the estate are removed, units before files`() {
        func record(_ kind: String, _ name: String) -> Facts.Record {
            Facts.Record(system: Self.system, resource: ResourceID(kind: kind, name: name))
        }
        let manifest = [record("file", "/etc/kept"), record("file", "/etc/old"), record("unit", "old.service")]
        let kept = [Item(Self.system, .file(File("/etc/kept", "")))]
        let retired = Planner.retired(manifest: manifest, keeping: kept) { _ in true }
        #expect(retired.map(\.resource.id.name) == ["unit old.service", "file /etc/old"])
        #expect(Planner.retired(manifest: manifest, keeping: kept) { _ in false }.isEmpty)
    }

    @Test func `drop-ins of remaining units are removed before a retired unit that they could restart`() {
        let ownDropIn = "/etc/systemd/system/old.service.d/trivet.conf"
        let mountDropIn = "/etc/systemd/system/trivet-mount.service.d/old.conf"
        let dockerDropIn = "/etc/systemd/system/docker.service.d/old.conf"
        let left = [ownDropIn, mountDropIn, dockerDropIn].map { ResourceID(kind: "file", name: $0) }
        let manifest = (left + [ResourceID(kind: "unit", name: "old.service")]).map { resource in
            Facts.Record(system: Self.system, resource: resource)
        }
        let kept = [
            Item(Self.system, .unit(Unit("docker.service"))),
            Item(Self.system, .mount(Mount("/srv/trivet", type: "ceph", text: ""))),
        ]
        let retired = Planner.retired(manifest: manifest, keeping: kept) { _ in true }
        #expect(
            retired.map(\.resource.id.name)
                == ["file \(dockerDropIn)", "file \(mountDropIn)", "unit old.service", "file \(ownDropIn)"]
        )
    }

    @Test func `a stack says which of its services change`() {
        let web = Stack.Service(name: "web", image: "i:2", replicas: 2, configuration: "new")
        let stack = Stack(name: "s", text: "", attachments: [], services: [web])
        let there = Stack.Observed(services: [
            .init(name: "web", image: "i:1", replicas: 2, configuration: "old"),
            .init(name: "gone", image: "g:1", replicas: 1, configuration: "x"),
        ])
        let change = Self.change(stack, from: there)
        #expect(change?.details == ["web: image i:1 → i:2", "gone: removed, with its 1 task(s)"])
        #expect(change?.caution == "removes gone")
        let same = Stack.Observed(services: [.init(name: "web", image: "i:2", replicas: 2, configuration: "new")])
        #expect(Self.change(stack, from: same) == nil)
    }

    @Test(
        arguments: [
            (["8000/tcp": 0], nil),
            (["8000/tcp": 8081], "web: port 8000/tcp: host port 8081 → one that Docker chooses"),
            ([:], "web: port 8000/tcp: not published → one that Docker chooses"),
        ] as [([String: Int], String?)]
    )
    func `a service whose route port is not published as planned is redeployed`(ports: [String: Int], words: String?) {
        let web = Stack.Service(name: "web", image: "i:1", replicas: 1, configuration: "c", chosenPorts: ["8000/tcp"])
        let stack = Stack(name: "s", text: "", attachments: [], services: [web])
        let there = Stack.Observed.Service(name: "web", image: "i:1", replicas: 1, configuration: "c", ports: ports)
        #expect(Self.change(stack, from: Stack.Observed(services: [there]))?.details == words.map { [$0] })
    }

    @Test(arguments: [
        // What runs, what the registry has, what the plan says, what is deployed.
        ("i:1@sha256:a", "sha256:a", nil, nil),
        ("i:1@sha256:a", "sha256:b", "web: image i:1: sha256:a… → sha256:b…", "i:1@sha256:b"),
        ("i:1@sha256:a", nil, nil, nil),
        ("i:1", "sha256:b", "web: image i:1: no digest → sha256:b…", "i:1@sha256:b"),
        ("i:0@sha256:a", "sha256:b", "web: image i:0 → i:1", "i:1@sha256:b"),
        ("i:0@sha256:a", nil, "web: image i:0 → i:1", nil),
    ])
    func `a followed tag with a new digest is a change, and the planned digest is deployed`(
        running: String,
        published: String?,
        words: String?,
        deployed: String?
    ) {
        let web = Stack.Service(name: "web", image: "i:1", replicas: 1, configuration: "c", isFollowed: true)
        let stack = Stack(name: "s", text: "", attachments: [], services: [web])
        let there = Stack.Observed.Service(name: "web", image: running, replicas: 1, configuration: "c")
        let seen = Stack.Observed(services: [there], published: published.map { ["i:1": $0] } ?? [:])
        let change = Self.change(stack, from: seen)
        #expect(change?.details == words.map { [$0] })
        #expect(change?.images?["web"] == deployed)
    }

    @Test func `an untagged image is deployed as latest, and the next plan shows no change`() {
        let web = Stack.Service(name: "web", image: "nginx", replicas: 1, configuration: "c")
        let stack = Stack(name: "s", text: "", attachments: [], services: [web])
        let published = ["nginx": "sha256:a"]
        let deployed = Self.change(stack, from: Stack.Observed(services: [], published: published))?.images?["web"]
        #expect(deployed == "nginx:latest@sha256:a")
        let there = Stack.Observed.Service(name: "web", image: deployed ?? "", replicas: 1, configuration: "c")
        #expect(Self.change(stack, from: Stack.Observed(services: [there], published: published)) == nil)
    }

    @Test func `an image whose registry is silent stays as it runs when its stack is deployed`() {
        let web = Stack.Service(name: "web", image: "i:1", replicas: 2, configuration: "c")
        let pinned = Stack.Service(name: "db", image: "d:1@sha256:d", replicas: 1, configuration: "c")
        let stack = Stack(name: "s", text: "", attachments: [], services: [web, pinned])
        let there = Stack.Observed(services: [
            .init(name: "web", image: "i:1@sha256:a", replicas: 1, configuration: "c"),
            .init(name: "db", image: "d:1@sha256:d", replicas: 1, configuration: "c"),
        ])
        let change = Self.change(stack, from: there)
        #expect(change?.details == ["web: replicas 1 → 2"])
        #expect(change?.images == ["web": "i:1@sha256:a"])
    }

    @Test(arguments: [
        // What the registry has, what the plan says, what is deployed.
        (["i:1": "sha256:new", "i:1@sha256:a": "sha256:a"], "pinned to the image that last ran", "i:1@sha256:a"),
        ([:], "pinned to the image that last ran", "i:1@sha256:a"),
        (["i:1": "sha256:new"], "the image that last ran is not available from its registry", "i:1@sha256:new"),
    ])
    func `a recovered estate deploys the image that last ran`(
        published: [String: String],
        words: String,
        deployed: String
    ) throws {
        let web = Stack.Service(
            name: "web",
            image: "i:1",
            replicas: 1,
            configuration: "c",
            lastImage: "i:1@sha256:a"
        )
        let stack = Stack(name: "s", text: "", attachments: [], services: [web])
        let change = try #require(Self.change(stack, from: Stack.Observed(services: [], published: published)))
        #expect(change.details[0].hasSuffix(words))
        #expect(change.images == ["web": deployed])
        // What runs has gone on from there.
        let there = Stack.Observed.Service(name: "web", image: "i:1@sha256:b", replicas: 2, configuration: "c")
        let later = Self.change(stack, from: Stack.Observed(services: [there], published: published))
        #expect(later?.images?["web"] != "i:1@sha256:a")
    }

    @Test func `a user with a fixed UID is created with it or changed to it`() {
        let user = User("x", id: 77)
        #expect(Self.change(user, from: User.Observed(exists: false))?.details == ["with UID 77"])
        #expect(Self.change(user, from: User.Observed(exists: true, id: 100))?.details == ["UID 100 → 77"])
        #expect(Self.change(user, from: User.Observed(exists: true, id: 77)) == nil)
        #expect(Self.change(User("x"), from: User.Observed(exists: true, id: 100)) == nil)
    }

    @Test func `a resource that could not be read is reported, the others are planned`() throws {
        let items = [Item(Self.system, .user(User("x"))), Item(Self.system, .user(User("y")))]
        let observed = [
            Observation(json: nil, failure: Failure(.refused, "no")),
            try Self.observation(User.Observed(exists: false)),
        ]
        let planned = Planner.steps(for: items, observed: observed, host: "a", stage: 0)
        #expect(planned.steps.map(\.resource.name) == ["y"])
        #expect(planned.failures == [Failure(.refused, "no", host: "a")])
    }

    @Test(arguments: [
        ("plain", "plain"), ("two words", "'two words'"), ("it's", "'it'\\''s'"), ("", "''"), ("$HOME", "'$HOME'"),
    ])
    func `a word is quoted for a shell only where it must be`(word: String, quoted: String) {
        #expect(Quote.shell(word) == quoted)
    }
}
