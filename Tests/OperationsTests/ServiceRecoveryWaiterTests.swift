import EngineTypes
import FoundationEssentials
import Planning
import Platform
import Systems
import Testing

@testable import Operations

struct ServiceRecoveryWaiterTests {
    private static func status(running: Int, problem: String? = nil, isUpgrading: Bool = false) -> EstateStatus {
        let node = HostStatus.Node(
            id: "1",
            name: "box",
            address: "10.0.0.2",
            manager: true,
            leader: true,
            reachable: true,
            state: .ready,
            availability: isUpgrading ? .drain : .active,
            isRebooting: isUpgrading,
            isUpgrading: isUpgrading
        )
        let swarm = HostStatus.Swarm(role: .manager, leader: true, nodes: [node])
        return EstateStatus(
            estate: "tern",
            at: Date(),
            hosts: [HostStatus(name: "box", address: "10.0.0.2", answered: true, docker: "26", swarm: swarm)],
            services: [
                ServiceStatus(id: "1", stack: "site", service: "web", image: "site", running: running, desired: 1)
            ],
            routes: [RouteStatus(host: "site.example", service: "site_web", upstreams: running, problem: problem)]
        )
    }

    private func missing(before: EstateStatus, now: EstateStatus) -> [String] {
        ServiceRecoveryWaiter(to: "box", before: before).missing(in: now, routes: now.routes)
    }

    @Test func `a reboot is over only when the service runs and its route responds`() {
        let before = Self.status(running: 1)
        #expect(
            missing(before: before, now: Self.status(running: 0)) == ["site_web to run", "site.example to respond"]
        )
        #expect(
            missing(before: before, now: Self.status(running: 1, problem: "refused")) == ["site.example to respond"]
        )
        #expect(missing(before: before, now: before).isEmpty)
    }

    @Test func `what was broken before is not waited for, unless an interrupted upgrade had stopped it`() {
        #expect(missing(before: Self.status(running: 0), now: Self.status(running: 0)).isEmpty)
        #expect(missing(before: Self.status(running: 0, isUpgrading: true), now: Self.status(running: 0)).count == 2)
    }

    @Test func `an agent that cannot list the services yet does not end the wait`() {
        var now = Self.status(running: 1)
        (now.services, now.routes) = ([], [])
        #expect(missing(before: Self.status(running: 1), now: now) == ["the Swarm to list its services"])
    }

    @Test func `services that stay away are a failure`() async {
        let hosts = FakeHosts(
            ["box"],
            agent: { request in
                let status = Self.status(running: 0)
                let encoder = StatusCoding.encoder()
                let data = try? request.path == "/v1/estate" ? encoder.encode(status) : encoder.encode(status.routes)
                return String(decoding: data ?? Data(), as: UTF8.self)
            }
        )
        let failure = await #expect(throws: Failure.self) {
            try await ServiceRecoveryWaiter(to: "box", before: Self.status(running: 1))
                .wait(asking: hosts, timeout: .seconds(20), time: ExecutionTests.stopwatch()) { _ in }
        }
        #expect(failure?.what.hasSuffix("site_web to run, site.example to respond") == true)
    }

    @Test func `an interrupted upgrade is not called a reboot`() {
        let problems = Quorum(hosts: Self.status(running: 0, isUpgrading: true).hosts).problems
        #expect(problems == ["box is being upgraded; `trivet host upgrade box` continues if that was interrupted"])
    }
}
