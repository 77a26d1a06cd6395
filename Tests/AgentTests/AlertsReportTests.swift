import Engines
import FoundationEssentials
import Planning
import Testing

@testable import Agent
@testable import Systems

/// What `trivet alerts` says, a moment after something has changed.
struct AlertsReportTests {
    private static func alert(_ name: String, _ labels: [String: String], next: String = "trivet alerts")
        -> Alertmanager.Alert
    {
        Alertmanager.Alert(
            labels: labels.merging(["alertname": name, "severity": "critical"]) { $1 },
            annotations: ["summary": "it is down", "next": next],
            startsAt: Date(timeIntervalSince1970: 0)
        )
    }

    private static func route(_ host: String, tasks: Int) -> RoutingTable.Route {
        let upstreams = (0..<tasks).map { RoutingTable.Upstream(address: "a", port: 1, task: "\($0)", node: "kestrel") }
        return RoutingTable.Route(host: host, stack: "site", service: "site_web", upstreams: upstreams)
    }

    @Test func `the alert of a recovered route is muted before Prometheus checks again`() {
        let down = Self.alert("RouteDown", ["route": "weather.example"])
        let before = AlertsReport([down], [], routes: [Self.route("weather.example", tasks: 0)])
        #expect(before.alerts.map(\.quiet) == [nil])
        let after = AlertsReport([down], [], routes: [Self.route("weather.example", tasks: 1)])
        #expect(after.alerts.first?.quiet?.contains("healthy again") == true)
    }

    @Test func `the alert of a recovered watch is muted`() {
        let failing = Self.alert("WatchFailed", ["instance": "front page"])
        for isWell in [true, false] {
            let report = AlertsReport([failing], [], watches: [.init(name: "front page", isWell: isWell, now: "")])
            #expect((report.alerts.first?.quiet != nil) == isWell)
        }
    }

    @Test(arguments: [
        ("https://weather.example/a?b", "trivet routes weather.example"),
        ("https://other.example/a?b", "curl -v 'https://other.example/a?b'"), ("mail:993", "trivet alerts"),
    ])
    func `the alert of a failed watch suggests a command that fits its target`(target: String, next: String) {
        let failing = Self.alert("WatchFailed", ["instance": "page", "target": target])
        let report = AlertsReport([failing], [], routes: [Self.route("weather.example", tasks: 1)])
        #expect(report.alerts.map(\.next) == [next])
    }

    @Test func `a failed page request is explained by the first line of curl's error`() {
        let errors = "curl: (60) SSL certificate problem: certificate has expired\nMore details here: https://curl.se\n"
        let refused = FreshnessSources.silence(CommandResult(status: 60, errors: errors))
        #expect(refused == "SSL certificate problem: certificate has expired")
        #expect(FreshnessSources.silence(CommandResult(status: 0)) == "responds now, but timed out in the last check")
    }
}
