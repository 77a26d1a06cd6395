import Estate
import Planning
import Systems
import Testing

/// The timeouts that systemd and Docker enforce, and that Trivet can stretch only by their settings.
@Suite struct SlowHostTests {
    private func design(factor: Int) -> Design {
        var estate = Fixtures.estate(hosts: 3)
        estate.storage.engine = .ceph
        estate.timeoutFactor = factor
        return Fixtures.design(estate)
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
        #expect(agent.contains("TimeoutStartSec=\(90 * factor)\n") && agent.contains("WatchdogSec=\(30 * factor)\n"))
        #expect(standIn.contains("TimeoutStartSec=\(90 * factor)\n"))
    }

    @Test func `the factor lengthens Swarm's heartbeat, so that a busy host keeps its tasks`() {
        #expect(ContainersSystem.swarm(of: design(factor: 1).estate).heartbeat == 3)
        #expect(ContainersSystem.swarm(of: design(factor: 4).estate).heartbeat == 12)
    }
}
