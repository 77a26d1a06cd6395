import AsyncHTTPClient
import EngineTypes
import Estate
import FoundationEssentials
import Hosts
import Hummingbird
import Logging
import Planning
import Platform
import RouterProtocol
import ServiceLifecycle
import Systems

/// The part of the agent that manages the host's database member and router.
struct DatabasePart: AgentPart {
    let system = DatabaseSystem.name
    let controller: DatabaseController
    let api: DatabaseHandlers
    let writer: WriterController
    private let link: RouterLink
    private let router: RouterClient
    private let keylessTables: KeylessTableMonitor
    private let config: @Sendable () -> DatabaseCluster?
    private let isWanted: @Sendable () -> Bool

    init(_ context: AgentContext, member: any MemberProbe) {
        let settings = context.settings
        let peers = context.peers
        let config = Self.config(at: context.paths.databaseConfig)
        let router = RouterClient(http: context.http, socket: context.paths.router)
        let writer = Self.makeWriter(context, router: router, config: config)
        controller = DatabaseController(
            host: settings.host,
            config: config,
            dependencies: DatabaseController.Dependencies(
                look: { try? await member.read() },
                pulse: { member.processID },
                others: { await Self.others(peers) },
                ask: { host, claim in await Self.ask(host, claim, peers) },
                writer: { await writer.writer },
                moveWriterAway: {
                    await Logger.agent.attempt("moving the database writer to another host") {
                        try await writer.leave()
                    }
                },
                room: { member.freeBytes },
                holdsUp: { writer.news.value.router?.members.first { $0.name == settings.host }?.holdsUp ?? false },
                statement: { await member.slowStatement() },
                isRecovering: { member.isRecovering },
                routersConfirm: { ConfirmationRecord(path: context.paths.databaseConfirmed).routersConfirm }
            ),
            founders: FounderRecord(path: context.paths.databaseFounders),
            journal: context.journal
        )
        keylessTables = KeylessTableMonitor {
            config()?.engine == .galera && writer.news.value.router?.writer == settings.host
        }
        self.config = config
        isWanted = { config() != nil }
        link = RouterLink(client: router, controller: writer, isWanted: isWanted)
        self.router = router
        self.writer = writer
        api = DatabaseHandlers(
            host: settings.host,
            controller: controller,
            writer: writer,
            router: router,
            peers: peers
        )
    }

    private static func makeWriter(
        _ context: AgentContext,
        router: RouterClient,
        config: @escaping @Sendable () -> DatabaseCluster?
    ) -> WriterController {
        WriterController(
            host: context.settings.host,
            dependencies: WriterController.Dependencies(
                order: { config()?.members.map(\.host) ?? [] },
                drained: { await drained(context.table, context.settings) },
                tell: { await router.tell($0) },
                probeMembers: { await router.probeMembers() },
                record: {
                    ConfirmationRecord(path: context.paths.databaseConfirmed)
                        .note($0, hosts: context.settings.peers.count + 1)
                }
            )
        )
    }

    var services: [any Service] { [controller, writer, link, keylessTables] }
    var peerPostPaths: Set<String> { [DatabaseAPI.claim.path] }

    func addRoutes(to router: Router<BasicRequestContext>) { api.add(to: router) }

    func health() async -> SystemHealth? {
        let isSingle = config()?.engine == .mariadb
        let note =
            isSingle ? await controller.state().flatMap(DatabaseStatus.note(onSingleServer:)) : keylessTables.warning
        let aside: [String] = SetAsideData().problems(on: api.host)
        let swaps: [UnfinishedSwap]? = keylessTables.isWriter() ? try? await SwapProbe().unfinished() : []
        let unknown = "a database's replacement may not have finished, and MariaDB on \(api.host) does not respond"
        let problems: [String] = aside + (swaps?.map(\.problem) ?? [unknown])
        guard note != nil || !problems.isEmpty else { return nil }
        let finishing: String? = swaps?.first.map { "\($0.command)    finishes the replacement, if it was interrupted" }
        return SystemHealth(
            problems: problems,
            notes: note.map { [$0] } ?? [],
            next: finishing ?? (aside.isEmpty ? nil : "trivet events")
        )
    }

    /// Adds the router's metrics, because Prometheus cannot scrape the router directly.
    func metrics(_ page: inout MetricsPage) async {
        let aside = SetAsideData().paths
        if !aside.isEmpty {
            page.family("trivet_database_set_aside", "gauge", "1 for each data directory that a member has set aside.")
            for path in aside { page.sample([("path", path)], 1) }
        }
        if isWanted(), let text = await router.metrics() { page.add(text) }
    }

    private static func config(at path: String) -> @Sendable () -> DatabaseCluster? {
        let cache = FileCache<DatabaseCluster?>()
        return { cache.value(of: path) { HostFile.json(DatabaseCluster.self, at: path) } }
    }

    /// Returns the drained hosts, or nil if this host is not the Swarm leader.
    private static func drained(_ table: RoutingTableController, _ settings: AgentSettings) async -> Set<String>? {
        guard let nodes = await table.lastReading()?.nodes,
            nodes.contains(where: { $0.leader && $0.address == settings.address })
        else { return nil }
        let addresses = Set(nodes.filter { $0.availability == .drain }.map(\.address))
        let hosts = settings.peers.map { ($0.name, $0.address) } + [(settings.host, settings.address)]
        return Set(hosts.filter { addresses.contains($0.1) }.map(\.0))
    }

    private static func others(_ peers: Peers) async -> [String: HostDatabase] {
        let answers = await peers.ask(DatabaseAPI.member)
        return answers.reduce(into: [:]) { hosts, answer in hosts[answer.peer.name] = answer.value }
    }

    private static func ask(_ host: String, _ claim: DatabaseVoteRequest, _ peers: Peers) async -> DatabaseVote? {
        guard let peer = peers.all.first(where: { $0.name == host }) else { return nil }
        return try? await peers.ask(peer, DatabaseAPI.claim, claim).get()
    }
}
