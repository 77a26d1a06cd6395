import Escaping
import HTTPTypes
import Hummingbird

/// Authenticates the console's users.
protocol ConsoleLogin: Sendable {
    /// Whether a request's host name is the console's own. Rejecting other names prevents DNS rebinding.
    func isOwn(_ authority: String?) -> Bool
    /// Returns the logged-in user, or nil if there is none. Throws if the session cannot be checked now.
    func visitor(_ request: Request) async throws -> Visitor?
    /// Returns the response for a user who is not logged in.
    func loginResponse(_ request: Request) async -> Response
    func addRoutes(to router: Router<ConsoleRequestContext>)
}

extension ConsoleLogin {
    /// Whether the request comes from the console's own origin. This check prevents cross-site request forgery.
    func isSameOrigin(_ request: Request) -> Bool {
        guard isOwn(request.head.authority) else { return false }
        if let site = HTTPField.Name("Sec-Fetch-Site").flatMap({ request.headers[$0] }) { return site == "same-origin" }
        let origin = request.headers[.origin]?.splitBytes(at: "/").last
        return origin != nil && isOwn(origin)
    }
}
