import AgentAPI
import Engines
import Estate
import FoundationEssentials
import Hosts
import Planning
import Platform
import ServiceLifecycle
import Systems

/// Runs ``Failover`` on this host, and reports what would slow the next failover down.
struct FailoverPart: AgentPart, Service {
    let system = SwarmSystem.name
    private let context: AgentContext
    private let fence: Fence
    private let elections: ElectionCaller

    init(_ context: AgentContext, fence: Fence) {
        self.context = context
        self.fence = fence
        let lead = SwarmLead(manager: "\(context.settings.address):2377") { try await Shell.run($0) }
        elections = ElectionCaller(lead: lead, logger: context.logger)
    }

    /// Fewer than three hosts have no majority without one of them.
    var services: [any Service] { context.peers.all.count > 1 ? [self] : [] }

    private var settings: AgentSettings { context.settings }

    func run() async throws {
        let runner = FailoverRunner(
            settings: settings,
            docker: context.docker,
            peers: context.peers,
            suspects: context.suspects,
            elections: elections,
            journal: context.journal,
            logger: context.logger,
            refresh: { await context.table.stir() }
        )
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                group.addTask { await prepareElections() }
                group.addTask { await runner.run(observing: view) }
            }
        }
    }

    func health() async -> SystemHealth? {
        var health = SystemHealth(
            notes: await elections.refusal.map {
                [
                    "Docker on \(settings.host) refuses the call for an election (\($0)): a lost leader costs 10 to 20 s more"
                ]
            } ?? []
        )
        for node in await marked() where node.state == .ready && !context.suspects.gone.value.contains(node.address) {
            health.problems.append(
                "\(node.name) is still marked as lost, and takes few services until its agent and its files work"
            )
            health.refusal = "\(node.name) is marked as lost"
            health.next =
                "trivet host shell \(settings.host) -- docker node update --label-rm \(Labels.lost) \(node.id)    if the mark stays"
        }
        return health == SystemHealth() ? nil : health
    }

    /// None but on the leader.
    private func marked() async -> [HostStatus.Node] {
        guard await context.leader.isLeader(), let reading = await context.table.lastReading() else {
            return []
        }
        return reading.nodes.filter { reading.marked.contains($0.id) }
    }

    private func view() async -> Failover.View {
        let reading = await context.table.lastReading()
        return Failover.View(
            gone: fence.neighbours.missed.gone ?? [],
            suspects: context.suspects.current,
            nodes: (reading?.nodes ?? []).map(Failover.Node.init),
            marked: Set(reading?.marked ?? []),
            withoutFiles: fence.hostsWithoutFiles
        )
    }

    /// The ID in Raft is looked up again after the node has rejoined or its Docker has restarted.
    private func prepareElections() async {
        while (try? await Beat.wait(elections.pause)) != nil {
            let own = await context.table.lastReading()?.nodes.first { $0.address == settings.address && $0.reachable }
            guard let own, await context.table.problem == nil else { continue }
            await elections.prepare(for: "\(own.id) \(FileStamp("/run/docker/swarm/control.sock")?.modified ?? 0)")
        }
    }
}
