import AsyncHTTPClient
import EngineTypes
import FoundationEssentials
import NIOCore
import NIOPosix
import Testing

@testable import Agent
@testable import Systems

struct RoutePortsTests {
    /// Returns the closed routes of a service whose only running task is `new`.
    ///
    /// - Parameter ports: the tasks in the routing table, with their ports on this machine.
    private func closed(_ ports: [String: Int], check: String = "null", state: String = "running") async throws
        -> [String]
    {
        let service = """
            {"ID": "web", "Spec": {"Name": "git_web", "Labels": {"trivet.routes": "git.example:3000"},
             "TaskTemplate": {"ContainerSpec": {"Image": "git:2", "Healthcheck": \(check)}}}}
            """
        let task = #"{"ID": "new", "ServiceID": "web", "DesiredState": "running", "Status": {"State": "\#(state)"}}"#
        let upstreams = ports.map { RoutingTable.Upstream(address: "127.0.0.1", port: $1, task: $0, node: "kestrel") }
        let table = RoutingTable(routes: [
            .init(host: "git.example", stack: "git", service: "git_web", upstreams: upstreams)
        ])
        return await RoutePorts(table, over: HTTPClient.shared, check: UpstreamCheck(bridgeAddress: { nil }))
            .closed(
                of: [try JSONDecoder().decode(Docker.Service.self, from: Data(service.utf8))],
                tasks: [try JSONDecoder().decode(Docker.Task.self, from: Data(task.utf8))]
            )
    }

    @Test func `a route is closed until the running task itself listens`() async throws {
        let server = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .bind(host: "127.0.0.1", port: 0).get()
        let port = try #require(server.localAddress?.port)
        #expect(try await closed(["new": port]) == [])
        #expect(try await closed(["old": port]) == ["git.example"])
        try await server.close()
        #expect(try await closed(["new": port]) == ["git.example"])
    }

    @Test func `a route without a listening task is closed, whatever its health check says`() async throws {
        #expect(try await closed([:], check: #"{"Test": ["CMD", "true"]}"#) == ["git.example"])
        #expect(try await closed([:], state: "shutdown") == ["git.example"])
    }
}
