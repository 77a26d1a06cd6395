import Estate
import FoundationEssentials
import Platform
import Systems

/// The list of routes, followed by graphs of their requests.
struct TrafficPage: Page {
    static let path = RoutesPage.path
    static let title = RoutesPage.title
    private static let headings: [(text: String, unit: MetricUnit)] = [
        ("Requests per minute", .none), ("Server errors", .percent), ("Response time (95th percentile)", .milliseconds),
    ]

    /// The route to plot. It is empty for all routes.
    var route = ""
    /// One of ``MetricsPage/periods``.
    var period = "6h"
    /// The graphs of ``queries``, by query.
    var graphs: [String: MetricGraph] = [:]

    var command: String { RoutesPage().command }
    var needs: ConsoleDetails.Selection? { RoutesPage().needs }

    /// The PromQL queries, in the order of the headings.
    var queries: [String] { RouteTraffic.queries(route: route, seconds: Periods.seconds(period)) }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        let list = RoutesPage().body(snapshot, now)
        let routes: [String] = snapshot.status.allRouteNames.filter { RelayedPort.number(inRouteName: $0) == nil }
        guard !routes.isEmpty else { return list }
        let routeOptions: [HTML] = routes.map { HTML.option($0, label: $0, chosen: route) }
        let periodOptions = PageText.options(MetricsPage.periods, chosen: period)
        return """
            \(list)
            <h2>Traffic</h2><form class="act query" action="\(Self.path)">\
            <select name="route" aria-label="Route"><option value="">All routes</option>\(routeOptions)</select>\
            <select name="since" aria-label="Period">\(periodOptions)</select>\
            <button class="button">Plot</button></form>
            \(charts)
            """
    }

    var charts: HTML {
        var sections: [HTML] = []
        for (heading, query) in zip(Self.headings, queries) {
            guard let graph = graphs[query], let result = graph.result else {
                return Self.unavailable("no host returned the metrics")
            }
            if let problem = result.problem(marking: query) { return Self.unavailable(problem) }
            let idle: HTML = "<p class=\"soft\">No requests were counted in this period.</p>"
            let chart: HTML =
                result.series.isEmpty ? idle : MetricChart(graph, nameLabel: "route", unit: heading.unit).html
            sections.append("<section><h2>\(heading.text)</h2>\(chart)</section>")
        }
        return "<div class=\"graphs\">\(sections)</div>"
    }

    private static func unavailable(_ reason: String) -> HTML {
        "<p class=\"soft\">The graphs are unavailable: \(reason). Use <code>trivet requests --summary</code>.</p>"
    }
}
