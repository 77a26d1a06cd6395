import AgentAPI
import Engines
import FoundationEssentials
import Hosts
import Hummingbird
import Logging
import NIOCore
import Planning
import Platform
import Systems

/// Drains and reactivates Swarm nodes for automatic package upgrades. Only the Swarm leader does this, which ensures
/// that one host upgrades at a time.
actor NodeDrainController {
    private let docker: any Docker.SwarmSource

    init(docker: any Docker.SwarmSource) { self.docker = docker }

    /// Performs one upgrade step on a node. Peers may request this, so it never undoes a drain or a reboot that an
    /// operator started.
    ///
    /// - Returns: the node's new state, or nil if this host is not the leader or the step is refused.
    func perform(_ request: SelfUpgrade.NodeRequest) async -> SelfUpgrade.Node? {
        guard let own = try? await docker.info().swarm?.nodeID, let nodes = try? await docker.nodes(),
            nodes.contains(where: { $0.manager?.leader == true && $0.id == own }),
            let node = nodes.first(where: { $0.id == request.node })
        else { return nil }
        switch request.step {
        case .look: break
        case .begin(let label):
            let wanted = HostReboot.Note(label: label)
            let begun = HostReboot.note(of: node)
            // A host that lost power during its upgrade begins again, and is already drained for it.
            let isDrainedByOperator: Bool = begun?.staysDrained ?? node.isDrained
            guard wanted.isAgentDriven, wanted.staysDrained || !isDrainedByOperator, begun?.isAgentDriven ?? true else {
                return nil
            }
            for other in nodes where other.id != request.node {
                guard other.isReady, !other.isDrained, HostReboot.note(of: other) == nil else { return nil }
            }
            guard await succeeds(HostReboot.begin(wanted, node: request.node)) else { return nil }
        case .finish(let resuming):
            guard let begun = HostReboot.note(of: node), begun.isAgentDriven,
                await succeeds(HostReboot.finish(node: request.node, resuming: resuming && !begun.staysDrained))
            else { return nil }
        }
        return await look(request.node)
    }

    private func look(_ id: String) async -> SelfUpgrade.Node? {
        guard let swarm = try? await SwarmListing(of: docker), let node = swarm.nodes.first(where: { $0.id == id })
        else { return nil }
        return SelfUpgrade.Node(
            label: HostReboot.note(of: node)?.text,
            isReady: node.isReady,
            drain: HostDrain.read(node, in: swarm)
        )
    }

    private func succeeds(_ command: Command) async -> Bool { await Logger.agent.run(command)?.succeeded ?? false }

    nonisolated func add(to router: Router<BasicRequestContext>) {
        router.serve(PackageUpdatesAPI.node) { call in
            guard let request = try? await call.body(),
                let node = await self.perform(request)
            else {
                let message = "this host is not the Swarm leader, or it refused the upgrade step"
                throw AgentResponses.Refusal(.serviceUnavailable, message)
            }
            return node
        }
    }
}
