internal import AsyncHTTPClient
internal import Engines
internal import Escaping
internal import Estate
internal import FoundationEssentials
internal import Hosts
internal import Hummingbird
internal import NIOCore
internal import Planning
internal import ServiceLifecycle
internal import Systems

/// Alerts of the estate as this host can tell of them, and what no exporter looks at: whether things are fresh, jobs report
/// and disks will last.
struct MonitoringPart: AgentPart {
    let system = MonitoringSystem.name
    let services: [any Service]
    let peerOrders: Set<String> = ["/v1/heartbeats"]
    private let alertmanagers: Alertmanagers
    private let watches: WatchReader
    private let table: TableKeeper
    private let disks = NewsBoard<[DiskHealth.Disk]>([])
    private let files = NewsBoard<StorageStatus?>(nil)
    private let problems = NewsBoard<[String]>([])

    var heartbeats: HeartbeatStore { watches.heartbeats }

    init(_ context: AgentContext, storage: StorageReader) {
        let settings = context.settings
        alertmanagers = Alertmanagers(http: context.http, addresses: settings.alertmanagers ?? [])
        watches = WatchReader(context)
        table = context.table
        guard settings.alertmanagers != nil else {
            services = []
            return
        }
        let (table, address) = (context.table, settings.address)
        let isLeader: @Sendable () async -> Bool = {
            await table.isLeader(address)
        }
        var services: [any Service] = [
            FreshnessKeeper(sources: FreshnessSources(), board: watches.freshness, isLeader: isLeader),
            watches.heartbeats,
            DiskHealth(board: disks),
            StorageLook(board: files, isLeader: isLeader) {
                await storage.status(upTo: .seconds(290), within: .seconds(10))
            },
            AlertKeeper(
                alertmanagers: alertmanagers,
                docker: context.docker,
                journal: context.journal,
                problems: problems,
                isLeader: isLeader
            ),
        ]
        if settings.prometheuses?.contains(address) == true {
            services.append(TaskTargets(path: MonitoringSystem.tasks, table: table))
        }
        self.services = services
    }

    func addRoutes(to router: Router<BasicRequestContext>) {
        let (alertmanagers, watches, table) = (alertmanagers, watches, table)
        router.get("v1/estate/alerts") { _, _ in
            try await Answers.guarded {
                async let known = watches.all()
                let (alerts, silences) = try await alertmanagers.first {
                    (try await $0.alerts(), try await $0.silences())
                }
                return try Answers.json(
                    AlertsReport(alerts, silences, routes: await table.current()?.routes ?? [], watches: await known)
                )
            }
        }
        router.get("v1/estate/day") { _, _ in
            guard let day = await watches.day(now: Date()) else {
                return try Answers.json(Answers.Message(message: "no Prometheus answers"), status: .serviceUnavailable)
            }
            return try Answers.json(day)
        }
        router.get("v1/watches") { _, _ in try Answers.json(watches.local()) }
        router.post("v1/heartbeats") { request, _ in
            await watches.heartbeats.hear(Array(try await request.body.collect(upTo: 1 << 20).readableBytesView))
            return Response(status: .noContent)
        }
        router.post("v1/alerts/silences") { request, _ in
            let body = try await request.body.collect(upTo: 1 << 16)
            guard let order = try? JSONDecoder().decode(SilenceOrder.self, from: Data(body.readableBytesView)) else {
                return try Answers.json(
                    Answers.Message(message: "label, what, seconds, why and who are needed"),
                    status: .badRequest
                )
            }
            return try await Answers.guarded {
                try await alertmanagers.any { try await $0.put(Self.silence(order, now: Date())) }
                return Response(status: .noContent)
            }
        }
        router.post("v1/alerts/silences/:id/end") { _, context in
            let id = try context.parameters.require("id")
            return try await Answers.guarded {
                try await alertmanagers.any { try await $0.end(silence: id) }
                return Response(status: .noContent)
            }
        }
        router.post("v1/alerts/test") { _, _ in
            try await Answers.guarded {
                let now = Date()
                let test = Alertmanager.Alert(
                    labels: [
                        "alertname": "Test", "severity": "critical", "instance": "\(Int(now.timeIntervalSince1970))",
                    ],
                    annotations: ["summary": "this is a test: messages get through", "next": "trivet alerts"],
                    startsAt: now,
                    endsAt: now.addingTimeInterval(60)
                )
                try await alertmanagers.tell([test])
                return Response(status: .noContent)
            }
        }
    }

    func addConsoleRoutes(to router: Router<BasicRequestContext>) {
        let (heartbeats, watches) = (watches.heartbeats, watches)
        router.get("v1/prometheus/**") { request, _ in
            let path = request.uri.path.dropFirst("/v1/prometheus".utf8.count)
            guard let login = HostFile.text(MonitoringSystem.login), request.headers[.authorization] == login else {
                return Answers.text("who asks must log in\n", status: .unauthorized)
            }
            guard path.hasBytePrefix("/api/v1/") else {
                return Answers.text("there is no such question\n", status: .notFound)
            }
            let query = request.uri.query.map { "?\($0)" } ?? ""
            let question = path.dropFirst("/api/v1".utf8.count) + query
            guard let answer = await watches.pass(String(question)) else {
                return Answers.text("no Prometheus answers\n", status: .badGateway)
            }
            return Response(
                status: .init(code: answer.status),
                headers: [.contentType: "application/json"],
                body: .init(byteBuffer: ByteBuffer(bytes: answer.body))
            )
        }
        for path in ["v1/heartbeats/:secret", "v1/heartbeats/:secret/:word"] {
            router.post(RouterPath(path)) { _, context in
                guard let report = JobRecord.Report(context.parameters.get("word")) else {
                    return Answers.text("say nothing more, `start`, `fail` or an exit code\n", status: .badRequest)
                }
                guard await heartbeats.take(report, secret: try context.parameters.require("secret")) else {
                    return Answers.text("no job has this address\n", status: .notFound)
                }
                return Answers.text("ok\n")
            }
        }
    }

    static func silence(_ order: SilenceOrder, now: Date) -> Alertmanager.Silence {
        Alertmanager.Silence(
            matchers: [.init(name: order.label.rawValue, value: order.what)],
            startsAt: now,
            endsAt: now.addingTimeInterval(Double(order.seconds)),
            createdBy: order.who,
            comment: order.why
        )
    }

    func health() async -> SystemHealth? { problems.value.isEmpty ? nil : SystemHealth(problems: problems.value) }

    func metrics(_ page: inout MetricsPage) async {
        page.family(
            "trivet_certificate_end_timestamp_seconds",
            "gauge",
            "When the first certificate ends, by what renews it."
        )
        for (next, end) in AgentTLS.ends().sorted(by: { $0.key < $1.key }) { page.sample([("renewed_by", next)], end) }
        if let files = files.value, files.isCeph {
            page.family("trivet_ceph_health", "gauge", "0 all is well, 1 something is amiss, 2 files cannot be used.")
            page.sample([], files.severity)
            page.family("trivet_ceph_used_bytes", "gauge", "Used bytes of all disks.")
            if let space = files.space { page.sample([], space.used) }
            page.family("trivet_ceph_size_bytes", "gauge", "Bytes of all disks.")
            if let space = files.space { page.sample([], space.total) }
        }
        page.family("trivet_clock_foreign", "gauge", "1 where the machine below keeps the time, not this host.")
        page.sample([], HostClock.isForeign() ? 1 : 0)
        page.family("trivet_disk_health_problem", "gauge", "1 while a disk says that it will not last.")
        for disk in disks.value {
            page.sample([("disk", disk.name), ("problem", disk.problem ?? "")], disk.problem == nil ? 0 : 1)
        }
        await watches.metrics(&page)
    }
}
