import EngineTypes
@testable import Estate
import FoundationEssentials
import Hosts
import Planning
import Platform
import TestSupport
import Testing

@testable import Systems

/// The hosts `a`, `b` and `c`, on which no path exists at first.
private struct FileWorld {
    var swarm = SwarmSnapshot(nodes: SwarmSample(nodes: ["a", "b", "c"].map { SwarmSample.node($0) }).identifiedNodes)
    var hosts = ["a", "b", "c"]
    var services: [FilePlacement.Service] = []
    var files = HostFiles()

    mutating func add(_ name: String, _ path: String = "/srv/data", writes: Bool = true, on only: String? = nil) {
        let mount = HostMount(.path, path, isWritable: writes, isCreated: true)
        let allowed: [String] = only.map { [$0] } ?? hosts
        services.append(FilePlacement.Service(name: name, mounts: [mount], allowed: Set(allowed)))
        for host in hosts where files.contents[host]?[path] == nil { put(.absent, on: host, at: path) }
    }

    mutating func put(_ content: HostFiles.Content, on host: String, at path: String = "/srv/data") {
        files.contents[host, default: [:]][path] = content
    }

    /// Deploys a service that has been added, with the labels of this version or without them.
    mutating func deploy(_ name: String, runningOn host: String? = nil, isPinned: Bool = true) throws {
        let mounts: [HostMount] = services.filter { $0.name == name }.flatMap(\.mounts)
        var described = Stack.Service(name: name, image: "a", replicas: 1, configuration: "")
        described.hostMounts = mounts
        described.hostData = mounts.filter(\.isWritable).map(\.place)
        described.pinnedHosts = 1
        let json = SwarmSample.service(name, volume: mounts[0].source, labels: isPinned ? described.fileLabels : [:])
        swarm.services.append(try JSONDecoder().decode(Docker.Service.self, from: Data(json.utf8)))
        guard let host else { return }
        let task = SwarmSample.task("t\(swarm.tasks.count)", "running", name: "\(name).1", host: host)
        swarm.tasks += SwarmSample(tasks: [task]).list("/tasks") as [Docker.Task]
    }

    mutating func label(_ node: Int, for name: String) {
        swarm.nodes[node].spec?.labels?[FilesLabel.key(of: name)] = FilesLabel.value
    }

    var plan: FilePlacement.Plan { FilePlacement(services: services, hosts: hosts, swarm: swarm, files: files).plan() }

    /// Returns a world in which `db` is pinned to `b`, which has its files.
    static func pinned(isRunning: Bool = true) throws -> FileWorld {
        var world = FileWorld()
        world.add("db")
        world.put(.files, on: "b")
        world.label(1, for: "db")
        try world.deploy("db", runningOn: isRunning ? "b" : nil)
        return world
    }

    func refusalOfMove(_ statement: FileMove.Files?) throws -> String? {
        guard let move = try FileMove("db", to: "c", in: swarm) else { return "not pinned" }
        do { try move.check(statement, against: files) } catch let failure as Failure { return failure.what }
        return nil
    }
}

@Suite(.patientTimeouts) struct `Placing services with files on their host` {
    @Test func `a new service gets one host, and its directory only there`() {
        var world = FileWorld()
        world.add("db")
        #expect(world.plan.hosts == ["db": ["a"]])
        #expect(world.plan.paths == ["a": ["/srv/data"]])
    }

    @Test func `a new service goes to its files, and a reader of a nested path follows`() {
        var world = FileWorld()
        world.add("db")
        world.add("web", "/srv/data/public", writes: false)
        world.put(.empty, on: "a")
        world.put(.files, on: "c")
        #expect(world.plan.hosts == ["db": ["c"], "web": ["c"]])
    }

    @Test func `files on two hosts need a constraint, unless an earlier deployment left its label`() {
        var world = FileWorld()
        world.add("db")
        for host in ["a", "c"] { world.put(.files, on: host) }
        #expect(world.plan.obstacles.map(\.what) == ["db cannot be placed, because a, c each have their own /srv/data"])
        world.label(2, for: "db")
        #expect(world.plan.hosts == ["db": ["c"]])
    }

    @Test(arguments: [false, true])
    func `a service that is added again returns to its image volume`(writes: Bool) throws {
        var world = FileWorld()
        world.add("site_app", writes: writes)
        for host in world.hosts { world.put(writes ? .empty : .files, on: host) }
        let volume = try #require(ImageVolume(service: "site_app", path: "/data"))
        var placement = FilePlacement(
            services: world.services,
            hosts: world.hosts,
            swarm: world.swarm,
            files: world.files
        )
        placement.volumes = ["a": [], "b": [volume.name], "c": []]
        #expect(placement.plan().hosts == ["site_app": ["b"]])
    }

    @Test func `a silent host may have the files of a new service`() {
        var world = FileWorld()
        world.add("db")
        world.files.contents["b"] = nil
        #expect(world.plan.obstacles.map(\.kind) == [.unreachable])
    }

    @Test func `an upgrade pins each service where it runs`() throws {
        var world = FileWorld()
        for (name, host) in [("db", "b"), ("web", "c")] {
            world.add(name)
            world.put(.files, on: host)
            try world.deploy(name, runningOn: host, isPinned: false)
        }
        #expect(world.plan.hosts == ["db": ["b"], "web": ["c"]])
        #expect(world.plan.obstacles == [])
    }

    @Test func `a service of another stack attracts a new reader`() throws {
        var world = try FileWorld.pinned()
        world.services = []
        world.add("viewer", "/srv", writes: false)
        #expect(world.plan.hosts == ["viewer": ["b"]])
    }

    @Test func `a paused service keeps a host that is down, although another has old files`() throws {
        var world = try FileWorld.pinned(isRunning: false)
        world.swarm.nodes[1].status?.state = .down
        world.files.contents["b"] = nil
        world.put(.files, on: "a")
        #expect(world.plan.hosts == ["db": ["b"]])
    }

    @Test func `a constraint that excludes the files is refused`() throws {
        var world = try FileWorld.pinned()
        world.services[0].allowed = ["c"]
        #expect(
            world.plan.obstacles.map(\.what) == ["the files of db are on b, which its placement constraints exclude"]
        )
    }

    @Test func `a new mount whose files are on another host is refused`() throws {
        var world = try FileWorld.pinned()
        world.services[0].mounts.append(HostMount(.dockerVolume, "old", isWritable: true))
        world.put(.files, on: "c", at: "old")
        #expect(world.plan.obstacles.map(\.what) == ["db must run on b, but old is on c"])
    }

    @Test(arguments: [true, false])
    func `a new mount of a directory that is in use on another host is refused, although each host has a copy`(
        writes: Bool
    ) throws {
        var world = try FileWorld.pinned()
        let uploads = HostMount(.trivetVolume, "uploads", isWritable: writes)
        world.services.append(FilePlacement.Service(name: "web", mounts: [uploads], allowed: Set(world.hosts)))
        world.label(2, for: "web")
        try world.deploy("web", runningOn: "c")
        world.services[0].mounts.append(HostMount(.trivetVolume, "uploads", isWritable: true))
        for host in world.hosts { world.put(.files, on: host, at: "uploads") }
        #expect(world.plan.obstacles.map(\.what) == ["db must run on b, but uploads is on c"])
    }

    @Test func `a working host with files is not removed, and a lost one is not replaced by an empty one`() throws {
        var world = try FileWorld.pinned()
        world.hosts = ["a", "c"]
        #expect(world.plan.obstacles.map(\.what) == ["the files of db are on a host that has left the estate"])
        world.swarm.nodes.remove(at: 1)
        #expect(world.plan.hosts == ["db": []])
        #expect(world.plan.obstacles == [])
        #expect(world.plan.warnings.first?.contains("trivet service move db HOST --files copied") == true)
    }

    @Test func `a directory that has vanished is not created again`() throws {
        var world = try FileWorld.pinned()
        world.put(.absent, on: "b")
        #expect(world.plan.paths.values.allSatisfy { $0.isEmpty })
    }

    @Test(arguments: [true, false]) func `readers and network mounts run wherever the files are`(isNetwork: Bool) {
        var world = FileWorld()
        world.add("media", writes: isNetwork)
        world.put(.empty, on: "a")
        for host in ["b", "c"] { world.put(isNetwork ? .shared : .files, on: host) }
        #expect(world.plan.hosts == ["media": ["b", "c"]])
    }

    @Test func `services that name different hosts keep their own files`() {
        var world = FileWorld()
        world.add("one", on: "a")
        world.add("two", on: "b")
        #expect(world.plan.hosts == ["one": ["a"], "two": ["b"]])
        #expect(world.plan.obstacles == [])
    }

    @Test func `a move needs a stopped service and its files, unless they are lost`() throws {
        let running = try FileWorld.pinned().refusalOfMove(.lost)
        #expect(running == "db cannot move to c: db is still running")
        var world = try FileWorld.pinned(isRunning: false)
        #expect(try world.refusalOfMove(nil) == "db cannot move to c: the files in /srv/data would stay behind")
        #expect(try world.refusalOfMove(.copied) == "db cannot move to c: /srv/data has no files there")
        #expect(try world.refusalOfMove(.lost) == nil)
        world.put(.files, on: "c")
        #expect(try world.refusalOfMove(.copied) == nil)
        let commands: [Command] = try FileMove("db", to: "c", in: world.swarm)?.commands ?? []
        let options: [String] = commands.map { $0.arguments.dropFirst(2).joined(separator: " ") }
        #expect(options == ["--label-rm=trivet.files.db id-b", "--label-add=trivet.files.db=yes id-c"])
    }

    @Test func `status and a drain name a pinned service, and the drain does not wait for it`() throws {
        let swarm = try FileWorld.pinned().swarm
        #expect(swarm.pinnedServiceNotes == ["db cannot fail over, because the files are only on b"])
        let listing = SwarmListing(services: swarm.services, tasks: swarm.tasks, nodes: swarm.nodes)
        #expect(HostDrain.stoppedServices(of: "b", in: listing) == ["db"])
        #expect(HostDrain.read(swarm.nodes[1], in: listing).short == [])
    }

    @Test func `a host tells missing, empty and filled directories apart`() async throws {
        let scratch = try ScratchDirectory(["full dir/file": "content"])
        let paths: [String] = ["missing", "empty", "full dir", "full dir/file"].map { "\(scratch.path)/\($0)" }
        try await Shell.check(HostFiles.create([paths[1]]))
        let lines = try await Shell.check(HostFiles.look(at: paths)).lines
        #expect(lines == ["absent", "empty", "files", "files"])
    }
}
