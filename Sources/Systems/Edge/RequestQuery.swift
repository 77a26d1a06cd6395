import Escaping

/// A search among the recorded requests. Its times are milliseconds since 1970.
package struct RequestQuery: Sendable, Codable {
    /// The largest number of requests that one search lists.
    package static let largestLimit = 5000

    /// The routes to include, or none for all.
    package var routes: [String] = []
    /// The host name that visitors asked for. It selects one of the names of a wildcard route.
    package var name: String?
    package var statuses: [ClosedRange<Int>] = []
    package var pathPrefix: String?
    package var since: Int?
    package var until: Int?
    /// The number of the newest requests to list. Without a limit, the search returns totals by route.
    package var limit: Int?

    package init() {}

    /// Parses a list of HTTP status codes and classes, such as `404,5xx`. Returns nil if it is invalid.
    package static func statusRanges(_ text: String) -> [ClosedRange<Int>]? {
        var ranges: [ClosedRange<Int>] = []
        for part in text.lowercased().splitBytes(at: ",", keepingEmpty: true) {
            guard part.utf8.count == 3, let lowest = Int(part.replacingBytes("xx", with: "00")),
                let highest = Int(part.replacingBytes("xx", with: "99")), lowest >= 100, highest < 600
            else { return nil }
            ranges.append(lowest...highest)
        }
        return ranges.isEmpty ? nil : ranges
    }
}
