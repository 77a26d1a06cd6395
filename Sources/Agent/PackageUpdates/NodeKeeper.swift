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

/// Drains nodes for hosts that upgrade themselves, and makes them active again. Only the Swarm's leader does it, one host at a
/// time: so two never go at once.
actor NodeKeeper {
    private let docker: any Docker.SwarmSource
    private let run: @Sendable (Command) async -> CommandResult?

    init(
        docker: any Docker.SwarmSource,
        run: @escaping @Sendable (Command) async -> CommandResult? = { await Logger.agent.run($0) }
    ) {
        self.docker = docker
        self.run = run
    }

    /// Nil where this host is not the leader's, and when Docker refuses it. Peers may ask for it: a host that a person drained stays
    /// drained, and a reboot that a command has begun is not touched.
    func perform(_ order: OwnUpgrade.Order) async -> OwnUpgrade.Node? {
        guard let own = try? await docker.info().swarm?.nodeID, let nodes = try? await docker.nodes(),
            nodes.contains(where: { $0.manager?.leader == true && $0.id == own }),
            let node = nodes.first(where: { $0.id == order.node })
        else { return nil }
        switch order.step {
        case .look: break
        case .begin(let label):
            let wanted = HostReboot.Note(label: label)
            guard wanted.isItsOwn, wanted.staysDrained || !node.isDrained, HostReboot.note(of: node)?.isItsOwn ?? true
            else { return nil }
            for other in nodes where other.id != order.node {
                guard other.isReady, !other.isDrained, HostReboot.note(of: other) == nil else { return nil }
            }
            guard await succeeds(HostReboot.begin(wanted, node: order.node)) else { return nil }
        case .finish(let resuming):
            guard let begun = HostReboot.note(of: node), begun.isItsOwn,
                await succeeds(HostReboot.finish(node: order.node, resuming: resuming && !begun.staysDrained))
            else { return nil }
        }
        return await look(order.node)
    }

    private func look(_ id: String) async -> OwnUpgrade.Node? {
        guard let swarm = try? await SwarmListing(of: docker), let node = swarm.nodes.first(where: { $0.id == id })
        else { return nil }
        return OwnUpgrade.Node(
            label: HostReboot.note(of: node)?.text,
            isReady: node.isReady,
            drain: HostDrain.read(node, in: swarm)
        )
    }

    private func succeeds(_ command: Command) async -> Bool { await run(command)?.succeeded ?? false }

    nonisolated func add(to router: Router<BasicRequestContext>) {
        router.serve(PackageUpdatesAPI.node) { call in
            guard let order = try? await call.body(),
                let node = await self.perform(order)
            else {
                let message = "the Swarm's leader is elsewhere, or it refuses"
                throw Answers.Refusal(.serviceUnavailable, message)
            }
            return node
        }
    }
}
