import EngineTypes
import Engines
import Estate
import Foundation
import Logging
import Planning
import Synchronization
import TestSupport
import Testing

@testable import Agent
@testable import Systems

final class RecordedUnit: MountUnit {
    private let taken = Mutex<[String]>([])
    var steps: [String] { taken.withLock { $0 } }
    func stop() async { taken.withLock { $0.append("stop") } }
    func flushAndStop() async { taken.withLock { $0.append("flush") } }
    func start() async { taken.withLock { $0.append("start") } }
}

@Suite(.testClock, .recordedCommands) struct FenceServicesTests {
    static let settings = AgentSettings(
        estate: "home",
        host: "h1",
        address: "10.78.0.1",
        peers: [.init(name: "h2", address: "10.78.0.2"), .init(name: "h3", address: "10.78.0.3")],
        edgePort: 80
    )

    /// A Docker whose Swarm has these nodes; nil for one without a quorum.
    static func docker(_ states: [String: String]?, containers: String = "[]") -> StubServer {
        let nodes = (states ?? [:]).sorted { $0.key < $1.key }.map { name, state in
            """
            {"ID":"\(name)","Spec":{"Role":"manager"},"Description":{"Hostname":"\(name)"},\
            "Status":{"State":"\(state)","Addr":"10.78.0.\(name.dropFirst())"},\
            "ManagerStatus":{"Leader":\(name == "h1"),"Reachability":"reachable","Addr":"10.78.0.\(name.dropFirst()):2377"}}
            """
        }
        return StubServer { request in
            if request.target == "/version" {
                return .json(#"{"Version":"26","ApiVersion":"1.45","MinAPIVersion":"1.24"}"#)
            }
            if request.target.contains("/containers/json") { return .json(containers) }
            guard states != nil else { return .json(#"{"message":"The swarm does not have a leader."}"#, status: 503) }
            return .json(request.target.contains("/nodes") ? "[\(nodes.joined(separator: ","))]" : "[]")
        }
    }

    static func neighbours(_ docker: StubServer, peer: StubServer? = nil, silent: [String] = []) -> Neighbours {
        let suspects = Suspects()
        for address in silent { _ = suspects.set(address, isSuspect: true) }
        let base = peer.map { "http+unix://" + $0.path.replacing("/", with: "%2F") } ?? "http+unix://%2Fnonexistent"
        let all = settings.peers.map { Peers.Peer(name: $0.name, address: $0.address, base: base) }
        return Neighbours(
            settings: settings,
            docker: Docker.Client.patient(docker.path),
            peers: peer == nil ? Peers(all: all, http: ScriptedNetwork.silent) : Peers(all: all),
            suspects: suspects,
            timeoutSeconds: 60
        )
    }

    @Test(
        arguments: [
            (["h1": "ready", "h2": "ready", "h3": "ready"], Absence.present),
            (["h1": "ready", "h2": "ready", "h3": "down"], .gone), (["h1": "ready", "h2": "ready"], .gone),
            (["h1": "ready", "h2": "ready", "h3": "unknown"], .unclear), (nil, .unclear),
        ] as [([String: String]?, Absence)]
    )
    func `an unresponsive host is judged by its Swarm node state`(states: [String: String]?, absence: Absence) async {
        let docker = Self.docker(states)
        defer { docker.stop() }
        #expect(await Self.neighbours(docker).judge("h3") == absence)
    }

    @Test func `the other agents are asked about a host when the Swarm is unavailable`() async {
        let docker = Self.docker(nil)
        let peer = StubServer { request in
            request.target == "/v1/neighbourhood" ? .json(#"{"silent":["h3"]}"#) : .json("{}", status: 404)
        }
        defer {
            docker.stop()
            peer.stop()
        }
        #expect(await Self.neighbours(docker, peer: peer).judge("h3") == .gone)
    }

    @Test func `a volume's holder is asked to release it, unless it is known to be unresponsive`() async {
        let docker = Self.docker(nil)
        let peer = StubServer { _ in .json(#"{"answer":"letGo"}"#) }
        defer {
            docker.stop()
            peer.stop()
        }
        #expect(await Self.neighbours(docker, peer: peer).ask("h3", toYield: "site_pages") == .letGo)
        #expect(peer.requests.last?.target == "/v1/volumes/yield")
        #expect(peer.requests.last?.body == #"{"volume":"site_pages"}"#)
        let silent = Self.neighbours(docker, peer: peer, silent: ["10.78.0.3"])
        #expect(await silent.ask("h3", toYield: "site_pages") == .silent)
        #expect(peer.requests.count == 1)
    }

    private static let mixedContainers = #"""
        [{"Id":"c1","Names":["/site_web.1"],"State":"running","Mounts":[{"Type":"volume","Name":"site_pages","Driver":"trivet"}]},
         {"Id":"c2","Names":["/forum_app.1"],"State":"running","Mounts":[{"Type":"volume","Name":"forum_shared","Driver":"trivet"}]},
         {"Id":"c3","Names":["/other"],"State":"running","Mounts":[]},
         {"Id":"c4","Names":["/ended"],"State":"exited","Mounts":[{"Type":"volume","Name":"site_pages","Driver":"trivet"}]}]
        """#

    @Test func `an isolated host stops only the containers that have exclusive volumes`() async throws {
        let docker = Self.docker(nil, containers: Self.mixedContainers)
        let gates = try CephGateTests.Fixture()
        defer {
            docker.stop()
            gates.end()
        }
        let gate = gates.gate()
        let unit = RecordedUnit()
        let client = Docker.Client.patient(docker.path)
        let config = VolumeConfig(engine: .ceph, volumes: ["forum_shared": .init(exclusive: false)])
        let staleLocks = StaleLockMark(path: docker.path + ".stale")
        defer { staleLocks.clear() }
        let fence = SelfFence(
            docker: client,
            peers: Peers(all: []),
            suspects: Suspects(),
            users: VolumeUsers(
                docker: client,
                processes: MountCareTests.FakeProcesses(),
                timeoutSeconds: 60
            ),
            gate: gate,
            config: { config },
            journal: gates.journal,
            staleLocks: staleLocks,
            unit: unit
        )
        var memory = SelfFence.Memory()
        await fence.act(true, &memory)
        #expect(docker.requests.filter { $0.target.hasSuffix("/kill") }.map(\.target) == ["/v1.41/containers/c1/kill"])
        await #expect(throws: (any Error).self) { try await gate.acquire("site_pages") }
        #expect(unit.steps.isEmpty)
        // The container is there each time: it waits for files that do not answer, until they are taken away.
        for _ in 1...3 { await fence.act(true, &memory) }
        #expect(unit.steps == ["stop"])
        await fence.act(false, &memory)
        #expect(unit.steps == ["stop", "start"])
        // The mount's watchdog opens the gate once it has seen the new mount work.
        #expect(staleLocks.isSet)
        await gate.open(after: .staleLocks)
        try await gate.acquire("site_pages")
        #expect(
            try await gates.journal.entries().map(\.what) == [JournalEntry.What.cameBack, JournalEntry.What.cutOff]
        )
    }

    @Test(
        arguments: [
            (["true reachable", "false reachable", "false reachable"], true),
            (["true reachable", "false unreachable", "false reachable"], true),
            (["true reachable", "false unreachable", "false unreachable"], false),
            (["false reachable", "false reachable", "false reachable"], false), (["true reachable"], true), ([], false),
        ] as [([String], Bool)]
    )
    func `a leader that reaches no majority of the managers has no quorum`(managers: [String], has: Bool) throws {
        let nodes = managers.enumerated().map { index, words in
            let parts = words.split(separator: " ")
            return """
                {"ID":"n\(index)","Spec":{"Role":"manager"},"Description":{"Hostname":"h\(index)"},\
                "Status":{"State":"ready"},"ManagerStatus":{"Leader":\(parts[0]),"Reachability":"\(parts[1])"}}
                """
        }
        let json = "[\(nodes.joined(separator: ","))]"
        #expect(SelfFence.isQuorum(try JSONDecoder().decode([Docker.Node].self, from: Data(json.utf8))) == has)
    }

    @Test func `a host that has no client any more may still write through its last one`() {
        let known = PeerMountCache()
        known.put(CephMountStatus(.working, client: "10.78.0.3:0/77"), of: "h3", at: "10.78.0.3")
        known.put(CephMountStatus(.missing), of: "h3", at: "10.78.0.3")
        #expect(known["h3"]?.client == "10.78.0.3:0/77")
        #expect(known["h3"]?.state == .missing)
    }

    @Test func `a lost host's backup client is blocklisted before the next metadata server would wait for it`()
        async throws
    {
        let docker = Self.docker(["h1": "ready", "h2": "ready", "h3": "down"])
        let fixture = try WatcherTests.Fixture(Docker.Client.patient(docker.path))
        defer {
            docker.stop()
            JournalTests.remove(fixture.path)
        }
        let (tools, known) = (CephCommands(settledAfter: 0), PeerMountCache())
        var files = CephMountStatus(.working, client: "10.78.0.3:0/77")
        files.otherClients = ["10.78.0.3:0/99"]
        known.put(files, of: "h3", at: "10.78.0.3")
        let reporter = Self.reporter(fixture, tools, Self.neighbours(docker, silent: ["10.78.0.3"]), known)
        var lost = LostHosts()
        for _ in 0..<4 { await reporter.pass(&lost) }
        let blocks = ["10.78.0.3:0/99", "10.78.0.3:0/77"].map {
            CephRequest.block($0, seconds: CephFenceActions.blocklistSeconds)
        }
        let expected = try CephCommands.encoded(blocks + [CephRequest("mds fail", ["role_or_gid": .text("h3")])])
        #expect(tools.told.withLock { $0 } == expected)
    }

    @Test func `a lost host's clients, OSD and metadata server are reported to Ceph once`()
        async throws
    {
        let docker = Self.docker(["h1": "ready", "h2": "ready", "h3": "down"])
        let fixture = try WatcherTests.Fixture(Docker.Client.patient(docker.path))
        defer {
            docker.stop()
            JournalTests.remove(fixture.path)
        }
        let tools = CephCommands(settledAfter: 2)
        let neighbours = Self.neighbours(docker, silent: ["10.78.0.3"])
        let known = PeerMountCache()
        known.put(CephMountStatus(.working, client: "10.78.0.3:0/77", osds: [2]), of: "h3", at: "10.78.0.3")
        let reporter = Self.reporter(fixture, tools, neighbours, known)
        var lost = LostHosts()
        for _ in 0..<4 {
            for loss in await reporter.pass(&lost) { await reporter.blocklistRemainingClients(after: loss) }
        }
        let year = CephFenceActions.blocklistSeconds
        #expect(
            tools.said == [
                "trivet-fence: osd blocklist add 10.78.0.3:0/2506239467 \(year)",
                "trivet-fence: tell mds.0 client evict id=4283",
            ]
        )
        let expected = try CephCommands.encoded([
            .down([2], at: "10.78.0.3"), .block("10.78.0.3:0/77", seconds: year),
            CephRequest("mds fail", ["role_or_gid": .text("h3")]),
        ])
        #expect(tools.told.withLock { $0 } == expected)
        #expect(try await fixture.journal.entries().first?.subject == "h3")
    }

    @Test func `a host that returns and is lost again between two passes is reported again`() async throws {
        let docker = Self.docker(["h1": "ready", "h2": "ready", "h3": "down"])
        let fixture = try WatcherTests.Fixture(Docker.Client.patient(docker.path))
        defer {
            docker.stop()
            JournalTests.remove(fixture.path)
        }
        let tools = CephCommands(settledAfter: 0)
        let neighbours = Self.neighbours(docker, silent: ["10.78.0.3"])
        let reporter = Self.reporter(fixture, tools, neighbours, PeerMountCache())
        var lost = LostHosts()
        let losses = await reporter.pass(&lost)
        let first = try #require(losses.first)
        for isSuspect in [false, true] { _ = neighbours.suspects.set("10.78.0.3", isSuspect: isSuspect) }
        await reporter.blocklistRemainingClients(after: first)
        #expect(tools.said.isEmpty)
        for _ in 0..<3 { await reporter.pass(&lost) }
        #expect(tools.told.withLock { $0.count } == 2)
    }

    @Test(arguments: [(true, 1, false), (false, 1, false), (true, 2, false), (true, 1, true)])
    func `the lead monitor's host reports a lost host before the Swarm notices, if all peers miss it`(
        isMissedByOthers: Bool,
        leader: Int,
        thaws: Bool
    ) async throws {
        let docker = Self.docker(["h1": "ready", "h2": "ready", "h3": "ready"])
        let peer = StubServer { _ in .json(isMissedByOthers ? #"{"silent":["h3"]}"# : #"{"silent":[]}"#) }
        let fixture = try WatcherTests.Fixture(Docker.Client.patient(docker.path))
        defer {
            docker.stop()
            peer.stop()
            JournalTests.remove(fixture.path)
        }
        let neighbours = Self.neighbours(docker, peer: peer)
        let tools = CephCommands(settledAfter: 1, leader: leader) {
            if thaws { _ = neighbours.suspects.set("10.78.0.3", isSuspect: true) }
        }
        _ = neighbours.suspects.set("10.78.0.3", isSuspect: true, isGone: true)
        if isMissedByOthers { neighbours.suspects.lost.put(["h3"]) }
        let known = PeerMountCache()
        known.put(CephMountStatus(.working, client: "10.78.0.3:0/77", osds: [2]), of: "h3", at: "10.78.0.3")
        let reporter = Self.reporter(fixture, tools, neighbours, known)
        var lost = LostHosts()
        for _ in 0..<3 { await reporter.pass(&lost) }
        #expect(tools.told.withLock { $0.count } == (isMissedByOthers && leader == 1 && !thaws ? 3 : 0))
    }

    @Test(arguments: [(5, 1, 1), (5, 2, 0), (0, 1, 0)])
    func `the next lead monitor calls one election while a lost monitor is still in the quorum`(
        looks: Int,
        leader: Int,
        elections: Int
    ) async throws {
        let docker = Self.docker(["h1": "ready", "h2": "ready", "h3": "down"])
        let fixture = try WatcherTests.Fixture(Docker.Client.patient(docker.path))
        defer {
            docker.stop()
            JournalTests.remove(fixture.path)
        }
        let tools = CephCommands(settledAfter: looks, leader: leader)
        let reporter = Self.reporter(fixture, tools, Self.neighbours(docker, silent: ["10.78.0.3"]), PeerMountCache())
        var lost = LostHosts()
        for _ in 0..<4 { await reporter.pass(&lost) }
        #expect(tools.elections.withLock { $0 } == elections)
    }

    static func reporter(
        _ fixture: WatcherTests.Fixture,
        _ tools: CephCommands,
        _ neighbours: Neighbours,
        _ known: PeerMountCache
    ) -> LossReporter {
        RecordedCommands.current.respond { try tools.hear($0) }
        return LossReporter(
            settings: settings,
            ceph: tools.client("trivet-fence"),
            monitor: tools,
            neighbours: neighbours,
            known: known,
            journal: fixture.journal,
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        )
    }

    /// The command line tools of a Ceph on the hosts h1, h2 and h3; remembers what changes something.
    final class CephCommands: CephMonitorProbe {
        let isPresent = true
        private let changes = Mutex<[String]>([])
        /// So often they are asked before they have agreed to go on without h3's monitor.
        private let unsettled: Mutex<Int>
        let told = Mutex<[JSONValue]>([])
        let elections = Mutex(0)
        var said: [String] { changes.withLock { $0 } }

        private let leader: Int
        private let meanwhile: @Sendable () -> Void

        init(settledAfter times: Int, leader: Int = 1, meanwhile: @escaping @Sendable () -> Void = {}) {
            unsettled = Mutex(times)
            self.leader = leader
            self.meanwhile = meanwhile
        }

        func operations() -> Ceph.Operations? { nil }
        func callElection() { elections.withLock { $0 += 1 } }

        func status() -> Ceph.Monitor? {
            let isSettled = unsettled.withLock { left in
                left -= 1
                return left < 0
            }
            let all =
                #""mons":[{"rank":0,"name":"h\#(leader)"},{"rank":1,"name":"h\#(3 - leader)"},{"rank":2,"name":"h3"}]"#
            let json = #"{"monmap":{\#(all)},"quorum":\#(isSettled ? "[0,1]" : "[0,1,2]")}"#
            meanwhile()
            return try? JSONDecoder().decode(Ceph.Monitor.self, from: Data(json.utf8))
        }

        func hear(_ command: Command) throws -> CommandResult {
            let requests = try Self.requests(in: command)
            told.withLock { $0 += requests }
            let responses = requests.map { _ in #"{"status":0,"output":"","words":""}"# }
            return CommandResult(status: 0, output: "[\(responses.joined(separator: ","))]")
        }

        /// Returns the requests in the form in which the monitors receive them.
        static func encoded(_ requests: [CephRequest]) throws -> [JSONValue] {
            try Self.requests(in: CephMonitorClient.command(requests))
        }

        private static func requests(in command: Command) throws -> [JSONValue] {
            struct Batch: Decodable { let orders: [JSONValue] }
            return try JSONDecoder().decode(Batch.self, from: Data((command.input ?? "").utf8)).orders
        }

        func client(_ user: String) -> Ceph.Client {
            Ceph.Client(user: user) { _, arguments, _ in
                let words = arguments.dropFirst(6).joined(separator: " ")
                switch words {
                case "tell mds.0 client ls": return Ceph.Output(status: 0, output: CephSamples.sessions)
                default:
                    self.changes.withLock { $0.append("\(user): \(words)") }
                    return Ceph.Output(status: 0)
                }
            }
        }
    }
}
