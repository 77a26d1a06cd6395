import Engines
import Platform
import Systems
import TestSupport
import Testing

@testable import Agent

@Suite(.testClock) struct DockerReaderTests {
    static let info =
        #"{"ServerVersion":"26.1.5","Containers":2,"ContainersRunning":2,"Swarm":{"NodeID":"n1","LocalNodeState":"active","ControlAvailable":true}}"#
    static let containers = #"[{"Id":"c1","Names":["/a"],"Image":"i","State":"running","Status":"Up","Created":1}]"#

    /// What is written of a Docker that answers nothing whose path contains one of `hanging`.
    static func read(hanging: [String], timeoutSeconds: Double = 60) async -> HostStatus {
        let stub = StubServer { request in
            if hanging.contains(where: request.target.contains) { return .silence }
            if request.target.contains("/info") { return .json(info) }
            return request.target.contains("/containers")
                ? .json(containers) : RoutingTableControllerTests.answer(request.target)
        }
        defer { stub.stop() }
        var reader = DockerReader(docker: Docker.Client(socket: stub.path), settings: WatcherTests.settings)
        reader.timeoutSeconds = timeoutSeconds
        reader.versionTimeout = hanging.contains("/version") ? timeoutSeconds : 60
        reader.nodeListTimeout = hanging.isEmpty ? 60 : 0.1
        TestClock.current.expireTimeouts(upTo: .seconds(1))
        var status = HostStatus.silent(name: "kestrel", address: "10.0.0.1", problem: "")
        status.problem = nil
        await reader.write(to: &status)
        return status
    }

    @Test func `a Docker that answers is described`() async {
        let status = await Self.read(hanging: [])
        #expect(status.docker == "26.1.5")
        #expect(status.containersRunning == 1)
        #expect(status.swarm?.leader == true)
    }

    @Test func `a host's status is still read while the Swarm has no leader`() async {
        let status = await Self.read(hanging: ["/nodes"])
        #expect(status.problem == nil)
        #expect(status.containersRunning == 1)
        #expect(status.swarm?.reachable == false)
        #expect(status.swarm?.problem?.contains("electing a leader") == true)
    }

    @Test func `a Docker that only returns its version may be electing a leader`() async {
        let status = await Self.read(hanging: ["/info", "/nodes"], timeoutSeconds: 0.1)
        #expect(status.problem == nil)
        #expect(status.docker == "26")
        #expect(status.swarm?.problem == "it may be electing a leader")
    }

    @Test func `a Docker that hangs is a problem of its host`() async {
        #expect(
            await Self.read(hanging: ["/info", "/nodes", "/containers", "/version"], timeoutSeconds: 0.1).problem
                == "Docker does not respond"
        )
    }
}
