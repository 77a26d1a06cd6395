import Engines
import Escaping
import Estate
import FoundationEssentials
import Planning
import Systems

extension AlertsReport {
    /// Combines Alertmanager's alerts and silences with the current state of routes and watches.
    init(
        _ alerts: [Alertmanager.Alert],
        _ silences: [Alertmanager.Silence],
        routes: [RoutingTable.Route] = [],
        watches: [Watch] = []
    ) {
        let active = silences.filter { $0.status?.state == .active }
        let words = active.reduce(into: [:]) { $0[$1.id ?? ""] = "silenced by \($1.createdBy): \($1.comment)" }
        let shown = alerts.filter { ["critical", "warning"].contains($0.labels["severity"]) }.map { alert in
            let silence = alert.status?.silencedBy.first.map { words[$0] ?? "silenced" }
            let follows = alert.status?.inhibitedBy.isEmpty == false ? "suppressed by another alert" : nil
            let isOver = alert.isOver(routes, watches) ? "healthy again; the alert resolves within a minute" : nil
            return Alert(
                name: alert.labels["alertname"] ?? "",
                severity: alert.labels["severity"] ?? "",
                summary: alert.annotations["summary"] ?? "",
                next: alert.next(routes),
                since: alert.startsAt,
                quiet: silence ?? follows ?? isOver
            )
        }
        self.init(
            alerts: shown,
            silences: active.map { silence in
                Silence(
                    id: silence.id ?? "",
                    what: silence.matchers.map(\.value).joined(separator: " "),
                    who: silence.createdBy,
                    why: silence.comment,
                    until: silence.endsAt
                )
            },
            watches: watches
        )
    }
}

extension Alertmanager.Alert {
    /// Whether the route or watch has already recovered. Prometheus scrapes only twice a minute, so a page that was
    /// just fixed would still be shown as down.
    fileprivate func isOver(_ routes: [RoutingTable.Route], _ watches: [AlertsReport.Watch]) -> Bool {
        switch labels["alertname"].flatMap(DefaultAlert.init) {
        case .routeDown: routes.contains { $0.host == labels["route"] && !$0.upstreams.isEmpty }
        case .watchFailed: watches.contains { $0.name == labels["instance"] && $0.isWell }
        default: false
        }
    }

    /// Returns the command to suggest. Alerts about pages suggest `trivet alerts`, which is useless in that command's
    /// own output, so this substitutes a command that tests the page.
    fileprivate func next(_ routes: [RoutingTable.Route]) -> String {
        let next = annotations["next"] ?? ""
        guard next == AlertsReport.command, let target = labels["target"], let host = URL(string: target)?.host() else {
            return next
        }
        return routes.contains { $0.host == host } ? "trivet routes \(host)" : "curl -v \(Quote.shell(target))"
    }
}
