import Estate
package import Hosts
package import Planning
import Workspace

/// Reaches the hosts through the operator's OpenSSH.
struct SSHConnections: Connections {
    let workspace: Workspace

    func withAll<Value: Sendable>(_ hosts: [Host], _ body: @Sendable (any OpenHosts) async throws -> Value) async throws
        -> Value
    {
        try await Sessions.with(hosts, connector: workspace.connector) { try await body($0) }
    }

    func withAny<Value: Sendable>(
        _ hosts: [Host],
        fallback: Bool,
        _ body: @escaping @Sendable (OpenHost) async throws -> Value
    ) async throws -> Value {
        try await Sessions.withAny(hosts, connector: workspace.connector, fallback: fallback) {
            try await body(OpenHost($0))
        }
    }

    func withFastest<Value: Sendable>(_ hosts: [Host], _ body: @escaping @Sendable (OpenHost) async throws -> Value)
        async throws -> Value
    {
        try await Sessions.ask(hosts, connector: workspace.connector) { try await body(OpenHost($0)) }
    }
}

extension OpenHost {
    fileprivate init(_ session: HostSession) { self.init(session.host.name, of: Sessions(open: [session])) }
}

extension Sessions: OpenHosts {
    package var reconnecting: any HostAccess { ReconnectingSessions(self) }

    /// Locks the hosts in a fixed order, so that one of two concurrent commands gets all the locks.
    package func lock(for holder: LockHolder) async throws { for session in open { try await session.lock(holder) } }
}
