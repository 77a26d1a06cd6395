import Escaping

/// Follows the redirects of one ``PageCheck`` as a new visitor would, and judges the last response. The caller sends
/// the requests.
package struct PageVisit: Sendable {
    private static let redirectLimit = 10
    private static let redirectStatuses = [301, 302, 303, 307, 308]

    /// The address to request next.
    package private(set) var target: PageAddress
    private let check: PageCheck
    private let scope: ProbeScope
    private var redirects = 0
    /// The cookies by host and name. Login pages often redirect until their session cookie comes back.
    private var jar: [String: [String: String]] = [:]

    /// - Parameter scope: the pages that may be requested. A redirect to another page ends the visit.
    package init?(_ check: PageCheck, within scope: ProbeScope) {
        guard let target = PageAddress(check.address), scope.contains(target) else { return nil }
        self.target = target
        self.check = check
        self.scope = scope
    }

    /// The headers of the next request. The edge trusts `X-Forwarded-Proto` from its own host, so the application sees
    /// an HTTPS request where it asked for one.
    package var headers: [(String, String)] {
        var all = [("Host", target.host), ("User-Agent", "trivet-update"), ("X-Forwarded-Proto", target.scheme)]
        if let cookies = jar[target.host] { all.append(("Cookie", cookies.values.sorted().joined(separator: "; "))) }
        return all
    }

    /// Adds a cookie to the requests for the current host name.
    package mutating func add(cookie: String) {
        let host = target.host
        jar[host, default: [:]][cookie.bytes(before: "=")] = cookie.bytes(before: ";")
    }

    package var withoutResponse: PageCheck.Outcome { .failed("\(target.shown) did not respond") }

    /// Takes the response from ``target``. Returns nil if it leads to another request.
    package mutating func receive(status: Int, location: String?, cookies: [String], body: String) -> PageCheck.Outcome?
    {
        guard check.status == nil, Self.redirectStatuses.contains(status), let location else {
            return outcome(status: status, body: body)
        }
        guard let next = PageAddress(location, relativeTo: target), scope.contains(next) else {
            if check.content == nil { return .good }
            return .failed("\(target.shown) redirected out of its stack")
        }
        guard redirects < Self.redirectLimit else { return unrendered("\(target.shown) redirected in a loop") }
        for cookie in cookies { add(cookie: cookie) }
        redirects += 1
        target = next
        return nil
    }

    private func outcome(status: Int, body: String) -> PageCheck.Outcome {
        guard isExpected(status) else {
            let problem = "\(target.shown) responded with \(status)"
            return status >= 500 ? .failed(problem) : unrendered(problem)
        }
        guard let content = check.content, !content.isEmpty, !body.containsBytes(content) else { return .good }
        return .failed("\(target.shown) lacks the expected text")
    }

    private func isExpected(_ status: Int) -> Bool {
        if let expected = check.status { return status == expected }
        // A front page may ask for a login, or limit the rate of these very requests.
        if check.watch == nil, status == 401 || status == 429 { return true }
        return (200..<300).contains(status)
    }

    private func unrendered(_ problem: String) -> PageCheck.Outcome {
        check.watch == nil ? .doubtful(problem) : .failed(problem)
    }
}
