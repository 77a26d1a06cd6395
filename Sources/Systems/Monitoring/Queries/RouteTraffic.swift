import Escaping

/// The PromQL queries behind the console's graphs of routes.
package enum RouteTraffic {
    /// Returns the queries for the requests per minute, the share of server errors and the response time.
    ///
    /// - Parameter route: the route to plot. It is empty for all routes.
    package static func queries(route: String, seconds: Int?) -> [String] {
        let selector = route.isEmpty ? #"route=~".+""# : "route=\(Quote.prometheusLabel(route))"
        let window: Int = max(300, MetricQuery("", seconds: seconds).step)
        let all = "sum by (route) (rate(trivet_route_requests_total{\(selector)}[\(window)s]))"
        let failed = "sum by (route) (rate(trivet_route_requests_total{\(selector),class=\"5xx\"}[\(window)s]))"
        let buckets = "sum by (route, le) (rate(trivet_route_seconds_bucket{\(selector)}[\(window)s]))"
        // A route without requests has no error rate and no response time, so the inner conditions leave it out.
        let exact = [
            "60 * \(all)", "100 * \(failed) / (\(all) > 0)", "1000 * (histogram_quantile(0.95, \(buckets)) >= 0)",
        ]
        return exact.map { "round(\($0), 0.01)" }
    }
}
