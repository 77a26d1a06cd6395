package import Planning

/// Sessions that reconnect to a host whose connection has ended, for operations that continue after a lost response.
package struct ReconnectingSessions: HostAccessWrapper {
    private let sessions: Sessions
    package var hosts: any HostAccess { sessions }

    package init(_ sessions: Sessions) { self.sessions = sessions }

    package func run(_ command: Command, on host: String) async throws -> CommandResult {
        guard let ended = ended(host) else { return try await sessions.run(command, on: host) }
        return try await ended.withNewConnection { try await $0.run(command) }
    }

    package func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String {
        guard let ended = ended(host) else { return try await sessions.agent(request, on: host, within: seconds) }
        return try await ended.withNewConnection { try await $0.agent(request, within: seconds) }
    }

    private func ended(_ host: String) -> HostSession? {
        sessions.session(for: host).flatMap { $0.facts == nil ? $0 : nil }
    }
}

extension HostSession {
    /// Opens a new connection to the same host for a single request.
    fileprivate func withNewConnection<Value: Sendable>(
        _ body: @escaping @Sendable (HostSession) async throws -> Value
    ) async throws -> Value {
        try await Sessions.withAny([host], connector: connector, fallback: false, body: body)
    }
}
