import Estate
import Foundation
import Planning
import RouterProtocol
import Systems
import Testing
import Timeouts

/// The timeouts that other programs enforce, and that Trivet can stretch only through their settings.
@Suite struct SlowHostTests {
    private func design(factor: Int) -> Design {
        var estate = Fixtures.estate(hosts: 3)
        estate.storage.engine = .ceph
        estate.timeoutFactor = factor
        return Fixtures.design(estate)
    }

    private func databaseDesign(factor: Int) throws -> Design {
        let file = "estate: test\nhosts: { a: local }\ndatabase: {}\ntimeout_factor: \(factor)\n"
        return Fixtures.design(try #require(EstateReader.read(file, file: "trivet.yaml").value))
    }

    private func text(of name: String, among resources: [Resource]) throws -> String {
        let texts = resources.compactMap { resource in
            if case .file(let file) = resource, file.path.hasSuffix(name) { file.content.reveal() } else { nil }
        }
        return try #require(texts.first)
    }

    @Test(arguments: [1, 4])
    func `the agent and its stand-in have a minute and a half to start, times the factor`(factor: Int) throws {
        let design = design(factor: factor)
        let host = design.estate.hosts[0]
        let agent = try text(of: "trivet-agent.service", among: AgentsSystem.resources(for: host, in: design))
        let standIn = try text(of: "stand-in.service", among: VolumeDriver.resources(for: host, in: design))
        #expect(agent.contains("TimeoutStartSec=\(90 * factor)\n"))
        #expect(agent.contains("WatchdogSec=\(30 * factor)\n"))
        #expect(standIn.contains("TimeoutStartSec=\(90 * factor)\n"))
    }

    @Test func `MariaDB has time to generate a key when it reads its certificates`() throws {
        let design = try databaseDesign(factor: 4)
        let resources = DatabaseSystem.resources(for: design.estate.hosts[0], in: design)
        #expect(try text(of: "trivet-database-tls.service", among: resources).contains("timeout 240 mariadb"))
    }

    @Test(arguments: [1, 20])
    func `the router waits longer for a slow member, and accepts its settings`(factor: Int) throws {
        let design = try databaseDesign(factor: factor)
        let file = try text(of: "router.json", among: RouterSystem.resources(for: design.estate.hosts[0], in: design))
        let settings = try JSONDecoder().decode(RouterSettings.self, from: Data(file.utf8))
        let waits = [settings.watch.deadline, settings.deadlines.connect, settings.deadlines.hung]
        #expect(waits == [1, 2, 10].map { seconds in seconds * Double(factor) })
    }

    @Test func `the factor lengthens the timeout of a statement`() {
        let command = TimeoutFactor.$override.withValue(4) { DatabaseCommands.run(Secret("DO 0")) }
        #expect(command.description.contains("timeout 40 mariadb"))
    }

    @Test func `the factor lengthens Swarm's heartbeat, so that a busy host keeps its tasks`() {
        #expect(SwarmSystem.swarm(of: design(factor: 1).estate).heartbeat == 3)
        #expect(SwarmSystem.swarm(of: design(factor: 4).estate).heartbeat == 12)
    }
}
