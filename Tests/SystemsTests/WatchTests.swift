import Engines
import Estate
import Foundation
import Systems
import Testing

/// What Prometheus is told and asked.
struct WatchTests {
    @Test func `NaN values and out-of-range times are handled safely`() {
        let labels = ["instance": "front page", "__name__": "probe_http_status_code"]
        #expect(
            AlertsReport.Watch.probed([.init(labels: labels, value: .nan)]).map(\.now) == [
                "gives no valid response"
            ]
        )
        var day = DailyMetrics(now: Date(timeIntervalSince1970: 1_000_000))
        day.add(
            [
                .init(
                    labels: ["service": "site_web"],
                    values: [.init(time: 1e300, value: 1), .init(time: -1e300, value: 1)]
                )
            ],
            at: \.ran
        )
        #expect(day.services.isEmpty)
    }

    @Test func `each running task with metrics is a scrape target named after its replica`() throws {
        let place = MetricsLabel(port: 80, path: "/metrics")
        let view = SwarmView(
            services: [
                .init(id: "a", name: "forum_app", stack: "forum", routes: [], metrics: place),
                .init(id: "b", name: "forum_db", stack: "forum", routes: []),
            ],
            nodes: [.init(id: "1", name: "merlin", address: "10.0.0.3", ready: true)],
            tasks: [
                .init(
                    id: "x",
                    service: "a",
                    node: "1",
                    slot: 2,
                    isRunning: true,
                    isWanted: true,
                    ports: [.init(target: 80, published: 32770)]
                ),
                .init(id: "y", service: "a", node: "1", slot: 1, isRunning: false, isWanted: true, ports: []),
                .init(
                    id: "z",
                    service: "b",
                    node: "1",
                    slot: 1,
                    isRunning: true,
                    isWanted: true,
                    ports: [.init(target: 80, published: 32771)]
                ),
            ]
        )
        struct Group: Decodable, Equatable {
            var targets: [String]
            var labels: [String: String]
        }
        let groups = try JSONDecoder().decode([Group].self, from: Data(MetricsTargets.text(of: view).utf8))
        let labels = [
            "instance": "forum_app.2", "host": "merlin", "stack": "forum", "service": "forum_app",
            "__metrics_path__": "/metrics",
        ]
        #expect(groups == [Group(targets: ["10.0.0.3:32770"], labels: labels)])
    }

    @Test(arguments: [("80/metrics", 80, "/metrics"), ("9000/a/b?x=1", 9000, "/a/b?x=1")])
    func `a metrics label is parsed into a port and a path`(label: String, port: Int, path: String) {
        #expect(MetricsLabel(label) == MetricsLabel(port: port, path: path))
    }

    @Test(arguments: [
        (
            ["probe_success": 1, "probe_http_status_code": 200, "probe_duration_seconds": 0.123],
            "responds with 200 in 0.13 s"
        ),
        (["probe_success": 1, "probe_duration_seconds": 0.01], "responds in 0.01 s"),
        (["probe_success": 0, "probe_http_status_code": 500], "responds with 500"),
        (
            ["probe_success": 0, "probe_http_status_code": 200, "probe_failed_due_to_regex": 1],
            "responds with 200, but without the expected text"
        ),
        (["probe_success": 0, "probe_http_status_code": 0], "SSL certificate problem: certificate has expired"),
        (["probe_success": 0], "gives no valid response"),
    ])
    func `probe results are turned into readable messages`(values: [String: Double], words: String) {
        let page = "https://weather.example/"
        let labels = ["instance": "page", "target": page]
        let samples = values.map { name, value in
            Prometheus.Sample(labels: labels.merging(["__name__": name]) { $1 }, value: value)
        }
        let isSilent = values["probe_http_status_code"] == 0
        #expect(AlertsReport.Watch.unresponsivePages(samples) == (isSilent ? [page] : []))
        let reasons = isSilent ? [page: "SSL certificate problem: certificate has expired"] : [:]
        let watches = AlertsReport.Watch.probed(samples, reasons: reasons)
        #expect(watches.map(\.now) == [words])
        #expect(watches.map(\.isWell) == [values["probe_success"] == 1])
    }

    @Test(arguments: [
        ("mail.weather.example:993", "does not accept connections"),
        ("mail.weather.example", "does not resolve to the expected address"),
    ])
    func `failed TCP and DNS watches have their own messages`(target: String, words: String) {
        let labels = ["instance": "mail", "target": target, "__name__": "probe_success"]
        #expect(AlertsReport.Watch.probed([.init(labels: labels, value: 0)]).map(\.now) == [words])
    }

    @Test func `Grafana's stack is a Compose file that can be deployed, with a dashboard for each purpose`() throws {
        let text = """
            estate: weather-watch
            hosts: { kestrel: local }
            monitoring: { grafana: dashboards.weather.internal }
            edge: { internal: [dashboards.weather.internal] }
            """
        var files = FileSource([:])
        files.generate = { GrafanaFiles.generate(for: $0, files: $1, places: $2, names: { _ in [] }) }
        let result = EstateCheck.check(estateText: text, file: "trivet.yaml", files: files, secretNames: ["grafana"])
        #expect(result.faults.isEmpty, "\(result.faults)")
        let stack = try #require(result.stacks.first)
        #expect(stack.services.map(\.image) == [StackSpec.grafanaImage])
        #expect(stack.services.map(\.name) == ["server"])
        #expect(stack.attachments.count == 2 + Dashboards.common.count)
        let contents = stack.attachments.map { $0.content.reveal() }
        #expect(stack.text.shown.contains("10.77.255.1:80"))
        #expect(!stack.text.reveal().contains("$"))
        #expect(contents.contains { $0.contains("[$__rate_interval]") })
        for content in contents {
            #expect(throws: Never.self) { try JSONSerialization.jsonObject(with: Data(content.utf8)) }
        }
        #expect(
            EstateCheck.check(estateText: text, file: "trivet.yaml", files: files, secretNames: []).faults.count == 1
        )
    }
}
