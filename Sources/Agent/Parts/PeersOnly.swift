import Engines
import FoundationEssentials
import Hummingbird
import NIOCore
import Systems

/// Refuses orders that no agent gives another.
struct PeersOnly: RouterMiddleware {
    typealias Context = BasicRequestContext

    let orders: Set<String>

    @concurrent func handle(
        _ request: Request,
        context: Context,
        next: @concurrent (Request, Context) async throws -> Response
    ) async throws -> Response {
        guard request.method == .get || orders.contains(request.uri.path) else {
            return try Answers.json(Answers.Message(message: Self.refusal.message), status: Self.refusal.status)
        }
        return try await next(request, context)
    }

    static let refusal = Answers.Refusal(.forbidden, "orders are taken on the host's own socket alone")
}
