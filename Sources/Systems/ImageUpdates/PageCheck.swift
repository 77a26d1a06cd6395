import Estate

/// A page by which an image update is judged: the front page of a route, or an `http` watch.
package struct PageCheck: Sendable, Equatable, Codable {
    package enum Outcome: Sendable, Equatable {
        case good
        /// The page responds without rendering, as with a 404 or a redirect loop. Some applications always do that.
        case doubtful(String)
        case failed(String)
    }

    package var address: String
    /// The name of the watch, or nil for a front page.
    var watch: String?
    /// The expected status. If it is set, redirects are not followed, as in the watch itself.
    var status: Int?
    var content: String?
    /// Whether the outcome before the update was doubtful, so that only a failure counts against the new image.
    var wasDoubtful: Bool?

    package static func frontPage(of route: String) -> PageCheck {
        let key = RouteKey(route)
        return PageCheck(address: "http://\(key.probedName)\(key.path)/")
    }

    /// Returns the `http` watches whose URLs are on one of `routes`.
    static func watches(on routes: [String], in estate: Estate) -> [PageCheck] {
        let watches: [Watch] = estate.monitoring?.watches ?? []
        let all: [RouteKey] = routes.map { RouteKey($0) } + estate.routeKeys
        return watches.compactMap { (watch: Watch) -> PageCheck? in
            guard case .page(let page) = watch.check, let target = PageAddress(page.address) else { return nil }
            guard let route = RouteKey.receiving(host: target.host, path: target.path, among: all) else { return nil }
            // Requests for a page that is meant to return a server error would raise the route's error count.
            guard routes.contains(route.description), (page.status ?? 200) < 500 else { return nil }
            return PageCheck(address: target.url, watch: watch.name, status: page.status, content: page.content)
        }
    }

    /// Returns the check to use during an update, given its outcome before. A page that already fails gives nil.
    package func withBaseline(_ outcome: Outcome) -> PageCheck? {
        var check = self
        switch outcome {
        case .good: break
        case .doubtful: check.wasDoubtful = true
        case .failed: return nil
        }
        return check
    }

    /// Describes how the page is worse than before the update, or returns nil if it is not.
    package func regression(in outcome: Outcome) -> String? {
        switch outcome {
        case .good: return nil
        case .doubtful(let problem): return wasDoubtful == true ? nil : problem
        case .failed(let problem): return watch.map { "the watch `\($0)` failed: \(problem)" } ?? problem
        }
    }
}
