@testable import Estate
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

    @Test func `every default alert has its case`() {
        #expect(Set(AlertCase.all.map(\.alert)) == Set(DefaultAlert.allCases))
    }

    @Test func `each default alert fires when it should, and not when all is well`() async throws {
        try await withFiles(Self.estate) { directory in
            let tests = AlertCase.all.flatMap { fixture in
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
        let hostDown = [AlertCase.up("node", 0), AlertCase.up("trivet", 0)]
        let silent = AlertCase.all.filter { consequences.contains($0.alert) }.map { fixture in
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
}
