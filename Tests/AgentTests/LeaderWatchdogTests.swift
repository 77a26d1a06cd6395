import Engines
import Foundation
import Hosts
import Planning
import Platform
import Systems
import TestSupport
import Testing

@testable import Agent

@Suite(.testClock, .recordedCommands) struct LeaderWatchdogTests {
    @Test(arguments: [
        ([100.1, 108, 113, 121, 127], true),
        // It just began to lead.
        ([100.1, 100.4, 101.1, 102.6], false),
        // It began to lead, and then lost its quorum.
        ([100.1, 100.4, 130.1, 130.1, 130.2], false),
        ([], false),
    ])
    func `a Docker that leads the Swarm and refuses its hosts for long is restarted`(
        _ complaints: [Double],
        isRestarted: Bool
    ) async throws {
        let gates = try CephGateTests.Fixture()
        defer { gates.end() }
        let care = LeaderWatchdog(journal: gates.journal, host: "h1", leader: LeaderTask { true }, nodes: { [] })
        RecordedCommands.current.respond { command in
            let lines = complaints.map { "\($0) h1 dockerd[7]: agent: session failed: dispatcher is stopped\n" }
            return CommandResult(status: 0, output: command.executable == "journalctl" ? lines.joined() : "")
        }
        await care.pass()
        let restarts = RecordedCommands.current.all.count { $0.executable == "systemctl" }
        #expect(restarts == (isRestarted ? 1 : 0))
    }

    @Test(arguments: [false, true])
    func `a live host listed as down registers again, unless it leads or has a newer node`(leads: Bool) async throws {
        let gates = try CephGateTests.Fixture()
        let docker = FenceServicesTests.docker(["h1": "ready", "h2": "down", "h3": "down", "n3": "ready"])
        defer {
            gates.end()
            docker.stop()
        }
        let listed = try await Docker.Client.patient(docker.path).nodes()
        let nodes = FenceServicesTests.settings.roster.identify(listed).map { node in
            var status = node.status(FenceServicesTests.settings)
            status.leader = leads && status.name == "h2"
            return status
        }
        let care = LeaderWatchdog(journal: gates.journal, host: "h1", leader: LeaderTask { true }, nodes: { nodes })
        RecordedCommands.current.respond { _ in
            CommandResult(status: 0, output: "ESTAB 0 0 10.78.0.1:2377 10.78.0.2:48108\n")
        }
        await care.reconnectDownNodes()
        let ended: [String] = RecordedCommands.current.all.flatMap { $0.arguments.suffix(3) }
        #expect(ended == (leads ? [] : ["10.78.0.2", "sport", ":2377"]))
        #expect(try await gates.journal.entries().map(\.subject) == (leads ? [] : ["h2"]))
    }
}
