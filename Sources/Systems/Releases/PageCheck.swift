import Estate

/// A page by which a release is judged: the front page of a route, or an `http` watch.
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
    /// Whether the outcome before the release was doubtful, so that only a failure counts against it.
    var wasDoubtful: Bool?

    package static func frontPage(of route: String) -> PageCheck {
        let key = RouteKey(route)
        return PageCheck(address: "http://\(key.probedName)\(key.path)/")
    }

    /// Whether a watch says that a route's front page is meant to respond with an error.
    package static func isErrorIntended(on route: String, by watches: [PageCheck]) -> Bool {
        let front = PageAddress(frontPage(of: route).address)
        return watches.contains { watch in
            let page = PageAddress(watch.address)
            return watch.status ?? 200 >= 400 && page?.host == front?.host && page?.path == front?.path
        }
    }

    /// Whether the page is meant to return a server error. Requests for it would raise the route's error count.
    package var expectsServerError: Bool { status ?? 200 >= 500 }

    /// Returns the `http` watches whose URLs are on one of `routes`.
    static func watches(on routes: [String], in estate: Estate) -> [PageCheck] {
        let watches: [Watch] = estate.monitoring?.watches ?? []
        let all: [RouteKey] = routes.map { RouteKey($0) } + estate.routeKeys
        return watches.compactMap { (watch: Watch) -> PageCheck? in
            guard case .page(let page) = watch.check, let target = PageAddress(page.address) else { return nil }
            guard let route = RouteKey.receiving(host: target.host, path: target.path, among: all) else { return nil }
            guard routes.contains(route.description) else { return nil }
            return PageCheck(address: target.url, watch: watch.name, status: page.status, content: page.content)
        }
    }

    /// Returns the check to use during a release, given its outcome before. A page that already fails gives nil.
    package func withBaseline(_ outcome: Outcome) -> PageCheck? {
        var check = self
        switch outcome {
        case .good: break
        case .doubtful: check.wasDoubtful = true
        case .failed: return nil
        }
        return check
    }

    /// The check for a rollback, against which only a front page's server error counts.
    var lenient: PageCheck? { watch == nil ? withBaseline(.doubtful("")) : nil }

    /// Describes how the page is worse than before the release, or returns nil if it is not.
    package func regression(in outcome: Outcome) -> String? {
        switch outcome {
        case .good: return nil
        case .doubtful(let problem): return wasDoubtful == true ? nil : problem
        case .failed(let problem): return watch.map { "the watch `\($0)` failed: \(problem)" } ?? problem
        }
    }
}
