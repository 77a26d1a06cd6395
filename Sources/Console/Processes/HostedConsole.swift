import Engines
import HTTPTypes
import Hummingbird
import Systems

/// The console on a host. The users without a limit share one ``ConsoleServer``. Each limited user has their own, so
/// that no snapshot, report, graph or action's output is ever cached for both. A changed limit gets a new one.
struct HostedConsole: Sendable {
    private typealias Pages = RouterResponder<ConsoleRequestContext>

    private let login: PasskeyLogin
    /// A connection to the agent with a long timeout, for actions.
    private let slowAgent: Wire
    private let limitedPages = Shared<[LimitedVisitor: Pages]>([:])
    /// The servers whose background work has not started yet.
    private let newServers = AsyncStream.makeStream(of: ConsoleServer.self)

    init(name: String, agent: Wire, slowAgent: Wire) {
        login = PasskeyLogin(name: name, agent: agent)
        self.slowAgent = slowAgent
    }

    /// Runs the background work of all servers, until the task is cancelled.
    func work() async {
        await withDiscardingTaskGroup { group in
            for await server in newServers.stream { group.addTask { await server.work() } }
        }
    }

    func addRoutes(to router: Router<ConsoleRequestContext>) {
        let shared: Router<ConsoleRequestContext> = startServer(for: login)
        let sharedPages: Pages = shared.buildResponder()
        for route in shared.routes {
            let isOpen: Bool = LimitedRoutes.all.contains(route.description)
            router.on(route.path, method: route.method) { request, context -> Response in
                // The shared server checks the session again, and the agent never confirms a limited one to it.
                guard let visitor = try? await login.limitedVisitor(request) else {
                    return try await sharedPages.respond(to: request, context: context)
                }
                guard isOpen else { return Self.refusal }
                let own: Pages = pages(of: visitor, session: login.session(request) ?? "")
                return try await own.respond(to: request, context: context)
            }
        }
    }

    private func pages(of visitor: LimitedVisitor, session: String) -> Pages {
        limitedPages.change { (all: inout [LimitedVisitor: Pages]) -> Pages in
            if let known = all[visitor] { return known }
            let own = PasskeyLogin(name: login.name, agent: login.agent, limited: visitor)
            own.lastSession.change { $0 = session }
            let fresh: Pages = startServer(for: own).buildResponder()
            all[visitor] = fresh
            return fresh
        }
    }

    private func startServer(for login: PasskeyLogin) -> Router<ConsoleRequestContext> {
        let source = HostSource(
            agent: login.agent,
            slowAgent: slowAgent,
            session: login.lastSession,
            isLimited: login.limited != nil
        )
        let server = ConsoleServer(source: source, login: login)
        let router = Router(context: ConsoleRequestContext.self)
        server.addRoutes(to: router)
        newServers.continuation.yield(server)
        return router
    }

    private static var refusal: Response {
        let text: HTML = "<p>Your access is limited to some stacks. <a href=\"/\">Open their status</a>.</p>"
        return ConsoleServer.page(Frame.plain("No access", text), status: .forbidden)
    }
}
