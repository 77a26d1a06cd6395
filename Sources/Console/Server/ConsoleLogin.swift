import Escaping
import HTTPTypes
import Hummingbird

/// Who looks at a page.
package struct Visitor: Sendable, Equatable {
    package enum Rights: Sendable {
        /// The operator at the machine that the estate is kept on.
        case all
        /// Restarts, pauses and moves services.
        case services
        case reading
    }

    /// Empty on the operator's own machine.
    package var name = ""
    package var rights = Rights.all
    /// By which hosts know who it is; empty where they are asked over SSH.
    package var session = ""
    /// For the browser to keep instead of what it has.
    var cookie: String?
}

/// Lets people in, and tells who they are.
protocol ConsoleLogin: Sendable {
    /// Another name may be another site's way to ask in a visitor's name (DNS rebinding).
    func isOwn(_ authority: String?) -> Bool
    /// Nil for somebody who is not known; throws where that cannot be told now.
    func visitor(_ request: Request) async throws -> Visitor?
    /// What somebody sees who is not known.
    func stranger(_ request: Request) async -> Response
    func addRoutes(to router: Router<Visit>)
}

extension ConsoleLogin {
    /// No other site's form or script.
    func isOwnSite(_ request: Request) -> Bool {
        guard isOwn(request.head.authority) else { return false }
        if let site = HTTPField.Name("Sec-Fetch-Site").flatMap({ request.headers[$0] }) { return site == "same-origin" }
        let origin = request.headers[.origin]?.splitBytes(at: "/").last
        return origin != nil && isOwn(origin)
    }
}
