import AgentAPI
import HTTPTypes
import Hummingbird
import Systems

/// The API through which the console process logs people in to the console and to routes.
struct LoginHandlers: Sendable {
    let routeLogin: RouteLogin
    var peers = Peers(all: [])

    private var sessions: LoginSessions { routeLogin.sessions }

    /// Adds only the routes that decide requests to sites.
    func addGateRoutes(to router: Router<BasicRequestContext>) {
        router.serve(ConsoleAPI.checkRouteLogin) { call in
            let query = call.request.uri.queryParameters
            func value(_ name: Substring) -> String { query[name].map(String.init) ?? "" }
            return await routeLogin.check(
                route: value("route"),
                name: value("name"),
                pass: value("pass"),
                operatorPass: value("operator")
            )
        }
        router.serve(ConsoleAPI.routeLogin) { call in await routeLogin.decide(try await call.body()) }
    }

    func addRoutes(to router: Router<BasicRequestContext>) {
        addSessionRoutes(to: router)
        addGateRoutes(to: router)
        router.serve(ConsoleAPI.guest) { call in
            guard let guest = await routeLogin.guest(try call.parameter("session")) else {
                throw AgentResponses.Refusal(.unauthorized, "this is not a guest's session")
            }
            return guest
        }
    }

    private func addSessionRoutes(to router: Router<BasicRequestContext>) {
        router.serve(ConsoleAPI.challenge) { _ in sessions.challenge() }
        router.accept(ConsoleAPI.checkLink) { call in
            let link = try await call.body()
            do throws(LoginSessions.Refusal) {
                try await sessions.check(link)
            } catch {
                throw AgentResponses.Refusal(.forbidden, error.words, isPlainText: true)
            }
        }
        router.serve(ConsoleAPI.logIn) { call in
            guard let answer = try? await call.body() else {
                throw AgentResponses.Refusal(.badRequest, "this is not a valid passkey response", isPlainText: true)
            }
            do throws(LoginSessions.Refusal) {
                return try await sessions.enter(answer)
            } catch {
                throw AgentResponses.Refusal(.forbidden, error.words, isPlainText: true)
            }
        }
        router.serve(ConsoleAPI.visitor) { call in
            guard let visitor = await sessions.visitor(try call.parameter("session")) else {
                throw AgentResponses.Refusal(.unauthorized, "this session has expired", isPlainText: true)
            }
            return visitor
        }
        router.accept(ConsoleAPI.logOut) { call in
            await sessions.leave(try call.parameter("session"), everywhere: false)
        }
        router.accept(ConsoleAPI.logOutEverywhere) { call in
            try await logOutEverywhere(try call.parameter("session"))
        }
    }

    /// Ends all sessions of a person, and fails with the names of the hosts whose own list does not show that.
    private func logOutEverywhere(_ session: String) async throws {
        guard let person = await sessions.holder(ofSession: session)?.person else { return }
        await sessions.leave(session, everywhere: true)
        let round = await sessions.people.content.rounds[person, default: 0]
        let behind = await peers.ask(ConsoleAPI.people).filter { ($0.value?.rounds[person] ?? 0) < round }
        guard !behind.isEmpty else { return }
        let names = behind.map(\.peer.name).joined(separator: ", ")
        throw AgentResponses.Refusal(
            .serviceUnavailable,
            "Your other devices may still be logged in on \(names).",
            isPlainText: true
        )
    }
}
