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
        let lead = SwarmLeadership(manager: "\(context.settings.address):2377") { try await Shell.run($0) }
        elections = ElectionCaller(lead: lead, logger: context.logger)
    }

    /// Failover runs only with three or more hosts. A smaller estate loses its quorum when a host fails.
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
            refresh: { await context.table.noteActivity() }
        )
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                group.addTask { await prepareElections() }
                group.addTask { await BackgroundFailoverRunner(context: context).run() }
                group.addTask { await runner.run(observing: view) }
            }
        }
    }

    func health() async -> SystemHealth? {
        var health = SystemHealth(
            notes: await elections.refusal.map {
                [
                    "Docker on \(settings.host) refuses to start a leader election (\($0)): a failover of the Swarm leader will take 10 to 20 s longer"
                ]
            } ?? []
        )
        for node in await marked() where node.state == .ready && !context.suspects.gone.value.contains(node.address) {
            health.problems.append(
                "\(node.name) is still marked as lost, so most services avoid it until its agent and its shared storage work"
            )
            health.refusal = "\(node.name) is marked as lost"
            health.next =
                "trivet host shell \(settings.host) -- docker node update --label-rm \(Labels.lost) \(node.id)    if the mark stays"
        }
        return health == SystemHealth() ? nil : health
    }

    /// Returns the nodes that a failover has labelled as lost. Only the Swarm leader reports them; other hosts return
    /// none.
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
            withoutFiles: fence.hostsWithoutMount
        )
    }

    /// Keeps this manager's Raft ID current. It is looked up again after the node rejoins or Docker restarts.
    private func prepareElections() async {
        while (try? await SharedTimer.wait(elections.pause)) != nil {
            let own = await context.table.lastReading()?.nodes.first { $0.address == settings.address && $0.reachable }
            guard let own, await context.table.problem == nil else { continue }
            await elections.prepare(for: "\(own.id) \(FileStamp("/run/docker/swarm/control.sock")?.modified ?? 0)")
        }
    }
}
