import AgentAPI
import AsyncHTTPClient
import Engines
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Hummingbird
import NIOCore
import Planning
import ServiceLifecycle
import Systems
import Timeouts

/// The part of the agent that serves the estate's alerts and runs the checks that no exporter covers: data freshness,
/// job heartbeats and disk health.
struct MonitoringPart: AgentPart {
    let system = MonitoringSystem.name
    let services: [any Service]
    let peerPostPaths: Set<String> = [MonitoringAPI.shareHeartbeats.path]
    private let alertmanagers: Alertmanagers
    private let watches: WatchReader
    private let queries: MetricQueryRunner
    private let table: RoutingTableController
    private let disks = ObservableValue<[DiskHealth.Disk]>([])
    private let files = ObservableValue<StorageStatus?>(nil)
    private let problems = ObservableValue<SystemHealth?>(nil)

    var heartbeats: HeartbeatStore { watches.heartbeats }

    init(_ context: AgentContext, storage: StorageReader) {
        let settings = context.settings
        alertmanagers = Alertmanagers(http: context.http, addresses: settings.alertmanagers ?? [])
        watches = WatchReader(context)
        queries = MetricQueryRunner(context)
        table = context.table
        guard settings.alertmanagers != nil else {
            services = []
            return
        }
        let table = context.table
        let address = settings.address

        var services: [any Service] = [
            FreshnessController(sources: FreshnessSources(), board: watches.freshness, leader: context.leader),
            watches.heartbeats,
            DiskHealth(board: disks),
            StorageMetricsProbe(board: files, leader: context.leader) {
                await storage.status(upTo: .seconds(290), within: .seconds(10))
            },
            AlertController(
                alertmanagers: alertmanagers,
                docker: context.docker,
                journal: context.journal,
                problems: problems,
                leader: context.leader
            ),
        ]
        if settings.prometheuses?.contains(address) == true {
            services.append(TaskTargets(path: MonitoringSystem.tasks, table: table))
        }
        self.services = services
    }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(MonitoringAPI.alerts) { _ in
            async let known = watches.all()
            let (alerts, silences) = try await alertmanagers.first {
                (try await $0.alerts(), try await $0.silences())
            }
            return AlertsReport(alerts, silences, routes: await table.current()?.routes ?? [], watches: await known)
        }
        queries.addQueryRoute(to: router)
        queries.addGraphsRoute(to: router)
        router.serve(MonitoringAPI.day) { _ in
            guard let day = await watches.day(now: TaskClock.date) else {
                throw AgentResponses.Refusal(.serviceUnavailable, "no Prometheus server responds")
            }
            return day
        }
        router.serve(MonitoringAPI.watches) { _ in watches.local() }
        router.accept(MonitoringAPI.shareHeartbeats) { call in
            await watches.heartbeats.hear(Array(try await call.body().utf8))
        }
        router.accept(MonitoringAPI.silence) { call in
            guard let request = try? await call.body() else {
                throw AgentResponses.Refusal(.badRequest, "`label`, `what`, `seconds`, `why` and `who` are required")
            }
            try await alertmanagers.any { try await $0.put(Self.silence(request, now: TaskClock.date)) }
        }
        router.accept(MonitoringAPI.endSilence) { call in
            let id = try call.parameter("id")
            try await alertmanagers.any { try await $0.end(silence: id) }
        }
        router.accept(MonitoringAPI.test) { _ in
            let now = TaskClock.date
            let test = Alertmanager.Alert(
                labels: [
                    "alertname": "Test", "severity": "critical", "instance": "\(Int(now.timeIntervalSince1970))",
                ],
                annotations: ["summary": "this is a test: notifications work", "next": "trivet alerts"],
                startsAt: now,
                endsAt: now.addingTimeInterval(60)
            )
            try await alertmanagers.tell([test])
        }
    }

    func addConsoleRoutes(to router: Router<BasicRequestContext>) {
        queries.addGraphsRoute(to: router)
        router.get(RouterPath("\(MonitoringAPI.prometheus.path)/**")) { request, _ in
            let path = request.uri.path.dropFirst(MonitoringAPI.prometheus.path.utf8.count)
            guard let login = HostFile.text(MonitoringSystem.login), request.headers[.authorization] == login else {
                return AgentResponses.text("authentication is required\n", status: .unauthorized)
            }
            guard path.hasBytePrefix("/api/v1/") else {
                return AgentResponses.text("there is no such API endpoint\n", status: .notFound)
            }
            let query = request.uri.query.map { "?\($0)" } ?? ""
            let question = path.dropFirst("/api/v1".utf8.count) + query
            guard let answer = await watches.pass(String(question)) else {
                return AgentResponses.text("no Prometheus server responds\n", status: .badGateway)
            }
            return Response(
                status: .init(code: answer.status),
                headers: [.contentType: "application/json"],
                body: .init(byteBuffer: ByteBuffer(bytes: answer.body))
            )
        }
        for route in [MonitoringAPI.heartbeat, MonitoringAPI.heartbeatWithResult] {
            router.serve(route) { call in
                guard let report = JobRecord.Report(try? call.parameter("word")) else {
                    throw AgentResponses.Refusal(
                        .badRequest,
                        "the optional suffix of a heartbeat URL must be `start`, `fail` or an exit code\n",
                        isPlainText: true
                    )
                }
                guard await heartbeats.take(report, secret: try call.parameter("secret")) else {
                    throw AgentResponses.Refusal(.notFound, "no job has this heartbeat URL\n", isPlainText: true)
                }
                return "ok\n"
            }
        }
    }

    static func silence(_ request: SilenceRequest, now: Date) -> Alertmanager.Silence {
        Alertmanager.Silence(
            matchers: [.init(name: request.label.rawValue, value: request.what)],
            startsAt: now,
            endsAt: now.addingTimeInterval(Double(request.seconds)),
            createdBy: request.who,
            comment: request.why
        )
    }

    func health() async -> SystemHealth? { problems.value }

    func metrics(_ page: inout MetricsPage) async {
        page.family(
            "trivet_certificate_end_timestamp_seconds",
            "gauge",
            "Earliest certificate expiry time, by the command that renews the certificate."
        )
        for (next, end) in AgentTLS.ends().sorted(by: { $0.key < $1.key }) { page.sample([("renewed_by", next)], end) }
        if let files = files.value, files.isCeph {
            page.family("trivet_ceph_health", "gauge", "Ceph health: 0 healthy, 1 warning, 2 data unavailable.")
            page.sample([], files.severity)
            page.family("trivet_ceph_used_bytes", "gauge", "Used bytes on all Ceph disks.")
            if let space = files.space { page.sample([], space.used) }
            page.family("trivet_ceph_size_bytes", "gauge", "Total size of all Ceph disks in bytes.")
            if let space = files.space { page.sample([], space.total) }
        }
        page.family("trivet_clock_foreign", "gauge", "1 if the underlying machine controls this host's clock.")
        page.sample([], HostClock.isForeign() ? 1 : 0)
        page.family("trivet_disk_health_problem", "gauge", "1 while a disk reports a SMART failure or heavy wear.")
        for disk in disks.value {
            page.sample([("disk", disk.name), ("problem", disk.problem ?? "")], disk.problem == nil ? 0 : 1)
        }
        await watches.metrics(&page)
    }
}
