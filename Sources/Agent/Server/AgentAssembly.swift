internal import AsyncHTTPClient
internal import Engines
internal import FoundationEssentials
internal import Logging
internal import HummingbirdTLS
internal import Platform
internal import ServiceLifecycle
internal import Systems

/// An agent: what all systems share, and the part of each.
struct AgentAssembly {
    let logger: Logger
    let journal: Journal
    let services: [any Service]
    let api: AgentServer

    init(
        settings: AgentSettings,
        paths: AgentPaths,
        http: HTTPClient,
        older: OlderPeers? = nil,
        tls: TLSChannelConfiguration?,
        readers: TLSChannelConfiguration? = nil,
        version: String,
        environment: [String: String] = ProcessInfo.processInfo.environment
    ) throws {
        logger = Logger(label: "trivet") { label in StreamLogHandler.standardError(label: label) }
        journal = try Journal(path: paths.journal, host: settings.host)
        let docker = Docker.Client(http: http, socket: paths.docker)
        let peers = Peers(settings: settings, http: http, older: older)
        let reader = SwarmReader(docker: docker, settings: settings)
        let suspects = Suspects()
        let ports = PortCache(docker: docker, peers: peers)
        let keeper = TableKeeper(
            reader: reader,
            ports: ports,
            peers: peers,
            store: TableStore(path: paths.table),
            journal: journal,
            suspects: suspects,
            logger: logger
        )
        let context = AgentContext(
            settings: settings,
            paths: paths,
            http: http,
            docker: docker,
            peers: peers,
            journal: journal,
            suspects: suspects,
            table: keeper,
            logger: logger
        )
        let fence = Fence(context)
        let storage = fence.reader
        let volumes = VolumesPart(context, gate: fence.gate)
        let space = SpacePart(context, storage: storage)
        let database = DatabasePart(context)
        let writer = database.writer
        let updates = PackageUpdatesPart(context, leaveDatabase: { _ = try? await writer.leave() })
        let monitoring = MonitoringPart(context, storage: storage)
        let images = ImageUpdatesPart(context, volumes: volumes.files)
        // A new system's part is one more line here.
        let parts: [any AgentPart] = [
            AgentStops(host: settings.host), EdgePart(context), volumes,
            FencePart(fence, volumes: volumes.keeper, routing: writer.news), space,
            database, FailoverPart(context, neighbours: fence.neighbours, known: fence.known),
            updates, TunnelPart(context), monitoring, JobsPart(context, heartbeats: monitoring.heartbeats),
            ConsolePart(context), images, BalancePart(context: context, store: images.store, volumes: volumes.files),
            BackupsPart(context, volumes: volumes.files, isWriter: { await writer.writer == settings.host }),
        ]
        let status = StatusReader(
            settings: settings,
            docker: docker,
            swarm: reader,
            keeper: keeper,
            ports: ports,
            peers: peers,
            storage: storage,
            parts: parts,
            space: space.keeper,
            database: database.keeper,
            writer: writer,
            updates: updates.news,
            images: images.store,
            version: version
        )
        let metrics = Metrics(keeper: keeper, peers: peers, parts: parts, version: version) {
            (try? await status.containers()) ?? []
        }
        let api = AgentServer(
            status: status,
            keeper: keeper,
            journal: journal,
            logs: LogSource(host: settings.host, docker: docker, peers: peers),
            metrics: metrics,
            parts: parts
        )
        let outbox = HintSender.Outbox()
        var services: [any Service] = [
            TableRefresher(keeper: keeper),
            FirewallWatch(journal: journal),
            EventWatcher(docker: docker, keeper: keeper, outbox: outbox, journal: journal, logger: logger),
            HintSender(peers: peers, outbox: outbox),
            PeerWatch(
                peers: peers,
                suspects: suspects,
                keeper: keeper,
                refusal: QuickRefusal(),
                known: fence.known,
                routing: { await writer.hear($0, of: $1) },
                lost: { peer in
                    async let closed: Void = MonitorConnections(mount: fence.watch.mount).close(to: peer.address)
                    await database.keeper.lose(peer)
                    await closed
                }
            ),
            TaskCare(
                docker: docker,
                peers: peers,
                keeper: keeper,
                suspects: suspects,
                journal: journal,
                address: settings.address
            ),
            AnchorKeeper(context: context),
            MemoryTrim(),
            LeaderCare(
                journal: journal,
                host: settings.host,
                isLeader: { await keeper.isLeader(settings.address) },
                nodes: { await keeper.lastReading()?.nodes.filter { !suspects.current.contains($0.address) } ?? [] },
                pause: { try await keeper.doze(.seconds(20)) }
            ),
            Listener(place: .socket(paths.socket), router: { api.router(isForPeers: false) }, logger: logger),
        ]
        services += parts.flatMap(\.services)
        if let tls {
            services.append(
                Listener(
                    place: .network(address: settings.address, port: settings.port, tls: tls),
                    router: { api.router(isForPeers: true) },
                    logger: logger
                )
            )
        }
        if settings.console != nil {
            let place = Listener.Place.socket(ConsoleSystem.agentSocket, owner: ConsoleSystem.user)
            services.append(Listener(place: place, router: { api.routerForConsole() }, logger: logger))
        }
        if let readers {
            let place = Listener.Place.network(
                address: settings.address,
                port: MonitoringSystem.metricsPort,
                tls: readers
            )
            services.append(Listener(place: place, router: { metrics.router() }, logger: logger))
        }
        services.append(
            Watchdog(
                keeper: keeper,
                client: AgentClient(socket: paths.socket, http: http, deadline: .seconds(10)),
                environment: environment,
                logger: logger
            )
        )
        self.services = services
        self.api = api
    }
}
