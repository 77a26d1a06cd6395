import FoundationEssentials
import HTTPTypes
import Hummingbird
import Logging
import NIOCore

/// Authenticates users with a one-time link that is printed in the terminal running `trivet console`.
struct LinkLogin: ConsoleLogin {
    let port: Int
    let say: @Sendable (String) -> Void
    private let login = Shared(LocalSessions())

    func isOwn(_ authority: String?) -> Bool { LocalSessions.isOwn(authority, port: port) }

    func visitor(_ request: Request) async -> Visitor? {
        isOwn(request.head.authority) && login.value.knows(LocalSessions.cookie("trivet", in: request.headers[.cookie]))
            ? Visitor() : nil
    }

    func loginResponse(_ request: Request) async -> Response {
        printLink()
        let text: HTML = """
            <p>This console belongs to the person who started it. The terminal where <code>trivet console</code> runs has just printed a login link.</p>
            """
        return ConsoleServer.page(Frame.plain("Login required", text), status: .unauthorized)
    }

    func printLink() {
        let now = Date().timeIntervalSince1970
        guard let code = login.change({ $0.open(LocalSessions.word(), now: now) }) else { return }
        say("http://127.0.0.1:\(port)/enter#\(code)")
    }

    func addRoutes(to router: Router<ConsoleRequestContext>) {
        router.add(middleware: SameUserMiddleware(port: port))
        router.get("enter") { request, _ in
            isOwn(request.head.authority)
                ? ConsoleServer.page(Frame.plain("Log in", Self.form)) : ConsoleServer.refusal
        }
        router.post("enter") { request, _ in
            guard isSameOrigin(request) else { return ConsoleServer.refusal }
            let body = try await request.body.collect(upTo: 1024)
            return enter(String(buffer: body))
        }
    }

    private func enter(_ form: String) -> Response {
        let word = form.hasPrefix("code=") ? String(form.dropFirst(5)) : ""
        let visitor = LocalSessions.word()
        guard login.change({ $0.enter(word, as: visitor, now: Date().timeIntervalSince1970) }) else {
            printLink()
            let text: HTML =
                "<p>This link was already used or has expired. The terminal has just printed another one.</p>"
            return ConsoleServer.page(Frame.plain("Invalid link", text), status: .forbidden)
        }
        var response = Response(status: .seeOther, headers: [.location: "/"])
        response.headers[.setCookie] = "trivet=\(visitor); HttpOnly; SameSite=Lax; Path=/"
        return response
    }

    private static let form: HTML = """
        <form method="post" action="/enter"><label>Login code (the part of the printed link after #): <input name="code" autocomplete="off"></label>
        <button class="button main">Log in</button></form>
        """
}
