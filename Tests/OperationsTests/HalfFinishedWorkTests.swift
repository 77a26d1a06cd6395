import EngineTypes
import FoundationEssentials
import Hosts
import Planning
import Systems
import TestSupport
import Testing
import Workspace

@testable import Estate
@testable import Operations

@Suite struct `Deploying a recovered estate` {
    private func makeDesign(compose: String, entry: String = "", files: [String: String]) async throws -> Design {
        let stacks = "stacks:\n  notes: { compose: app.yaml\(entry) }\n"
        let bench = try await Workbench(stacks, files: files.merging(["app.yaml": compose]) { $1 })
        let design = try await bench.workspace.intent()
        withExtendedLifetime(bench) {}
        return design
    }

    private func notes() async throws -> Design {
        let compose = "services: { app: { image: \"notes:1\", volumes: [\"data:/data\"] } }\nvolumes: { data: {} }\n"
        return try await makeDesign(compose: compose, files: [Workspace.lastData: "volume/notes_data\nvolume/unused\n"])
    }

    @Test func `the stacks wait until the data that they use is back`() async throws {
        let design = try await notes()
        let refusal = await RecoveryCheck.refusal(of: design, FakeEstate())
        #expect(refusal?.what.hasSuffix(": volume/notes_data") == true)
        #expect(refusal?.next?.contains("trivet restore --all") == true)
        let restored = FakeEstate { $0.volumes = ["notes_data"] }
        #expect(await RecoveryCheck.refusal(of: design, restored) == nil)
    }

    @Test func `a running stack and an apply without stacks do not wait`() async throws {
        var design = try await notes()
        let running = FakeEstate { $0.services["notes_app"] = FakeEstate.Service() }
        #expect(await RecoveryCheck.refusal(of: design, running) == nil)
        design.selection.skip = [StacksSystem.name]
        #expect(await RecoveryCheck.refusal(of: design, FakeEstate()) == nil)
    }

    @Test(arguments: [("1", true), ("2", false)])
    func `the last release returns only if the file still names the same image`(tag: String, returns: Bool)
        async throws
    {
        let last = "example.org/notes:9@sha256:\(String(repeating: "a", count: 64))"
        let images = #"{"notes_app": "\#(last)", "notes_app declared": "example.org/notes:1"}"#
        let design = try await makeDesign(
            compose: "services: { app: { image: \"example.org/notes:\(tag)\" } }",
            entry: ", update: token",
            files: [Workspace.lastImages: images]
        )
        #expect(design.stacks[0].services[0].lastImage == (returns ? last : nil))
    }
}

@Suite struct `Deploying files that switch the database server` {
    /// Runs the scripts for the volumes on this machine, and leaves everything else to the simulated hosts.
    private struct LocalScripts: HostAccessWrapper {
        let hosts: any HostAccess

        func run(_ command: Command, on host: String) async throws -> CommandResult {
            guard command.arguments.contains("trivet-database-volumes") else {
                return try await hosts.run(command, on: host)
            }
            return try await Shell.run(command)
        }
    }

    private let root: ScratchDirectory

    init() throws {
        root = try ScratchDirectory([
            "volumes/wiki_db/18/docker/PG_VERSION": "18", "volumes/wiki_mysql/ibdata1": "",
            "volumes/wiki_cache/rdb": "",
        ])
    }

    private func volumes(on estate: FakeEstate) -> DatabaseVolumes {
        DatabaseVolumes(hosts: LocalScripts(hosts: estate), root: root.path)
    }

    /// Returns a design with the stack `wiki`, which declares the volume `db` even if it does not mount it.
    private func makeDesign(mountsVolume: Bool) async throws -> Design {
        let mounts = mountsVolume ? ", volumes: [\"db:/data\"]" : ""
        let compose = "services: { app: { image: \"wiki:1\"\(mounts) } }\nvolumes: { db: {} }\n"
        let bench = try await Workbench("stacks:\n  wiki: { compose: app.yaml }\n", files: ["app.yaml": compose])
        let design = try await bench.workspace.intent()
        withExtendedLifetime(bench) {}
        return design
    }

    private func refusal(of design: Design, removing volume: String? = nil) async throws -> Failure? {
        let json: String = volume.map { SwarmSample.service("wiki_server", volume: $0) } ?? ""
        let services = try JSONDecoder().decode([Docker.Service].self, from: Data("[\(json)]".utf8))
        let check = DatabaseMoveCheck(estate: design.estate, services: services, volumes: volumes(on: FakeEstate()))
        return await check.refusals(of: design.stacks)["wiki"]
    }

    @Test func `a volume whose database has moved is refused until the data is back`() async throws {
        let (before, after) = try await (makeDesign(mountsVolume: true), makeDesign(mountsVolume: false))
        let marks = volumes(on: FakeEstate())
        try await marks.mark(["wiki_db", "wiki_cache"], of: "wiki_db", movedTo: "wiki", in: before.estate)
        #expect(await marks.marks(in: ["wiki_cache"]).isEmpty)
        #expect(try await refusal(of: before)?.next?.hasPrefix("run `trivet db move wiki_db wiki --back`") == true)
        #expect(try await refusal(of: after) == nil)
        try await marks.removeMarks(of: "wiki_db", from: ["wiki_db"], in: before.estate)
        #expect(try await refusal(of: before) == nil)
    }

    @Test func `a database server is not removed while the estate's database of its engine is empty`() async throws {
        var design = try await makeDesign(mountsVolume: false)
        #expect(try await refusal(of: design, removing: "wiki_db") == nil)
        design.estate.postgres = PostgresSpec(
            members: 1,
            databases: [.init(name: "wiki", owner: .init(name: "wiki", password: SecretReference("")), extensions: [])],
            users: []
        )
        let next = try await refusal(of: design, removing: "wiki_db")?.next
        #expect(next?.hasPrefix("run `trivet db move wiki_server wiki`") == true)
        #expect(try await refusal(of: design, removing: "wiki_cache") == nil)
        #expect(try await refusal(of: design, removing: "wiki_mysql") == nil)
    }
}
