import Engines
import Planning
import TestSupport
import Testing

@testable import Systems

@Suite struct `Changes of one service` {
    private static let web = ServiceChange.Service(name: "site_web", replicas: 2)
    private static let paused = ServiceChange.Service(name: "site_web", replicas: 0, paused: 2)

    @Test(
        arguments: [
            (.restart, web, "--force"), (.pause, web, "--label-add trivet.paused=2 --replicas 0"),
            (.pause, paused, nil), (.resume, paused, "--replicas 2 --label-rm trivet.paused"), (.resume, web, nil),
            (.scale(4), web, "--replicas 4"), (.scale(2), web, nil),
        ] as [(ServiceChange, ServiceChange.Service, String?)]
    )
    func `each change is a detached service update, or nothing if it is already in effect`(
        change: ServiceChange,
        service: ServiceChange.Service,
        update: String?
    ) throws {
        let command = try change.command(for: service)
        #expect(
            command?.arguments.joined(separator: " ")
                == update.map { "service update --quiet --detach \($0) site_web" }
        )
    }

    @Test func `only the growth itself starts a service that waits for its volumes on Ceph`() throws {
        let swap = PendingSwap.growth(of: ["site_data"], stacks: ["site"])
        var held = Self.paused
        held.hold = DataHold(swaps: [swap])
        #expect(throws: Failure.self) { try ServiceChange.resume.command(for: held) }
        #expect(try ServiceChange.release(swap).command(for: held)?.arguments.contains("--replicas") == true)
    }

    @Test(arguments: [ServiceChange.restart, .scale(3), .move(to: "merlin")])
    func `a paused service is resumed first`(change: ServiceChange) {
        #expect(throws: Failure.self) { try change.command(for: Self.paused) }
    }

    @Test(
        arguments: [
            ("kestrel", nil), ("merlin", "trivet host resume merlin"),
            ("osprey", "run `trivet status` to check that host"),
            ("heron", "trivet apply"),
        ] as [(String, String?)]
    )
    func `a move to a drained, down or unknown host is refused with a remedy`(host: String, next: String?) {
        let nodes = [
            SwarmNode(id: "1", name: "kestrel", manager: true, ready: true),
            SwarmNode(id: "2", name: "merlin", manager: true, ready: true, isDrained: true),
            SwarmNode(id: "3", name: "osprey", manager: true, ready: false),
        ]
        let service = ServiceChange.Service(name: "site_web", replicas: 1)
        do {
            let command = try ServiceChange.move(to: host).command(for: service, among: nodes)
            #expect(next == nil && command?.arguments.contains("1") == true)
        } catch {
            #expect(Failure.of(error).next == next)
        }
    }

    @Test func `a global service can be restarted but not paused`() {
        let agent = ServiceChange.Service(name: "watch_agent", replicas: nil)
        #expect(throws: Failure.self) { try ServiceChange.pause.command(for: agent) }
        #expect(throws: Never.self) { try ServiceChange.restart.command(for: agent) }
    }

    @Test func `the replica count and paused state are read from Docker`() {
        let paused = SwarmSample.service("site_web", replicas: 0).replacing(
            #""Labels":{"#,
            with: #""Labels":{"trivet.paused":"2","#
        )
        let swarm = SwarmSample(services: [
            SwarmSample.service("site_web", replicas: 2), paused, SwarmSample.service("a", replicas: nil),
        ])
        let services: [Docker.Service] = swarm.list("/services")
        #expect(services.map(ServiceChange.Service.init) == [Self.web, Self.paused, .init(name: "a", replicas: nil)])
    }
}
