import AgentAPI
import DataStores
import Estate
package import Systems
import Workspace

/// Volumes of the estate as its agents see them, and orders to the agent that can carry them out.
package struct VolumeClient: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func all() async throws -> EstateVolumes {
        try await agents.get(VolumesAPI.estate)
    }

    /// The one volume that is meant.
    package func find(_ name: String, host: String?) async throws -> VolumeStatus {
        try await all().find(name, host: host, report: say)
    }

    /// - Parameter host: the one the volume lies on; any host when it lies on all.
    @discardableResult
    package func order(_ route: AgentRoute<VolumeOrder, VolumeReply>, _ order: VolumeOrder, on host: String?)
        async throws
        -> VolumeReply
    {
        // A mount by Docker that is under way can delay it for this long.
        try await ask(route, order, on: host, within: 150)
    }

    package func snapshots(of name: String) async throws -> VolumeReply {
        try await ask(VolumesAPI.snapshots.query("volume", name), NoContent(), on: nil, within: 30)
    }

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
