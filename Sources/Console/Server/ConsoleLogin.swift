import Escaping
import HTTPTypes
import Hummingbird

/// A logged-in user of the console.
package struct Visitor: Sendable, Equatable {
    package enum Rights: Sendable {
        /// Full access, for the operator who runs `trivet console` locally.
        case all
        /// Permission to manage services, for example to restart, pause or move them.
        case services
        case reading
    }

    /// The user's name. It is empty in the local console.
    package var name = ""
    package var rights = Rights.all
    /// The session token that identifies the user to the agents. It is empty in the local console, which uses SSH.
    package var session = ""
    /// A renewed session cookie to send to the browser.
    var cookie: String?
}

/// Authenticates the console's users.
protocol ConsoleLogin: Sendable {
    /// Whether a request's host name is the console's own. Rejecting other names prevents DNS rebinding.
    func isOwn(_ authority: String?) -> Bool
    /// Returns the logged-in user, or nil if there is none. Throws if the session cannot be checked now.
    func visitor(_ request: Request) async throws -> Visitor?
    /// Returns the response for a user who is not logged in.
    func stranger(_ request: Request) async -> Response
    func addRoutes(to router: Router<Visit>)
}

extension ConsoleLogin {
    /// Whether the request comes from the console's own origin. This check prevents cross-site request forgery.
    func isOwnSite(_ request: Request) -> Bool {
        guard isOwn(request.head.authority) else { return false }
        if let site = HTTPField.Name("Sec-Fetch-Site").flatMap({ request.headers[$0] }) { return site == "same-origin" }
        let origin = request.headers[.origin]?.splitBytes(at: "/").last
        return origin != nil && isOwn(origin)
    }
}
