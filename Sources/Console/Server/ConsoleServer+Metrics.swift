import AgentAPI
import Estate
import HTTPTypes
import Hummingbird
import Systems

extension ConsoleServer {
    /// A page with its graphs. A browser reloads its page after every change in the estate, which is much more often
    /// than Prometheus collects new values.
    struct CachedGraphs {
        var page: MetricsPage
        var expiry: ContinuousClock.Instant
    }

    private struct QueryForm: Decodable {
        var query: String?
        var route: String?
        var since: String?
    }

    func showMetrics(to request: Request) async throws -> Response {
        // Check the login before the query runs.
        guard login.isOwn(request.head.authority) else { return Self.refusal }
        guard try await login.visitor(request) != nil else { return await login.loginResponse(request) }
        // Unlike `queryParameters`, the form decoder reads `+` as a space.
        let form = try? URLEncodedFormDecoder().decode(QueryForm.self, from: request.uri.query ?? "")
        var page = MetricsPage(query: form?.query ?? "")
        if let period = form?.since, MetricsPage.periods.contains(period) { page.period = period }
        return try await show(withGraphs(page), to: request)
    }

    func showTraffic(to request: Request) async throws -> Response {
        guard login.isOwn(request.head.authority) else { return Self.refusal }
        guard try await login.visitor(request) != nil else { return await login.loginResponse(request) }
        let form = try? URLEncodedFormDecoder().decode(QueryForm.self, from: request.uri.query ?? "")
        var page = TrafficPage(route: form?.route ?? "")
        if let period = form?.since, MetricsPage.periods.contains(period) { page.period = period }
        page.graphs = await graphs(of: page.queries, period: page.period)
        return try await show(page, to: request)
    }

    private func graphs(of queries: [String], period: String) async -> [String: MetricGraph] {
        await withTaskGroup(of: MetricsPage.self) { group in
            for query in queries { group.addTask { await withGraphs(MetricsPage(query: query, period: period)) } }
            var found: [String: MetricGraph] = [:]
            for await page in group { found[page.query] = page.graphs.first }
            return found
        }
    }

    private func withGraphs(_ empty: MetricsPage) async -> MetricsPage {
        guard empty.query.utf8.count <= MetricQuery.lengthLimit else {
            return MetricsPage(problem: "The query is longer than \(MetricQuery.lengthLimit) bytes.")
        }
        let now = ContinuousClock.now
        for cached in state.value.graphs where cached.expiry > now {
            if cached.page.query == empty.query, cached.page.period == empty.period { return cached.page }
        }
        var page = empty
        let route = MonitoringAPI.graphs.query("query", page.query).query("seconds", Periods.seconds(page.period))
        do {
            let text = try await source.text(at: route.target)
            page.graphs = try AgentBody.decode(Array(text.utf8))
        } catch {
            page.problem = "No host returned the metrics. Check trivet status. After an upgrade, run trivet apply."
        }
        let fresh = CachedGraphs(page: page, expiry: ContinuousClock.now + Duration.seconds(15))
        state.change { state in
            if state.graphs.count >= 16 { state.graphs.removeFirst() }
            state.graphs.append(fresh)
        }
        return page
    }
}
