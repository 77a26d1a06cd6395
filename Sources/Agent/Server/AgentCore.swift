import Engines
import Logging
import Platform
import ServiceLifecycle
import Systems

/// The parts of the agent that detect a failed host, and fail over its services, volumes and database.
///
/// They reach the outside only through ``TaskClock``, ``Shell``, a ``Network`` and a ``LocalHost``. The simulation in
/// `Tests/SimulationTests` replaces those four, and runs three of these together.
struct AgentCore {
    let context: AgentContext
    let swarm: SwarmReader
    let ports: PortCache
    let fence: Fence
    let volumes: VolumesPart
    let database: DatabasePart
    let postgres: PostgresPart
    let fencing: FencePart
    let failover: FailoverPart
    let volumeGroups: VolumeGroupsPart

    init(settings: AgentSettings, paths: AgentPaths, peers: Peers, host: LocalHost) throws {
        let journal = try Journal(path: paths.journal, host: settings.host)
        let docker = Docker.Client(http: peers.http, socket: paths.docker, roster: settings.roster)
        let suspects = Suspects()
        swarm = SwarmReader(docker: docker, settings: settings)
        ports = PortCache(docker: docker, peers: peers)
        context = AgentContext(
            settings: settings,
            paths: paths,
            http: peers.http,
            docker: docker,
            peers: peers,
            journal: journal,
            suspects: suspects,
            table: RoutingTableController(
                reader: swarm,
                ports: ports,
                peers: peers,
                store: TableStore(path: paths.table),
                journal: journal,
                suspects: suspects,
                logger: .agent
            ),
            logger: .agent
        )
        fence = Fence(context, mount: host.cephMount, monitor: host.cephMonitor, host: host.volumes)
        volumes = VolumesPart(context, gate: fence.gate, host: host.volumes)
        database = DatabasePart(context, member: host.databaseMember)
        postgres = PostgresPart(context, member: host.postgresMember)
        fencing = FencePart(fence, volumes: volumes.controller, routing: database.writer.news)
        failover = FailoverPart(context, fence: fence)
        volumeGroups = VolumeGroupsPart(context, fence: fence, volumes: volumes)
    }

    var swarmHandlers: SwarmHandlers { SwarmHandlers(settings: context.settings, table: context.table, ports: ports) }

    /// The services that follow Docker and the peers. They belong to no ``AgentPart``.
    var watchers: [any Service] {
        let table = context.table
        let outbox = HintSender.Outbox()
        return [
            TableRefresher(tableController: table),
            EventWatcher(
                docker: context.docker,
                tableController: table,
                outbox: outbox,
                journal: context.journal,
                logger: context.logger
            ),
            HintSender(peers: context.peers, suspects: context.suspects, outbox: outbox),
            peerWatch,
            TaskWatchdog(
                docker: context.docker,
                peers: context.peers,
                tableController: table,
                suspects: context.suspects,
                journal: context.journal,
                address: context.settings.address,
                leader: context.leader
            ),
            leaderWatchdog,
        ]
    }

    private var peerWatch: PeerWatch {
        let booting = BootingPeers()
        return PeerWatch(
            peers: context.peers,
            suspects: context.suspects,
            tableController: context.table,
            gossipBlocker: GossipBlocker(),
            known: fence.known,
            routing: { news, host in await database.writer.hear(news, of: host) },
            lost: { peer in
                async let closed: Void = MonitorConnections(mount: fence.watch.mount).close(to: peer.address)
                await database.controller.lose(peer)
                await closed
            },
            knock: { peer in await booting.isGone(peer, among: context.peers, suspects: context.suspects) }
        )
    }

    private var leaderWatchdog: LeaderWatchdog {
        let table = context.table
        return LeaderWatchdog(
            journal: context.journal,
            host: context.settings.host,
            leader: context.leader,
            nodes: {
                // An outdated reading may list a node as down that has registered since.
                guard await table.problem == nil else { return [] }
                return await table.lastReading()?.nodes.filter { !context.suspects.current.contains($0.address) } ?? []
            },
            pause: { try await table.waitForNextCheck(.seconds(20)) }
        )
    }
}
