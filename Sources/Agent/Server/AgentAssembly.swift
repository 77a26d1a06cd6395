import AsyncHTTPClient
import Engines
import FoundationEssentials
import HummingbirdTLS
import Logging
import Platform
import ServiceLifecycle
import Systems

/// Creates the agent's core, its other parts and its listeners, and wires them together.
struct AgentAssembly {
    let logger = Logger.agent
    let journal: Journal
    let services: [any Service]
    let api: AgentServer

    init(
        settings: AgentSettings,
        paths: AgentPaths,
        http: HTTPClient,
        older: LegacyCertificatePeers? = nil,
        tls: TLSChannelConfiguration?,
        readers: TLSChannelConfiguration? = nil,
        version: String,
        environment: [String: String] = ProcessInfo.processInfo.environment
    ) throws {
        let peers = Peers(settings: settings, http: http, older: older)
        let core = try AgentCore(settings: settings, paths: paths, peers: peers, host: LocalHost(name: settings.host))
        let context = core.context
        let parts = AgentParts(core)
        journal = context.journal
        api = Self.server(core, parts, version: version)
        let client = AgentClient(socket: paths.socket, http: http, deadline: .seconds(10))
        let watchdog = Watchdog(
            tableController: context.table,
            client: client,
            environment: environment,
            logger: logger
        )
        let router = { @Sendable [api] in api.router(isForPeers: false) }
        let socket = Listener(place: .socket(paths.socket), router: router, logger: logger)
        let listeners = Self.otherListeners(context, api, tls: tls, readers: readers)
        let upkeep: [any Service] = [FirewallWatch(journal: journal), AnchorController(context: context), MemoryTrim()]
        let ofParts: [any Service] = parts.all.flatMap(\.services)
        services = [core.watchers, upkeep, [socket], ofParts, listeners, [watchdog]].flatMap(\.self)
    }

    private static func server(_ core: AgentCore, _ parts: AgentParts, version: String) -> AgentServer {
        let context = core.context
        let status = StatusReader(
            settings: context.settings,
            docker: context.docker,
            swarm: core.swarm,
            tableController: context.table,
            ports: core.ports,
            peers: context.peers,
            storage: parts.storage,
            parts: parts.all,
            space: parts.space.spaceGuard,
            database: core.database.controller,
            writer: core.database.writer,
            updates: parts.packageUpdates.news,
            images: parts.imageUpdates.store,
            frontPages: parts.releases.frontPages,
            boot: BootRecord(path: context.paths.boot),
            version: version
        )
        let metrics = Metrics(tableController: context.table, peers: context.peers, parts: parts.all, version: version)
        {
            (try? await status.containers()) ?? []
        }
        return AgentServer(
            status: status,
            tableController: context.table,
            journal: context.journal,
            metrics: metrics,
            swarm: core.swarmHandlers,
            consoleGate: parts.console.gate,
            parts: parts.all
        )
    }

    /// The listeners for peers, for the console and for Prometheus.
    private static func otherListeners(
        _ context: AgentContext,
        _ api: AgentServer,
        tls: TLSChannelConfiguration?,
        readers: TLSChannelConfiguration?
    ) -> [any Service] {
        let settings = context.settings
        var listeners: [any Service] = []
        if let tls {
            let place = Listener.Place.network(address: settings.address, port: settings.port, tls: tls)
            listeners.append(Listener(place: place, router: { api.router(isForPeers: true) }, logger: context.logger))
        }
        if settings.console != nil || settings.wayIn?.isPublic == true {
            let place = Listener.Place.socket(ConsoleSystem.agentSocket, owner: ConsoleSystem.user)
            listeners.append(Listener(place: place, router: { api.routerForConsole() }, logger: context.logger))
        }
        if let readers {
            let place = Listener.Place.network(
                address: settings.address,
                port: MonitoringSystem.metricsPort,
                tls: readers
            )
            listeners.append(Listener(place: place, router: { api.metrics.router() }, logger: context.logger))
        }
        return listeners
    }
}
