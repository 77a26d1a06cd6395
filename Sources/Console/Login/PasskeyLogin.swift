import AgentAPI
import Engines
import FoundationEssentials
import HTTPTypes
import Hummingbird
import NIOCore
import Systems

/// Authenticates users of the console on a host with passkeys. It forwards credentials to the agent for verification.
struct PasskeyLogin: ConsoleLogin {
    private static let cookie = "__Host-trivet"

    let name: String
    let agent: Wire
    /// The one limited user whom this login admits, or nil to admit the users without a limit.
    var limited: LimitedVisitor?
    /// The session that was admitted last. All that this login admits may read the same.
    let lastSession = Shared("")

    func isOwn(_ authority: String?) -> Bool { authority?.lowercased() == name }

    func visitor(_ request: Request) async throws -> Visitor? {
        guard isOwn(request.head.authority), let session = session(request) else { return nil }
        var visitor = Visitor(session: session)
        if let limited {
            guard try await limitedVisitor(request) == limited else { return nil }
            visitor.name = limited.person
            visitor.rights = limited.isReadOnly ? .reading : .services
            visitor.stacks = limited.stacks
        } else {
            guard let known = try await ask(ConsoleAPI.visitor.filling(session), session), known.role != .guest else {
                return nil
            }
            visitor.name = known.person
            visitor.rights = known.role == .operate ? .services : .reading
        }
        lastSession.change { $0 = session }
        return visitor
    }

    /// Returns the logged-in user if they are limited to some stacks.
    func limitedVisitor(_ request: Request) async throws -> LimitedVisitor? {
        guard isOwn(request.head.authority), let session = session(request) else { return nil }
        return try await ask(ConsoleAPI.limitedVisitor.limited, session)
    }

    /// Asks the agent about a session. Returns nil if the agent refuses it.
    private func ask<Value: Decodable>(_ route: AgentRoute<NoContent, Value>, _ session: String) async throws -> Value?
    {
        guard let answer = try? await agent.send(.get, route.target, headers: [(ConsoleAPI.sessionHeader, session)])
        else { throw HTTPError(.serviceUnavailable, message: "this host's agent does not respond: reload the page") }
        guard answer.status == 200 else { return nil }
        return try StatusCoding.decoder().decode(Value.self, from: Data(answer.body))
    }

    func loginResponse(_ request: Request) async -> Response {
        guard let guest = await guest(request) else { return await passkeyPrompt(title: "Log in") }
        return ConsoleServer.page(LoginPage.sites(of: guest), status: .forbidden)
    }

    private func guest(_ request: Request) async -> ConsoleGuest? {
        guard let session = session(request),
            let answer = try? await agent.send(.get, ConsoleAPI.guest.filling(session).target), answer.status == 200
        else { return nil }
        return try? StatusCoding.decoder().decode(ConsoleGuest.self, from: Data(answer.body))
    }

    func passkeyPrompt(title: String) async -> Response {
        let challenge = try? await agent.send(.get, ConsoleAPI.challenge.target).text
        let text: HTML = """
            <p data-passkey="\(challenge ?? "")"><button class="button main">Log in with a passkey</button></p><p role="status"></p>
            <p class="soft">A new device needs a link, which <code>trivet console --add NAME</code> prints.</p>
            """
        return ConsoleServer.page(Frame.plain(title, text), status: .unauthorized)
    }

    func addRoutes(to router: Router<ConsoleRequestContext>) {
        router.get("join") { request, _ in
            let text: HTML = """
                <p>Create a passkey on this device. You will then log in with your fingerprint, face or PIN.</p>
                <p data-passkey=""><button class="button main">Add this device</button></p><p role="status"></p>
                <p class="soft">A device that was added before needs no link: <a href="/">open the console</a>.</p>
                """
            return isOwn(request.head.authority)
                ? ConsoleServer.page(Frame.plain("Add a device", text)) : ConsoleServer.refusal
        }
        // Checks whether an invitation link is still valid. The link is sent in the body to keep it out of logs.
        router.post("join") { request, _ in
            guard isSameOrigin(request) else { return ConsoleServer.refusal }
            let link = try await request.body.collect(upTo: 1 << 12)
            let answer = try await agent.send(.post, ConsoleAPI.checkLink.target, body: Array(link.readableBytesView))
            return answer.status == 403
                ? ConsoleServer.answer(answer.text, type: "text/plain", status: .forbidden)
                : Response(status: .noContent)
        }
        router.post("enter") { request, _ in
            guard isSameOrigin(request) else { return ConsoleServer.refusal }
            let body = try await request.body.collect(upTo: 1 << 16)
            let answer = try await agent.send(.post, ConsoleAPI.logIn.target, body: Array(body.readableBytesView))
            guard answer.status == 200 else {
                return ConsoleServer.answer(answer.text, type: "text/plain", status: .forbidden)
            }
            return Response(status: .noContent, headers: [.setCookie: Self.sessionCookie(answer.text)])
        }
        router.post("leave") { request, _ in
            guard isSameOrigin(request) else { return ConsoleServer.refusal }
            let isEverywhere = String(buffer: try await request.body.collect(upTo: 1024)).contains("everywhere")
            return try await logOut(session(request), everywhere: isEverywhere)
        }
    }

    private func logOut(_ session: String?, everywhere: Bool) async throws -> Response {
        var response = Response(status: .seeOther, headers: [.location: "/"])
        if let session {
            let route = everywhere ? ConsoleAPI.logOutEverywhere : ConsoleAPI.logOut
            let answer = try await agent.send(.post, route.filling(session).target)
            if answer.status == 503 {
                let text: HTML = """
                    <p>\(answer.text) A host learns of the logout within a minute of reaching the others again.</p>
                    <p>If a device was stolen, ask an operator to run <code>trivet console --remove NAME</code>.</p>
                    """
                response = ConsoleServer.page(Frame.plain("Not logged out everywhere", text))
            }
        }
        response.headers[.setCookie] = "\(Self.cookie)=; Secure; HttpOnly; Path=/; Max-Age=0"
        return response
    }

    func session(_ request: Request) -> String? {
        LocalSessions.cookie(Self.cookie, in: request.headers[.cookie]).flatMap { ConsoleUsers.isPlain($0) ? $0 : nil }
    }

    /// Builds the session cookie. It uses `SameSite=Lax`, so that a user who follows a link in an alert stays logged
    /// in, and so that a site on another domain can redirect here for its login.
    private static func sessionCookie(_ session: String) -> String {
        "\(cookie)=\(session); Secure; HttpOnly; SameSite=Lax; Path=/; Max-Age=2592000"
    }
}
