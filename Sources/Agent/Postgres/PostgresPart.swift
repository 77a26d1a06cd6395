import EngineTypes
import Hosts
import Hummingbird
import Planning
import Platform
import ServiceLifecycle
import Systems

/// The part of the agent that looks after PostgreSQL. Without its settings on the host, it does nothing.
struct PostgresPart: AgentPart, StatusContributor {
    let system = PostgresSystem.name
    let caretaker: PostgresCaretaker
    let elections: PostgresElectionRunner
    private let host: String

    init(_ context: AgentContext, member: any PostgresMemberProbe) {
        let (cache, path) = (FileCache<PostgresCluster?>(), context.paths.postgresConfig)
        let config: @Sendable () -> PostgresCluster? = {
            cache.value(of: path) { HostFile.text(path).flatMap(PostgresCluster.init) }
        }
        host = context.settings.host
        caretaker = PostgresCaretaker(context, config: config) {
            let nodes = await context.table.lastReading()?.nodes ?? []
            return Set(nodes.filter { $0.availability == .drain }.map(\.address))
        }
        elections = PostgresElectionRunner(
            host: host,
            config: config,
            member: member,
            suspects: context.suspects,
            journal: context.journal,
            logger: context.logger
        )
    }

    var services: [any Service] { [caretaker, elections] }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.accept(PostgresAPI.leave) { [caretaker] _ in try await caretaker.leave() }
    }

    /// Only reads the member's state for ``contribute(to:)``. Its problems are judged from the reports of all hosts.
    func health() async -> SystemHealth? {
        await caretaker.refresh()
        return nil
    }

    func contribute(to status: inout HostStatus) { status.postgres = caretaker.report.value }

    func metrics(_ page: inout MetricsPage) async {
        guard let report = caretaker.report.value else { return }
        func add(_ name: String, _ help: String, _ value: Int, type: String = "gauge") {
            page.family(name, type, help)
            page.sample([], value)
        }
        let hasStandby = report.members.count == 1 || report.server?.synchronousStandbys.isEmpty == false
        add(
            "trivet_postgres_writable",
            "1 on the primary while its commits succeed.",
            report.server?.isPrimary == true && hasStandby ? 1 : 0
        )
        guard report.members.contains(host) else { return }
        add("trivet_postgres_unknown", "1 if the member does not respond in time.", report.isSlow == true ? 1 : 0)
        add(
            "trivet_postgres_member_ready",
            "1 if the server and etcd work.",
            report.server?.isReady == true && report.hasQuorum ? 1 : 0
        )
        guard let figures = report.figures else { return }
        add("trivet_postgres_connections", "The server's sessions.", figures.connections)
        add("trivet_postgres_max_connections", "The most sessions that the server accepts.", figures.maxConnections)
        add("trivet_postgres_commits_total", "The server's committed transactions.", figures.commits, type: "counter")
        add(
            "trivet_postgres_oldest_transaction_age",
            "The age of the oldest unfrozen transaction ID.",
            figures.oldestTransaction
        )
        add("trivet_postgres_archive_fails", "1 if the server cannot archive its log.", figures.archiveFails ? 1 : 0)
        page.family("trivet_postgres_database_bytes", "gauge", "The size of each database.")
        for (name, bytes) in figures.sizes.sorted(by: { $0.key < $1.key }) { page.sample([("database", name)], bytes) }
    }
}
