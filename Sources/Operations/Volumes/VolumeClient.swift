import AgentAPI
import DataStores
import Estate
package import Systems
import Workspace

/// Queries the agents about the estate's volumes, and sends volume requests to the right agent.
package struct VolumeClient: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func all() async throws -> EstateVolumes {
        try await agents.get(VolumesAPI.estate)
    }

    /// Finds the volume with this name, and throws if there is none or more than one.
    package func find(_ name: String, host: String?) async throws -> VolumeStatus {
        try await all().find(name, host: host, report: say)
    }

    /// Sends a volume request to an agent and returns its response.
    ///
    /// - Parameter host: the host that stores the volume, or nil to use any host for a volume on shared storage.
    @discardableResult
    package func submit(_ route: AgentRoute<VolumeRequest, VolumeReply>, _ request: VolumeRequest, on host: String?)
        async throws
        -> VolumeReply
    {
        // The timeout is long, because a Docker mount in progress can delay the request.
        try await ask(route, request, on: host, within: 150)
    }

    package func snapshots(of name: String) async throws -> VolumeReply {
        try await ask(VolumesAPI.snapshots.query("volume", name), NoContent(), on: nil, within: 30)
    }

    package func past() async throws -> VolumePast { try await agents.get(VolumesAPI.past, within: 30) }

    private func ask<Body: Encodable & Sendable>(
        _ route: AgentRoute<Body, VolumeReply>,
        _ body: Body,
        on host: String?,
        within seconds: Double
    ) async throws -> VolumeReply {
        let hosts = try workspace.estate().hosts.filter { host == nil || $0.name == host }
        let reply = try await agents.send(route, body, to: hosts, within: seconds)
        if let failure = reply.failure { throw failure }
        return reply
    }
}
