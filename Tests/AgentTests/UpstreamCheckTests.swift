import FoundationEssentials
import NIOCore
import NIOPosix
import TestSupport
import Testing

@testable import Agent
@testable import Systems

@Suite(.testClock) struct UpstreamCheckTests {
    private let check = UpstreamCheck(deadline: TimeAmount(PatientTime.limit), bridgeAddress: { nil })

    @Test func `a route reports a task only if it refuses connections`() async throws {
        let group = MultiThreadedEventLoopGroup.singleton
        let listening = try await ServerBootstrap(group: group).bind(host: "127.0.0.1", port: 0).get()
        let closed = try await ServerBootstrap(group: group).bind(host: "127.0.0.1", port: 0).get()
        let open = try #require(listening.localAddress?.port)
        let shut = try #require(closed.localAddress?.port)
        try await closed.close()
        let table = RoutingTable(routes: [
            Self.route("good.example", port: open), Self.route("bad.example", port: shut),
            .init(host: "none.example", stack: "site", service: "site_none", upstreams: []),
        ])

        let statuses = await check.statuses(of: table)

        #expect(statuses.map(\.upstreams) == [1, 1, 0])
        #expect(statuses[0].problem == nil)
        #expect(
            statuses[1].problem
                == "site_web on kestrel refuses connections: it may still be starting, which a health check would wait for. If not, it must listen on its route's port, on all addresses"
        )
        #expect(statuses[2].problem == "site_none has no healthy task")
        try await listening.close()
    }

    @Test func `a program that has just been started may take its time until it listens`() async throws {
        let closed = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .bind(host: "127.0.0.1", port: 0).get()
        let port = try #require(closed.localAddress?.port)
        try await closed.close()
        var route = Self.route("new.example", port: port)
        route.upstreams[0].since = 1000
        let table = RoutingTable(routes: [route])
        func problem(at time: Int) async -> String? {
            TestClock.current.setDate(unixTime: time)
            return await check.statuses(of: table)[0].problem
        }
        #expect(await problem(at: 1005) == nil)
        #expect(await problem(at: 1015) != nil)
    }

    private static func route(_ host: String, port: Int) -> RoutingTable.Route {
        .init(
            host: host,
            stack: "site",
            service: "site_web",
            upstreams: [.init(address: "127.0.0.1", port: port, task: "task-\(port)", node: "kestrel")]
        )
    }
}
