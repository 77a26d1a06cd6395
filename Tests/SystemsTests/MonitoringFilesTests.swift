import Estate
import Foundation
import Planning
import Testing

@testable import Systems

/// Prometheus' own tools judge what is written for them. `scripts/test` fetches them; without them these tests are left out.
@Suite(.enabled(if: Tool.isThere, "scripts/test fetches promtool and amtool"))
struct MonitoringFilesTests {
    private static let estate: Estate = {
        let path = "\(BlueprintTests.folder)/monitoring.yaml"
        let text = (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
        var estate = EstateReader.read(text, file: "monitoring.yaml").value ?? Fixtures.estate(hosts: 3)
        estate.postgres = PostgresSpec(members: 3)
        return estate
    }()

    /// The files of a host, with their places changed to a directory of the test.
    private func withFiles(_ estate: Estate, _ body: (String) async throws -> Void) async throws {
        let directory = FileManager.default.temporaryDirectory.appending(path: "trivet-watch-\(UUID().uuidString)").path
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        var design = Fixtures.design(estate)
        for secret in estate.monitoring?.notify?.secrets ?? [] {
            design.passwords[secret.name] = Secret("https://x.example/1:a\"b")
        }
        for resource in MonitoringSystem.resources(for: estate.hosts[0], in: design) {
            var (path, text) = ("", "")
            switch resource {
            case .file(let file): (path, text) = (file.path, file.content.reveal())
            case .certificate(let certificate): (path, text) = (certificate.path, "")
            default: continue
            }
            guard path.hasPrefix(MonitoringSystem.directory) else { continue }
            let name = path.split(separator: "/").last.map(String.init) ?? ""
            let moved = text.replacing(MonitoringSystem.directory, with: directory)
            try Data(moved.utf8).write(to: URL(filePath: "\(directory)/\(name)"))
        }
        try Data().write(to: URL(filePath: "\(directory)/tls.key"))
        try await body(directory)
    }

    @Test func `Prometheus, its prober and Alertmanager take their files`() async throws {
        try await withFiles(Self.estate) { directory in
            try await Tool.run("promtool", "check", "config", "--syntax-only", "\(directory)/prometheus.yml")
            try await Tool.run("promtool", "check", "rules", "\(directory)/rules.yml")
            try await Tool.run("amtool", "check-config", "\(directory)/alertmanager.yml")
            try await Tool.run(
                "prometheus-blackbox-exporter",
                "--config.check",
                "--config.file=\(directory)/blackbox.yml"
            )
        }
    }

    /// What makes an alert fire, and what does not: series with their value, which lasts for a day.
    struct Case: CustomTestStringConvertible, Sendable {
        var alert: DefaultAlert
        var firing: [String]
        var well: [String]
        var testDescription: String { alert.rawValue }
    }

    private static let gib = 1 << 30
    static let cases: [Case] = [
        Case(alert: .hostDown, firing: [up("node", 0), up("trivet", 0)], well: [up("node", 0), up("trivet", 1)]),
        Case(alert: .exporterDown, firing: [up("node", 0), up("trivet", 1)], well: [up("node", 1)]),
        Case(alert: .diskFull, firing: disk(used: 95), well: disk(used: 91)),
        Case(alert: .inodesFull, firing: disk(used: 95, "inodes"), well: disk(used: 91, "inodes")),
        Case(
            alert: .diskFills,
            firing: ["trivet_disk_full_timestamp_seconds{path=\"/\"} 100000"],
            well: ["trivet_disk_full_timestamp_seconds{path=\"/\"} 900000"]
        ),
        Case(
            alert: .readOnly,
            firing: ["node_filesystem_readonly{mountpoint=\"/\"} 1"],
            well: ["node_filesystem_readonly{mountpoint=\"/\"} 0"]
        ),
        Case(alert: .mountStuck, firing: [mount(1)], well: [mount(0)]),
        Case(alert: .fsyncGuardDown, firing: ["trivet_fsync_guard_active 0"], well: ["trivet_fsync_guard_active 1"]),
        Case(alert: .diskBroken, firing: [smart(1)], well: [smart(0)]),
        Case(alert: .raidDegraded, firing: raid(1), well: raid(2)),
        Case(alert: .memoryShort, firing: memory(5), well: memory(10)),
        Case(alert: .outOfMemory, firing: ["node_vmstat_oom_kill 0+1"], well: ["node_vmstat_oom_kill 4"]),
        Case(alert: .clockWrong, firing: ["node_timex_offset_seconds -0.05"], well: ["node_timex_offset_seconds 0.01"]),
        // Under chrony the kernel's offset is always 0. These are its values when the clock has no source, or is minutes off.
        Case(
            alert: .clockWrong,
            firing: ["node_timex_sync_status 0", "node_timex_maxerror_seconds 16", "trivet_clock_foreign 0"],
            well: ["node_timex_sync_status 0", "node_timex_maxerror_seconds 16", "trivet_clock_foreign 1"]
        ),
        Case(alert: .unitFailed, firing: [unit(1)], well: [unit(0)]),
        Case(alert: .swarmNoLeader, firing: ["trivet_agent_table_fresh 0"], well: ["trivet_agent_table_fresh 1"]),
        Case(alert: .routeDown, firing: [route(0)], well: [route(1)]),
        Case(alert: .routeErrors, firing: requests(good: 90, failed: 10), well: requests(good: 96, failed: 4)),
        Case(alert: .routeErrors, firing: requests(good: 0, failed: 3), well: requests(good: 0, failed: 1)),
        Case(alert: .serviceDown, firing: service(0, of: 2), well: service(0, of: 0)),
        Case(alert: .serviceShort, firing: service(1, of: 2), well: service(2, of: 2)),
        Case(alert: .serviceCrashes, firing: [tasks("crashes", "0+1")], well: [tasks("crashes", "3")]),
        // Without its image a task never runs.
        Case(
            alert: .serviceCrashes,
            firing: [tasks("crashes", "0+1")],
            well: [tasks("crashes", "0"), tasks("failures", "0+1")]
        ),
        Case(alert: .updateFailed, firing: [update("paused")], well: [update("completed")]),
        // Somebody may have put the old image back into the estate file: Swarm goes on calling the update failed.
        Case(alert: .updateFailed, firing: rolledBack(at: 4_000), well: rolledBack(at: 3_000)),
        Case(alert: .serviceMetricsMissing, firing: [up("services", 0)], well: [up("services", 1)]),
        Case(alert: .edgeStale, firing: ["trivet_agent_edge_fed 0"], well: ["trivet_agent_edge_fed 1"]),
        Case(alert: .databaseDown, firing: member(ready: 0), well: member(ready: 1)),
        // What a member says of itself may be late; that it does not answer at all proves something.
        Case(alert: .databaseDown, firing: ["mysql_up{instance=\"a\"} 0"], well: ["mysql_up{instance=\"a\"} 1"]),
        Case(alert: .databaseMemberMissing, firing: cluster(1), well: cluster(2)),
        Case(alert: .databaseMemberBehind, firing: [state(2)], well: [state(4)]),
        Case(alert: .databaseSlowed, firing: [paused("0+3000000000")], well: [paused("0+100000000")]),
        Case(alert: .databaseConnections, firing: connections(90), well: connections(70)),
        Case(alert: .postgresDown, firing: ["trivet_postgres_writable 0"], well: ["trivet_postgres_writable 1"]),
        Case(
            alert: .postgresMemberMissing,
            firing: ["trivet_postgres_member_ready 0"],
            well: ["trivet_postgres_member_ready 1"]
        ),
        Case(
            alert: .postgresConnections,
            firing: ["trivet_postgres_connections 90", "trivet_postgres_max_connections 100"],
            well: ["trivet_postgres_connections 70", "trivet_postgres_max_connections 100"]
        ),
        Case(
            alert: .postgresArchiveFails,
            firing: ["trivet_postgres_archive_fails 1"],
            well: ["trivet_postgres_archive_fails 0"]
        ),
        Case(
            alert: .postgresNeedsVacuum,
            firing: ["trivet_postgres_oldest_transaction_age 1100000000"],
            well: ["trivet_postgres_oldest_transaction_age 200000000"]
        ),
        Case(alert: .storageBroken, firing: ["trivet_ceph_health 2"], well: ["trivet_ceph_health 1"]),
        Case(alert: .storageWarns, firing: ["trivet_ceph_health 1"], well: ["trivet_ceph_health 0"]),
        Case(alert: .storageFull, firing: ceph(75), well: ceph(60)),
        Case(alert: .registryFull, firing: registry(85), well: registry(75)),
        Case(alert: .volumeFull, firing: volume(95), well: volume(80)),
        Case(
            alert: .volumeMisplaced,
            firing: ["trivet_volume_misplaced{volume=\"shared_files\"} 1"],
            well: ["trivet_volume_used_bytes{volume=\"shared_files\"} 1"]
        ),
        Case(
            alert: .oldCopyChanged,
            firing: [#"trivet_old_copy_changed{stack="tower",server="old",change="the table tower.wind"} 1"#],
            well: ["trivet_volume_used_bytes{volume=\"tower_files\"} 1"]
        ),
        Case(alert: .watchFailed, firing: [probe(0)], well: [probe(1)]),
        Case(alert: .watchStale, firing: stale(within: 60), well: stale(within: 90_000)),
        Case(
            alert: .watchUnreadable,
            firing: ["trivet_watch_failing{watch=\"radar\"} 1"],
            well: ["trivet_watch_failing{watch=\"radar\"} 0"]
        ),
        Case(alert: .heartbeatMissed, firing: [job(1)], well: [job(0)]),
        Case(alert: .certificateExpires, firing: [expiry(100_000)], well: [expiry(9_000_000)]),
        Case(alert: .ownCertificateExpires, firing: [own(100_000)], well: [own(9_000_000)]),
        Case(alert: .backupProblem, firing: ["trivet_backup_problems 1"], well: ["trivet_backup_problems 0"]),
        Case(alert: .tunnelDown, firing: ["trivet_tunnel_connections 0"], well: ["trivet_tunnel_connections 4"]),
        Case(alert: .dnsRecordsStale, firing: ["trivet_dns_records_failing 1"], well: ["trivet_dns_records_failing 0"]),
        Case(alert: .notificationsFailing, firing: messages("0+5"), well: messages("0")),
        Case(
            alert: .monitoringBroken,
            firing: ["prometheus_config_last_reload_successful 0"],
            well: ["prometheus_config_last_reload_successful 1"]
        ),
    ]

    @Test func `every default alert has its case`() {
        #expect(Set(Self.cases.map(\.alert)) == Set(DefaultAlert.allCases))
    }

    @Test func `each default alert fires when it should, and not when all is well`() async throws {
        try await withFiles(Self.estate) { directory in
            let tests = Self.cases.flatMap { fixture in
                let name = fixture.alert.rawValue
                return [Self.test(name, fixture.firing, 1), Self.test(name, fixture.well, 0)]
            }
            try await Self.runRuleTests(tests, in: directory)
        }
    }

    /// The Alertmanager of a host that returns may get a consequence before its cause, and would then announce it.
    @Test func `the consequences of a host that is down do not fire`() async throws {
        let consequences: Set<DefaultAlert> = [
            .exporterDown, .serviceShort, .serviceCrashes, .serviceMetricsMissing, .storageWarns,
            .databaseMemberMissing, .postgresMemberMissing,
        ]
        let hostDown = [Self.up("node", 0), Self.up("trivet", 0)]
        let silent = Self.cases.filter { consequences.contains($0.alert) }.map { fixture in
            let series = fixture.alert == .exporterDown ? hostDown : hostDown + fixture.firing
            return Self.test(fixture.alert.rawValue, series, 0)
        }
        let onAnotherHost = Self.test("ExporterDown", hostDown + [#"up{job="node",instance="merlin"} 0"#], 1)
        try await withFiles(Self.estate) { directory in
            try await Self.runRuleTests(silent + [onAnotherHost], in: directory)
        }
    }

    @Test func `a standalone MariaDB raises no cluster alerts, but raises one when it is down`() async throws {
        var estate = Self.estate
        estate.database = DatabaseSpec(engine: .mariadb)
        // As the exporter gives them of a server without a cluster.
        let galera = ["cluster_status", "ready", "local_state", "cluster_size", "flow_control_paused_ns"].map {
            "mysql_global_status_wsrep_\($0){instance=\"a\"} 0"
        }
        let series = galera + ["up{job=\"database\",instance=\"a\"} 1"]
        try await withFiles(estate) { directory in
            let tests = [(1, 0), (0, 1)].map { isUp, count in
                Self.test("Database.*", series + ["mysql_up{instance=\"a\"} \(isUp)"], count)
            }
            try await Self.runRuleTests(tests, in: directory)
        }
    }

    @Test func `a route's alert does not fire while its service starts or after it recovers`() async throws {
        try await withFiles(Self.estate) { directory in
            let text = """
                rule_files: [rules.yml]
                evaluation_interval: 15s
                tests:
                - interval: 15s
                  input_series:
                  - { series: 'trivet_route_upstreams{route="a.example",service="a_web"}', values: '0x20 1x20' }
                  promql_expr_test:
                  - { expr: 'count(ALERTS{alertname="RouteDown",alertstate="firing"})', eval_time: 5m, exp_samples: [{ labels: '{}', value: 1 }] }
                  - { expr: 'count(ALERTS{alertname="RouteDown"})', eval_time: 5m15s, exp_samples: [] }
                # Paused until the tenth minute.
                - interval: 15s
                  input_series:
                  - { series: 'trivet_route_upstreams{route="a.example",service="a_web"}', values: '0x100' }
                  - { series: 'trivet_service_desired_tasks{service="a_web",stack="a"}', values: '0x40 1x60' }
                  - { series: 'trivet_service_running_tasks{service="a_web",stack="a"}', values: '0x100' }
                  promql_expr_test:
                  - { expr: 'count(ALERTS{alertname=~"RouteDown|ServiceDown"})', eval_time: 13m, exp_samples: [] }
                  - { expr: 'count(ALERTS{alertname=~"RouteDown|ServiceDown",alertstate="firing"})', eval_time: 15m, exp_samples: [{ labels: '{}', value: 2 }] }

                """
            try Data(text.utf8).write(to: URL(filePath: "\(directory)/test.yml"))
            try await Tool.run("promtool", "test", "rules", "\(directory)/test.yml")
        }
    }

    /// ntfy's templates are Go's, as Alertmanager's are: only the names in what they read differ.
    @Test func `ntfy takes the longest message that there can be`() async throws {
        let names = [
            (".truncatedAlerts", "9999999"), (".alerts", ".Alerts"), (".status", ".Status"),
            (".annotations", ".Annotations"), (".commonLabels", ".CommonLabels"),
        ]
        let template = names.reduce(AlertmanagerFile.ntfyMessage) { $0.replacing($1.0, with: $1.1) }
        let words = String(repeating: "😀", count: 400)
        let alerts = (1...5).map { _ in
            #"{"status":"firing","annotations":{"summary":"\#(words)","next":"\#(words)"}}"#
        }
        try await withFiles(Self.estate) { directory in
            let data = "\(directory)/data.json"
            try Data(#"{"status":"firing","alerts":[\#(alerts.joined(separator: ","))]}"#.utf8).write(
                to: URL(filePath: data)
            )
            let message = try await Tool.run(
                "amtool",
                "template",
                "render",
                "--template.glob=\(directory)/messages.tmpl",
                "--template.text=\(template)",
                "--template.data=\(data)"
            )
            #expect(message.contains("and 9999999 more: trivet alerts"))
            #expect(message.utf8.count <= 4096)
        }
    }

    private static func runRuleTests(_ tests: [String], in directory: String) async throws {
        let text = "rule_files: [rules.yml]\nevaluation_interval: 1m\ntests:\n" + tests.joined()
        try Data(text.utf8).write(to: URL(filePath: "\(directory)/test.yml"))
        try await Tool.run("promtool", "test", "rules", "\(directory)/test.yml")
    }

    /// Two hours in, so that the longest wait is over.
    ///
    /// - Parameter alerts: a pattern of their names.
    private static func test(_ alerts: String, _ series: [String], _ count: Int) -> String {
        let inputs = series.map { line -> String in
            let cut = line.lastIndex(of: " ") ?? line.endIndex
            let value = line[cut...].dropFirst()
            let values = value.contains("+") ? "\(value)x130" : "\(value)+0x130"
            return "  - { series: '\(line[..<cut])', values: '\(values)' }\n"
        }
        let query = "count(ALERTS{alertname=~\"\(alerts)\",alertstate=\"firing\"}) or vector(0)"
        return """
            - interval: 1m
              name: \(alerts) \(count)
              input_series:
            \(inputs.joined())\
              promql_expr_test:
              - { expr: '\(query)', eval_time: 2h, exp_samples: [{ labels: '{}', value: \(count) }] }

            """
    }

    private static func up(_ job: String, _ value: Int) -> String { "up{job=\"\(job)\",instance=\"osprey\"} \(value)" }
    private static func requests(good: Int, failed: Int) -> [String] {
        let series = "trivet_route_requests_total{route=\"a.example\",class="
        return ["\(series)\"2xx\"} 0+\(good)", "\(series)\"5xx\"} 0+\(failed)"]
    }
    private static func disk(used: Int, _ unit: String = "bytes") -> [String] {
        ["trivet_disk_used_\(unit){path=\"/\"} \(used)", "trivet_disk_size_\(unit){path=\"/\"} 100"]
    }
    private static func mount(_ error: Int) -> String { "node_filesystem_device_error{fstype=\"ceph\"} \(error)" }
    private static func smart(_ value: Int) -> String {
        "trivet_disk_health_problem{disk=\"/dev/sda\",problem=\"says itself that it is failing\"} \(value)"
    }
    private static func job(_ value: Int) -> String {
        "trivet_heartbeat_problem{watch=\"nightly import\",problem=\"failed\"} \(value)"
    }
    private static func raid(_ active: Int) -> [String] {
        ["node_md_disks_required{device=\"md0\"} 2", "node_md_disks{device=\"md0\",state=\"active\"} \(active)"]
    }
    private static func memory(_ share: Int) -> [String] {
        ["node_memory_MemAvailable_bytes \(share)", "node_memory_MemTotal_bytes 100"]
    }
    private static func unit(_ value: Int) -> String {
        "node_systemd_unit_state{name=\"x.service\",state=\"failed\"} \(value)"
    }
    private static func route(_ tasks: Int) -> String {
        "trivet_route_upstreams{route=\"a.example\",service=\"a_web\"} \(tasks)"
    }
    private static func service(_ running: Int, of desired: Int) -> [String] {
        [
            "trivet_service_running_tasks{stack=\"a\",service=\"a_web\"} \(running)",
            "trivet_service_desired_tasks{stack=\"a\",service=\"a_web\"} \(desired)",
        ]
    }
    private static func tasks(_ what: String, _ count: String) -> String {
        "trivet_service_task_\(what)_total{stack=\"a\",service=\"a_web\"} \(count)"
    }
    private static func rolledBack(at second: Int) -> [String] {
        [
            update("rollback_completed"),
            "trivet_service_update_end_timestamp_seconds{stack=\"a\",service=\"a_web\"} \(second)",
        ]
    }
    private static func update(_ state: String) -> String {
        "trivet_service_update_state{stack=\"a\",service=\"a_web\",state=\"\(state)\"} 1"
    }
    private static func member(ready: Int) -> [String] {
        [
            "mysql_up{instance=\"a\"} 1", "mysql_global_status_wsrep_cluster_status{instance=\"a\"} 1",
            "mysql_global_status_wsrep_ready{instance=\"a\"} \(ready)",
        ]
    }
    private static func cluster(_ size: Int) -> [String] {
        [
            "up{job=\"database\",instance=\"a\"} 1", "up{job=\"database\",instance=\"b\"} 1",
            "mysql_global_status_wsrep_cluster_size{instance=\"a\"} \(size)",
        ]
    }
    private static func state(_ value: Int) -> String {
        "mysql_global_status_wsrep_local_state{instance=\"a\"} \(value)"
    }
    private static func paused(_ value: String) -> String {
        "mysql_global_status_wsrep_flow_control_paused_ns{instance=\"a\"} \(value)0"
    }
    private static func connections(_ count: Int) -> [String] {
        ["mysql_global_status_threads_connected \(count)", "mysql_global_variables_max_connections 100"]
    }
    private static func ceph(_ used: Int) -> [String] {
        ["trivet_ceph_used_bytes \(used)", "trivet_ceph_size_bytes 100"]
    }
    private static func registry(_ used: Int) -> [String] {
        ["trivet_registry_used_bytes \(used)", "trivet_registry_quota_bytes 100"]
    }
    private static func volume(_ used: Int) -> [String] {
        ["trivet_volume_used_bytes{volume=\"a\"} \(used)", "trivet_volume_quota_bytes{volume=\"a\"} 100"]
    }
    private static func probe(_ value: Int) -> String {
        "probe_success{job=\"watch\",instance=\"mail\",target=\"m:1\"} \(value)"
    }
    private static func stale(within seconds: Int) -> [String] {
        [
            "trivet_watch_changed_timestamp_seconds{watch=\"radar\"} 0",
            "trivet_watch_within_seconds{watch=\"radar\"} \(seconds)",
        ]
    }
    private static func expiry(_ end: Int) -> String {
        "probe_ssl_earliest_cert_expiry{instance=\"front page\",target=\"https://weather.example/\"} \(end)"
    }
    private static func own(_ end: Int) -> String {
        "trivet_certificate_end_timestamp_seconds{renewed_by=\"apply\"} \(end)"
    }
    private static func messages(_ failed: String) -> [String] {
        [
            "alertmanager_notification_requests_failed_total{instance=\"a\",integration=\"telegram\"} \(failed)",
            "alertmanager_notification_requests_total{instance=\"a\",integration=\"telegram\"} 0+5",
        ]
    }
}
