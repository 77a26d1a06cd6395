import EngineTypes
import FoundationEssentials
import Planning
import Platform
import TestSupport
import Testing

@testable import Agent
@testable import Systems

@Suite(.recordedCommands) struct AutomaticUpgraderTests {
    /// The status says that an update waits; what APT says is a test's.
    private static func begins(whenAPTSays answer: String) async throws -> Bool {
        let waiting = PackageUpdates([.init("runc", installed: "1", candidate: "2")])
        let node = HostStatus.Node(
            id: "a",
            name: "a",
            address: "10.0.0.2",
            manager: true,
            leader: true,
            reachable: true,
            state: .ready,
            availability: .active
        )
        let swarm = HostStatus.Swarm(role: .manager, leader: true, nodes: [node])
        var host = HostStatus(name: "a", address: "10.0.0.2", answered: true, docker: "26", swarm: swarm)
        host.updates = waiting
        let status = EstateStatus(estate: "x", at: Date(), hosts: [host], services: [], routes: [])
        let path = JournalTests.path()
        defer { JournalTests.remove(path) }
        let docker = NodeDrainControllerTests.Swarm()
        let upgrades = AutomaticUpgrader(
            settings: AgentSettings(estate: "x", host: "a", address: "10.0.0.2", peers: [], edgePort: 80),
            status: { status },
            nodes: NodeDrainController(docker: docker),
            peers: Peers(all: []),
            leaveDatabase: {},
            journal: try Journal(path: path, host: "a")
        )
        RecordedCommands.current.respond { command in
            if command.executable == "docker" { return docker.run(command) }
            if command == HostReboot.boot { return CommandResult(status: 0, output: "boot\n") }
            if command == PackageUpdates.downloadOutside { return CommandResult(status: 0) }
            return command == PackageUpdates.look ? CommandResult(status: 0, output: answer) : nil
        }
        var memory = AutomaticUpgrader.Memory()
        await upgrades.pass(&memory, isOpen: true)
        #expect(memory.updates == nil, "the next pass would decide by an old list of updates")
        // The installation failed, so it has begun.
        return memory.isOver
    }

    @Test func `a host is drained for updates that APT still has, not for those of an old status`() async throws {
        #expect(try await Self.begins(whenAPTSays: "Inst docker.io [1] (2 Debian:13/stable [amd64])\n"))
        #expect(try await Self.begins(whenAPTSays: "Inst runc [1] (2 Debian:13/stable [amd64])\n"))
        #expect(try await !Self.begins(whenAPTSays: ""))
    }
}
