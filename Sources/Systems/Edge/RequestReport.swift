/// The result of a ``RequestQuery`` on one host, or on several.
package struct RequestReport: Sendable, Codable {
    /// The matching requests, oldest first.
    package var requests: [VisitorRequest] = []
    package var totals: [String: RouteTotals] = [:]
    /// The reasons why the result may be incomplete.
    package var warnings: [String] = []
    /// The hosts that returned no result, each with the reason.
    package var missing: [String: String] = [:]

    package init() {}

    /// Adds the result of one host, and keeps the newest requests.
    package mutating func add(_ other: RequestReport, from host: String, limit: Int) {
        for var request in other.requests {
            request.host = host
            requests.append(request)
        }
        requests.sort { $0.time < $1.time }
        requests.removeFirst(max(0, requests.count - max(0, limit)))
        for (route, more) in other.totals { totals[route, default: RouteTotals()].add(more) }
        for warning in other.warnings { warnings.append("\(host): \(warning)") }
    }
}

/// One recorded request. Its name, method, path and user agent are untrusted text.
package struct VisitorRequest: Sendable, Codable {
    /// The end of the response in UTC, in ISO 8601 format with milliseconds.
    package var time = ""
    /// The estate's host that received the request.
    package var host = ""
    package var route = ""
    /// The host name that the visitor asked for.
    package var name = ""
    package var method = ""
    package var path = ""
    package var status = 0
    package var bytes = 0
    package var seconds = 0.0
    package var address: String?
    package var person: String?
    package var userAgent: String?

    package init() {}
}

/// The totals of a route's requests.
package struct RouteTotals: Sendable, Codable {
    package var requests = 0
    package var clientErrors = 0
    package var serverErrors = 0
    package var bytes = 0
    /// The number of requests by their duration in microseconds, cut to two significant digits.
    package var durations: [Int: Int] = [:]

    package init() {}

    /// Adds another host's totals. They wrap on overflow, so that a faulty host cannot crash the agent.
    mutating func add(_ other: RouteTotals) {
        requests &+= other.requests
        clientErrors &+= other.clientErrors
        serverErrors &+= other.serverErrors
        bytes &+= other.bytes
        for (duration, count) in other.durations { durations[duration, default: 0] &+= count }
    }

    /// Returns the seconds within which the given share of the requests ended, or nil if none was timed.
    package func quantile(_ share: Double) -> Double? {
        var remaining = 0.0
        for count in durations.values { remaining += Double(count) }
        remaining *= share
        for duration in durations.keys.sorted() {
            remaining -= Double(durations[duration] ?? 0)
            if remaining <= 0 { return Double(duration) / 1_000_000 }
        }
        return nil
    }
}
