import Escaping
import Estate
import FoundationEssentials
import Systems

/// The page that plots a PromQL query. Without a query, it plots the metric watches.
struct MetricsPage: Page {
    /// The path is not `/metrics`, which proxies often hide from visitors.
    static let path = "/graphs"
    static let title = "Metrics"
    static let periods = ["1h", "6h", "1d", "7d", "30d", "90d"]

    var query = ""
    /// One of ``periods``.
    var period = "6h"
    var graphs: [MetricGraph] = []
    /// The reason why the graphs could not be fetched.
    var problem: String?

    var command: String { "trivet metrics \(query.isEmpty ? "QUERY" : Quote.shell(query)) --since \(period)" }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        """
        <h1>Metrics</h1>
        <form class="act query" action="\(Self.path)">\
        <input name="query" value="\(query)" aria-label="PromQL query" placeholder="node_load5 &gt; 4" \
        maxlength="\(MetricQuery.lengthLimit)" autocapitalize="off" autocorrect="off" spellcheck="false">\
        <select name="since" aria-label="Period">\(PageText.options(Self.periods, chosen: period))</select>\
        <button class="button main">Plot</button></form>
        \(content)
        """
    }

    var content: HTML {
        if let problem { return "<p>\(PageText.bad(problem))</p>" }
        guard !graphs.isEmpty else {
            return
                "<p>Enter a PromQL query to plot it. Each watch with a <code>metric</code> also gets a graph here.</p>"
        }
        return "<div class=\"graphs\">\(graphs.map(section))</div>"
    }

    private func section(_ graph: MetricGraph) -> HTML {
        let chart = MetricChart(graph).html
        guard let watch = graph.watch else { return "<section>\(chart)</section>" }
        let link = "\(Self.path)?query=\(Escape.url(graph.query))&since=\(period)"
        return "<section><h2>\(watch)</h2><p><a href=\"\(link)\"><code>\(graph.query)</code></a></p>\(chart)</section>"
    }
}
