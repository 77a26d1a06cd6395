import EngineTypes
import Estate
import FoundationEssentials
import Hosts
import Planning
import TestSupport
import Testing

@testable import Systems

/// Three hosts, and the services `web` and `worker`, which share the volume `data`.
private struct GroupWorld {
    var swarm = SwarmSnapshot(nodes: SwarmSample(nodes: ["a", "b", "c"].map { SwarmSample.node($0) }).identifiedNodes)
    var hasSharedFiles = true
    var impaired: Set<String> = []
    var held: [String: Set<String>] = [:]

    init(runningOnA: Bool = true) throws {
        for name in ["web", "worker"] {
            try add(name, volume: "data")
            if runningOnA { run(name, on: "a") }
        }
        if runningOnA { label(0, .current) }
    }

    /// Each host has 100 bytes of memory to reserve.
    mutating func add(_ name: String, volume: String, constraint: String? = nil, port: Int = 0, memory: Int = 0) throws
    {
        let json = """
            {"ID":"\(name)","Endpoint":{"Ports":[{"PublishMode":"host","PublishedPort":\(port)}]},
            "Spec":{"Name":"\(name)","TaskTemplate":{"ContainerSpec":{"Mounts":[{"Source":"\(volume)"}]},
            "Resources":{"Reservations":{"MemoryBytes":\(memory)}},
            "Placement":{"Constraints":["\(Labels.notLost)","\(constraint ?? VolumeLabel.constraint(for: volume))"]}}}}
            """
        swarm.services.append(try JSONDecoder().decode(Docker.Service.self, from: Data(json.utf8)))
        for index in swarm.nodes.indices { swarm.nodes[index].description?.resources = ["MemoryBytes": 100] }
    }

    mutating func run(_ service: String, on host: String, state: String = "running") {
        let task = SwarmSample.task("t\(swarm.tasks.count)", state, name: "\(service).1", host: host)
        swarm.tasks += SwarmSample(tasks: [task]).list("/tasks") as [Docker.Task]
    }

    mutating func label(_ node: Int, _ label: VolumeLabel?, volume: String = "data") {
        swarm.nodes[node].spec?.labels?[VolumeLabel.key(of: volume)] = label?.rawValue
    }

    var plan: GroupPlacement.Plan {
        GroupPlacement(swarm, hasSharedFiles: hasSharedFiles, impaired: impaired, held: held).plan()
    }

    /// Performs the planned changes, and returns them as `HOST LABEL`.
    mutating func step(limit: Int = .max) -> [String] {
        plan.changes.joined().prefix(limit).map { change in
            for index in swarm.nodes.indices where swarm.nodes[index].id == change.node.id {
                for volume in change.volumes { label(index, change.label, volume: volume) }
            }
            return "\(change.node.name) \(change.label?.rawValue ?? "-")"
        }
    }

    func move(to host: String) throws -> GroupMove {
        try GroupMove(try #require(VolumeGroup.containing("web", among: swarm.services)), to: host, in: swarm)
    }
}

@Suite struct `Placing a volume's group` {
    @Test func `new groups are spread over the hosts`() throws {
        var world = try GroupWorld(runningOnA: false)
        try world.add("wiki", volume: "pages")
        #expect(world.step() == ["a yes", "b yes"])
        #expect(world.step() == [])
    }

    @Test(arguments: ["running", "shutdown"])
    func `a service that gains a companion stays where its files are`(state: String) throws {
        var world = try GroupWorld(runningOnA: false)
        world.run("web", on: "c", state: state)
        #expect(world.step() == ["c yes"])
    }

    @Test(arguments: [true, false]) func `a group leaves a host that is marked as lost or down`(isMarked: Bool) throws {
        var world = try GroupWorld()
        if isMarked {
            world.swarm.nodes[0].spec?.labels?[Labels.lost] = "yes"
        } else {
            world.swarm.nodes[0].status?.state = .down
        }
        #expect(world.step() == ["a -", "b yes"])
    }

    @Test func `neither an election nor a restarting agent moves a running group`() throws {
        var world = try GroupWorld()
        world.swarm.nodes[0].status?.state = .unknown
        world.impaired = ["id-a"]
        #expect(world.step() == [])
    }

    @Test(arguments: [true, false])
    func `a group that its host cannot start moves only if its files are shared`(hasSharedFiles: Bool) throws {
        var world = try GroupWorld()
        world.swarm.tasks = []
        world.impaired = ["id-a", "id-b"]
        world.hasSharedFiles = hasSharedFiles
        #expect(world.step() == (hasSharedFiles ? ["a -", "c yes"] : []))
    }

    @Test func `after a drain, the group starts only when the old host has released the volume`() throws {
        var world = try GroupWorld()
        world.swarm.nodes[0].spec?.availability = .drain
        world.held = ["id-a": ["data"]]
        #expect(world.step() == ["b next", "a -"])
        #expect(world.step() == [])
        #expect(world.plan.obstacles == ["web, worker will start on b when a has released data"])
        world.held = [:]
        #expect(world.step() == ["b yes"])
    }

    @Test(arguments: [(25, 0), (0, 60)])
    func `a host without the group's port or memory is passed over`(port: Int, memory: Int) throws {
        var world = try GroupWorld()
        try world.add("mail", volume: "data", port: port, memory: memory)
        try world.add("rival", volume: "", constraint: Labels.notLost, port: port, memory: memory)
        world.run("rival", on: "b")
        for _ in 1...3 { world.run("other", on: "c") }
        #expect(throws: Failure.self) { try world.move(to: "b") }
        world.swarm.nodes[0].status?.state = .down
        #expect(world.step() == ["a -", "c yes"])
    }

    @Test func `a group that is pinned to a lost host waits for it, and says so`() throws {
        var world = try GroupWorld()
        world.swarm.services[1].spec.taskTemplate?.placement?.constraints?.append("node.id==id-a")
        world.swarm.nodes[0].status?.state = .down
        #expect(world.step() == [])
        #expect(world.plan.obstacles == ["no available host meets the placement constraints of web, worker"])
    }

    @Test func `a half-deployed change of the constraints moves the group, so that the deployment can go on`() throws {
        var world = try GroupWorld()
        world.swarm.services[0].spec.taskTemplate?.placement?.constraints?.append("node.id==id-a")
        world.swarm.services[1].spec.taskTemplate?.placement?.constraints?.append("node.id==id-c")
        world.swarm.services[1].updated = "2026-01-01T00:00:00Z"
        #expect(world.step() == ["a -", "c yes"])
    }

    @Test(arguments: [true, false])
    func `a group leaves a host that rejects its tasks, unless a member still serves`(isServing: Bool) throws {
        var world = try GroupWorld()
        world.swarm.tasks = []
        for index in 0...1 {
            world.run("worker", on: "a", state: "rejected")
            world.swarm.tasks[index].desiredState = .shutdown
        }
        if isServing { world.run("web", on: "a") }
        #expect(world.step() == (isServing ? [] : ["a -", "b yes"]))
    }

    @Test func `a move is refused if Swarm would not start a member again`() throws {
        var world = try GroupWorld()
        let decoder = JSONDecoder()
        world.swarm.services[1].tasks = try decoder.decode(
            Docker.Service.Tasks.self,
            from: Data(#"{"RunningTasks":1}"#.utf8)
        )
        world.swarm.services[1].spec.taskTemplate?.restart = try decoder.decode(
            Docker.Service.TaskTemplate.RestartPolicy.self,
            from: Data(#"{"Condition":"none"}"#.utf8)
        )
        #expect(throws: Failure.self) { try world.move(to: "b") }
    }

    @Test func `of two labelled hosts, the one that runs the group keeps it`() throws {
        var world = try GroupWorld(runningOnA: false)
        world.run("web", on: "c")
        for node in [0, 2] { world.label(node, .current) }
        #expect(world.step() == ["a -"])
    }

    @Test func `the label of a removed stack is removed too`() throws {
        var world = try GroupWorld()
        world.swarm.services = []
        #expect(world.step() == ["a -"])
    }

    @Test func `a requested move survives an interruption, and ends when all members run`() throws {
        var world = try GroupWorld()
        let move = try world.move(to: "c")
        #expect(move.command?.arguments == ["node", "update", "--label-add=trivet.volume.data=next", "id-c"])
        world.label(2, .next)
        #expect(world.step(limit: 1) == ["a -"])
        #expect(world.step() == ["c yes"])
        world.run("web", on: "c")
        #expect(try move.remainder(in: world.swarm) == "worker to start on c")
        world.run("worker", on: "c")
        #expect(try move.remainder(in: world.swarm) == nil)
    }

    @Test func `a move to a host that cannot mount volumes fails, and stops nothing`() throws {
        var world = try GroupWorld()
        let move = try world.move(to: "c")
        world.label(2, .next)
        world.impaired = ["id-c"]
        #expect(world.step() == ["c -"])
        #expect(throws: Failure.self) { try move.remainder(in: world.swarm) }
    }

    @Test func `a move is refused while a job uses the volume`() throws {
        var world = try GroupWorld()
        try world.add("trivet-job-tidy", volume: "data", constraint: "node.id==id-a")
        world.run("trivet-job-tidy", on: "a")
        let failure = #expect(throws: Failure.self) { try world.move(to: "b") }
        #expect(failure?.what == "web, worker cannot move to b: trivet-job-tidy is using their volume")
    }

    @Test func `rebalancing moves a group as a whole, and only when asked`() throws {
        let groups = VolumeGroup.all(among: try GroupWorld().swarm.services)
        let services =
            ["web", "worker"].map { Balance.Service(name: $0, hosts: ["a"], allowed: ["a", "b"]) }
            + [Balance.Service(name: "pinned", hosts: ["a", "a", "a"], allowed: ["a"])]
        let balance = Balance(memory: ["a": 1 << 30, "b": 1 << 30], services: services.merging(groups))
        #expect(balance.plan(isAsked: true).moves.map(\.title) == ["web, worker"])
        #expect(balance.plan(isAsked: false).stays.keys.sorted() == ["pinned", "web", "worker"])
    }
}

@Suite(.patientTimeouts) struct `Database files in a shared volume` {
    @Test(arguments: [
        ("notes.sqlite3", "notes.sqlite3"), ("a/b/c/d/store-wal", "a/b/c/d/store"), ("17/PG_VERSION", "17/PG_VERSION"),
        ("two\nlines.db", "two?lines.db"), ("photos/Thumbs.db", ""), ("photos/cat.jpg", ""),
    ])
    func `the search names a database's file and no other`(file: String, found: String) async throws {
        let volume = try ScratchDirectory([file: "content"])
        #expect(try await Shell.check(DatabaseFileSearch.command(in: volume.path)).output == found)
    }

    @Test func `a volume that all hosts only read is not at risk`() throws {
        var world = try GroupWorld()
        world.run("worker", on: "b")
        #expect(world.swarm.hosts(sharingWritable: "data") == ["a", "b"])
        for index in 0...1 {
            world.swarm.services[index].spec.taskTemplate?.containerSpec?.mounts?[0].isReadOnly = true
        }
        #expect(world.swarm.hosts(sharingWritable: "data") == [])
    }
}
