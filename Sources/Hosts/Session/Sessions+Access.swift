package import EngineTypes
import Estate
package import Planning

extension Sessions: HostAccess {
    package var reachable: [String] { open.map(\.host.name) }

    /// The agents' settings add the hosts that the command has not selected, and those that have just left the estate.
    package var roster: Docker.Roster {
        var addresses = Dictionary((open.map(\.host) + absent).map { ($0.name, $0.address) }) { first, _ in first }
        // A single server's Swarm keeps its address until the estate grows.
        for session in open where session.facts?.identity?.peers.isEmpty == true {
            if let address = session.facts?.swarmAddress, !address.isEmpty { addresses[session.host.name] = address }
        }
        for peer in open.flatMap({ $0.facts?.identity?.peers ?? [] })
        where addresses[peer.name] == nil && !addresses.values.contains(peer.address) {
            addresses[peer.name] = peer.address
        }
        return Docker.Roster(addresses: addresses)
    }

    package func facts(of host: String) -> Facts? { session(for: host)?.facts }

    package func run(_ command: Command, on host: String) async throws -> CommandResult {
        try await opened(host).run(command)
    }

    package func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String {
        try await opened(host).agent(request, within: seconds)
    }

    package func stream(_ request: AgentRequest, on host: String, chunk: @escaping @Sendable (String) async -> Void)
        async throws
    {
        try await opened(host).stream(request, chunk: chunk)
    }

    package func observe(_ resources: [Resource], on host: String) async throws -> [Observation] {
        try await opened(host).observe(resources)
    }

    package func apply(
        _ resource: Resource,
        _ change: Change,
        system: SystemName,
        on host: String,
        report: @escaping Reporter
    ) async throws {
        try await opened(host).apply(resource, change, system: system, report: report)
    }

    private func opened(_ host: String) throws -> HostSession {
        if let session = session(for: host) { return session }
        throw failures.first { $0.host == host }
            ?? Failure(.unreachable, "there is no connection to this host", host: host)
    }
}
