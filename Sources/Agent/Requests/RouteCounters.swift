import Escaping

/// The Prometheus counters of one route.
struct RouteCounters: Codable {
    private static let classNames = ["1xx", "2xx", "3xx", "4xx", "5xx", "planned"]
    /// The upper bounds of the histogram's buckets, in milliseconds.
    private static let bounds: [Int] = [5, 10, 25, 50, 100, 250, 500, 1000, 2500, 10_000, 30_000]

    /// The number of requests by their index in `classNames`.
    private var classes: [Int: Int] = [:]
    /// The number of requests by the smallest bound that they meet.
    private var buckets: [Int: Int] = [:]
    private var timed = 0
    private var microseconds = 0

    mutating func add(_ record: RequestRecord) {
        let digit: Int = min(5, max(1, record.status / 100))
        classes[record.isPlanned ? 5 : digit - 1, default: 0] += 1
        guard record.isTimed else { return }
        timed += 1
        microseconds &+= record.microseconds
        if let bound = Self.bounds.first(where: { record.microseconds <= $0 * 1000 }) {
            buckets[bound, default: 0] += 1
        }
    }

    /// Writes the metrics of the given routes. Counters start at zero, so that Prometheus sees their first increase.
    static func write(_ all: [String: RouteCounters], of routes: [String], to page: inout MetricsPage) {
        page.family("trivet_route_requests_total", "counter", "Requests that this host received, by status class.")
        for route in routes {
            for (index, name) in classNames.enumerated() {
                page.sample([("route", route), ("class", name)], all[route]?.classes[index] ?? 0)
            }
        }
        page.family("trivet_route_seconds", "histogram", "Duration of requests, without WebSockets.")
        for route in routes { all[route, default: RouteCounters()].writeHistogram(of: route, to: &page) }
    }

    private func writeHistogram(of route: String, to page: inout MetricsPage) {
        let label = "route=\(Quote.prometheusLabel(route))"
        var count = 0
        for bound in Self.bounds {
            count &+= buckets[bound] ?? 0
            let seconds: Double = Double(bound) / 1000
            page.add("trivet_route_seconds_bucket{\(label),le=\"\(seconds)\"} \(count)\n")
        }
        let sum: Double = Double(microseconds) / 1_000_000
        page.add("trivet_route_seconds_bucket{\(label),le=\"+Inf\"} \(timed)\n")
        page.add("trivet_route_seconds_sum{\(label)} \(sum)\n")
        page.add("trivet_route_seconds_count{\(label)} \(timed)\n")
    }
}
