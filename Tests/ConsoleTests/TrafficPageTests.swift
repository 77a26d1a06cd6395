import Foundation
import Systems
import Testing

@testable import Console

struct TrafficPageTests {
    @Test func `a route stays text in the queries, and a problem stays text in the page`() {
        var page = TrafficPage(route: #"a"} > 1"#)
        for query in page.queries {
            let graph = MetricGraph(query: query, seconds: 3600, end: 3600)
            #expect(query.contains(#"{route="a\"} > 1"}"#))
            #expect(graph.request.text == query)
            page.graphs[query] = graph.showing(MetricResult(problem: "<b>"))
        }
        #expect(page.charts.text.contains("unavailable: &lt;b"))
    }
}
