package import Estate
package import Hosts
package import Planning
import Systems

/// Opens connections to hosts for the duration of a closure. They are SSH sessions, or simulated in tests.
package protocol Connections: Sendable {
    /// Connects to all hosts in parallel. Those that cannot be reached are listed as failures.
    func withAll<Value: Sendable>(_ hosts: [Host], _ body: @Sendable (any OpenHosts) async throws -> Value) async throws
        -> Value

    /// Runs `body` with the first reachable host, whose facts are not read.
    ///
    /// - Parameter fallback: whether to try the next host if `body` fails.
    func withAny<Value: Sendable>(
        _ hosts: [Host],
        fallback: Bool,
        _ body: @escaping @Sendable (OpenHost) async throws -> Value
    ) async throws -> Value

    /// Runs a read-only `body` on one host. If that is slow, it tries further hosts in parallel.
    func withFastest<Value: Sendable>(_ hosts: [Host], _ body: @escaping @Sendable (OpenHost) async throws -> Value)
        async throws -> Value
}

/// Hosts to which connections are open.
package protocol OpenHosts: HostAccess {
    /// Access to the same hosts that reconnects for each request once a host's connection has closed.
    var reconnecting: any HostAccess { get }
    /// Takes the estate's lock on every reachable host, until the connections close.
    func lock(for holder: LockHolder) async throws
    /// Streams an agent's response, in chunks of whole lines.
    func stream(_ request: AgentRequest, on host: String, chunk: @escaping @Sendable (String) async -> Void)
        async throws
}

/// One host to which a connection is open.
package struct OpenHost: Sendable {
    let name: String
    let hosts: any OpenHosts

    package init(_ name: String, of hosts: any OpenHosts) {
        self.name = name
        self.hosts = hosts
    }

    func run(_ command: Command) async throws -> CommandResult { try await hosts.run(command, on: name) }

    func get<Value: Decodable>(_ route: AgentRoute<NoContent, Value>, within seconds: Double = 6) async throws -> Value
    {
        try await hosts.ask(route, of: [name], within: seconds)
    }

    /// The agent's response as text, for a reader that decodes it itself.
    package func text(at target: String) async throws -> String {
        try await hosts.agent(AgentRequest("GET", target), on: name, within: 6)
    }
}
