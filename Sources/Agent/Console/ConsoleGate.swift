import AgentAPI
import Escaping
import HTTPTypes
import Hummingbird
import Systems

/// Guards the console's socket. A route needs the session of a user without a limit, unless it is listed here or
/// belongs to ``LimitedHandlers``.
struct ConsoleGate: RouterMiddleware {
    typealias Context = BasicRequestContext

    /// The routes that check a credential themselves, or that precede a login.
    private static let selfGuarded: [String] = [
        ConsoleAPI.challenge.path, ConsoleAPI.checkLink.path, ConsoleAPI.logIn.path, ConsoleAPI.visitor.path,
        ConsoleAPI.guest.path, ConsoleAPI.logOut.path, ConsoleAPI.logOutEverywhere.path, ConsoleAPI.routeLogin.path,
        ConsoleAPI.runCommand.path, TokensAPI.release.path, ImageUpdatesAPI.hook.path, MonitoringAPI.heartbeat.path,
        MonitoringAPI.heartbeatWithResult.path, "\(MonitoringAPI.prometheus.path)/**",
    ]
    static let openEndpoints: Set<String> = Set(selfGuarded.map { RouterPath($0).description })

    /// The sessions, or nil if the estate has no console.
    let sessions: LoginSessions?

    @concurrent func handle(
        _ request: Request,
        context: Context,
        next: @concurrent (Request, Context) async throws -> Response
    ) async throws -> Response {
        let endpoint: String = context.endpointPath ?? ""
        if Self.openEndpoints.contains(endpoint) || endpoint.hasBytePrefix(ConsoleAPI.limitedPrefix + "/") {
            return try await next(request, context)
        }
        guard let sessions, await sessions.visitor(request.consoleSession) != nil else {
            return AgentResponses.text("this session may not read the whole estate\n", status: .forbidden)
        }
        return try await next(request, context)
    }
}

extension Request {
    /// The session of the console user for whom the request is made. It is empty if there is none.
    var consoleSession: String { HTTPField.Name(ConsoleAPI.sessionHeader).flatMap { headers[$0] } ?? "" }
}
