import AsyncHTTPClient
import Engines
import Escaping
import Foundation
import HTTPTypes
import Hummingbird
import Logging
import NIOCore
import NIOEmbedded
import Systems
import TestSupport
import Testing

@testable import Agent
@testable import Console
@testable import Estate

/// The console's real routes, connected to the agent's real handlers over a Unix socket.
@Suite(.testClock) struct LoginServerTests {
    private struct Browser {
        let router = Hummingbird.Router(context: ConsoleRequestContext.self)

        init(socket: String) {
            let wire = Wire(http: HTTPClient.shared, socket: socket, deadline: .seconds(3600))
            let login = PasskeyLogin(name: LoginFixture.console, agent: wire)
            ConsoleServer(source: HostSource(agent: wire, slowAgent: wire), login: login).addRoutes(to: router)
            LoginServer(login: login, agent: LoginClient(agent: wire)).addRoutes(to: router)
        }

        func send(
            _ url: String,
            _ headers: [String: String] = [:],
            method: HTTPRequest.Method = .get,
            body: String = ""
        ) async throws
            -> Response
        {
            let rest = url.trimmingBytePrefix("https://")
            let path = "/" + (rest.bytes(after: "/") ?? "")
            var head = HTTPRequest(method: method, scheme: "http", authority: rest.bytes(before: "/"), path: path)
            for (name, value) in headers {
                if let field = HTTPField.Name(name) { head.headerFields[field] = value }
            }
            let request = Request(head: head, body: RequestBody(buffer: ByteBuffer(string: body)))
            return try await router.buildResponder().respond(to: request, context: Self.context())
        }

        /// Sends Caddy's question about a navigation, with some headers replaced.
        func check(_ changes: [String: String] = [:]) async throws -> Response {
            let usual = [
                "Trivet-Route": "photos.example", "Trivet-Method": "GET", "Trivet-Uri": "/a%20b?c=d&e=f+g",
                "Sec-Fetch-Mode": "navigate",
            ]
            return try await send("Photos.example:8443/gate/check?", usual.merging(changes) { $1 })
        }

        private static func context() -> ConsoleRequestContext {
            ConsoleRequestContext(source: .init(channel: EmbeddedChannel(), logger: Logger(label: "test")))
        }
    }

    private func withBrowser(
        hasGate: Bool = true,
        peers: [Peers.Peer] = [],
        _ body: (Browser, LoginFixture) async throws -> Void
    ) async throws {
        let host = await LoginFixture()
        let socket = "/tmp/gate-\(UUID().uuidString.lowercased()).sock"
        defer { try? FileManager.default.removeItem(atPath: socket) }
        let router = Hummingbird.Router(context: BasicRequestContext.self)
        if hasGate {
            LoginHandlers(routeLogin: host.routeLogin, peers: Peers(all: peers, http: ScriptedNetwork.silent))
                .addRoutes(to: router)
        }
        let (started, signal) = AsyncStream.makeStream(of: Void.self)
        var logger = Logger(label: "test")
        logger.logLevel = .critical
        let application = Application(
            router: router,
            configuration: .init(address: .unixDomainSocket(path: socket)),
            onServerRunning: { _ in signal.finish() },
            logger: logger
        )
        let server = Task {
            defer { signal.finish() }
            try await application.run()
        }
        defer { server.cancel() }
        for await _ in started {}
        try await body(Browser(socket: socket), host)
    }

    @Test func `two tabs log in at once, return to their port and page, and log out`() async throws {
        try await withBrowser { browser, host in
            let tabs = [try await browser.check(), try await browser.check()]
            #expect(tabs[0].cookie.bytes(before: "=") != tabs[1].cookie.bytes(before: "="))
            #expect(try await browser.check(["Cookie": tabs[0].cookie]).cookie == tabs[0].cookie)
            var jar = ["Cookie": "a=b; \(tabs[0].cookie); \(tabs[1].cookie)"]
            var pass = ""
            for tab in tabs {
                #expect(try await browser.send(tab.field("Location")).code == 401)
                let back = try await browser.send(tab.field("Location"), ["Cookie": "__Host-trivet=\(host.session())"])
                #expect(try await browser.send(back.field("Location")).code == 403)
                let entered = try await browser.send(back.field("Location"), jar)
                #expect(entered.field("Location") == "https://photos.example:8443/a%20b?c=d&e=f+g")
                #expect(entered.field("Set-Cookie").contains("Secure; HttpOnly; SameSite=Lax; Path=/"))
                pass = entered.cookie
            }
            jar = ["Cookie": pass]
            let leave = "photos.example/.trivet/leave"
            #expect(try await browser.send(leave, jar, method: .post).code == 403)
            let admitted = try await browser.check(jar)
            #expect([admitted.field("Remote-User"), admitted.field("Remote-Groups")] == ["bob", "trustees"])
            TestClock.current.advance(seconds: 2 * 86400)
            #expect(try await browser.check(jar).code == 303)
            jar["Trivet-Method"] = "POST"
            jar["Sec-Fetch-Site"] = "same-origin"
            #expect(try await browser.check(jar).code == 204)
            #expect(try await browser.send(leave, jar, method: .post).code == 200)
            #expect(try await browser.check(jar).code == 401)
        }
    }

    @Test(arguments: [false, true])
    func `a logout on all devices says so if another host has not confirmed it`(hasSilentPeer: Bool) async throws {
        let silent = Peers.Peer(name: "osprey", address: "127.0.0.1", base: "http://127.0.0.1:1")
        try await withBrowser(peers: hasSilentPeer ? [silent] : []) { browser, host in
            let session = host.session("ann")
            let headers = [
                "Cookie": "__Host-trivet=\(session)", "Origin": "https://\(LoginFixture.console)",
                "Sec-Fetch-Site": "same-origin",
            ]
            let response = try await browser.send(
                "\(LoginFixture.console)/leave",
                headers,
                method: .post,
                body: "everywhere=1"
            )
            #expect(response.code == (hasSilentPeer ? 200 : 303))
            #expect(response.field("Set-Cookie").contains("Max-Age=0"))
            #expect(await host.routeLogin.sessions.visitor(session) == nil)
        }
    }

    @Test func `requests of a script keep a login alive for weeks, until its device logs out`() async throws {
        try await withBrowser { browser, host in
            var cookie = "__Host-trivet-pass=\(await host.enter(host.ticket()))"
            for _ in 0..<4 {
                TestClock.current.advance(seconds: 6 * 86400)
                let response = try await browser.check(["Cookie": cookie, "Sec-Fetch-Mode": "cors"])
                #expect(response.code == 204)
                cookie = response.field("Trivet-Renewal").bytes(before: ";")
            }
            #expect(try await browser.check(["Cookie": cookie]).field("Trivet-Renewal") == "absent")
            await host.routeLogin.sessions.leave(host.session(), everywhere: false)
            #expect(try await browser.check(["Cookie": cookie, "Sec-Fetch-Mode": "cors"]).code == 401)
        }
    }

    @Test func `a service worker is replaced by an empty one only for a browser without a login`() async throws {
        try await withBrowser { browser, host in
            var update = ["Service-Worker": "script", "Sec-Fetch-Dest": "serviceworker"]
            let withoutLogin = try await browser.check(update)
            #expect(withoutLogin.code == LoginPass.ownAnswerStatus)
            update["Cookie"] = "__Host-trivet-pass=\(await host.enter(host.ticket()))"
            #expect(try await browser.check(update).code == 204)
        }
    }

    @Test(arguments: [
        ("https://app.shop.example", true), ("https://shop.test", true), ("https://till.shop.example", false),
        ("https://mixed.example", false), ("https://a.weather.example", false), ("http://app.shop.example", false),
        ("https://app.shop.example:8080", false), ("null", false), ("https://staff.shop.example", false),
    ])
    func `a preflight is answered only for another name of the same stack with the same login`(
        origin: String,
        passes: Bool
    )
        async throws
    {
        try await withBrowser { browser, _ in
            let headers = [
                "Trivet-Route": "api.shop.example", "Trivet-Method": "OPTIONS", "Origin": origin,
                "Access-Control-Request-Method": "PUT",
            ]
            let response = try await browser.send("api.shop.example/gate/check?", headers)
            #expect(response.code == (passes ? LoginPass.ownAnswerStatus : 401))
            #expect(response.field("Access-Control-Allow-Origin") == (passes ? origin : "absent"))
        }
    }

    @Test func `a login is shared once with the stack's other names, and only from its own page`() async throws {
        try await withBrowser { browser, host in
            let name = "app.shop.example"
            let pass = await host.enter(host.ticket(name: name), name: name)
            guard case .tickets(let tickets) = await host.routeLogin.decide(.share(name: name, pass: pass)) else {
                Issue.record("there are no tickets")
                return
            }
            #expect(Array(tickets.keys) == ["api.shop.example"])
            let query = "/.trivet/share?ticket=\(tickets["api.shop.example"] ?? "")"
            func post(to site: String, from origin: String) async throws -> Response {
                try await browser.send(site + query, ["Origin": "https://\(origin)"], method: .post)
            }
            #expect(try await post(to: "api.shop.example", from: "till.shop.example").code == 403)
            #expect(try await post(to: "till.shop.example", from: name).code == 403)
            let shared = try await post(to: "api.shop.example", from: name).cookie.bytes(after: "=") ?? ""
            #expect(await host.check(shared, route: "api.shop.example", name: "api.shop.example") != .needsLogin)
            #expect(try await post(to: "api.shop.example", from: name).code == 403)
        }
    }

    @Test func `a pass ends when the key that signs logins is replaced`() async {
        let host = await LoginFixture()
        let pass = await host.enter(host.ticket())
        let sessions = LoginSessions(
            name: LoginFixture.console,
            seal: TokenSigner(key: Secret("new")),
            people: host.people
        )
        let rotated = RouteLogin(sessions: sessions, rules: host.routeLogin.rules)
        #expect(await host.check(pass) != .needsLogin)
        #expect(await rotated.check(route: LoginFixture.name, name: LoginFixture.name, pass: pass) == .needsLogin)
    }

    @Test func `a visitor over plain HTTP begins the login over HTTPS`() async throws {
        try await withBrowser { browser, _ in
            let start = try await browser.check(["X-Forwarded-Proto": "http"]).field("Location")
            #expect(start.hasBytePrefix("https://photos.example/.trivet/login?to="))
            #expect(try await browser.send(start).cookie.hasBytePrefix(LoginVisit.stateCookie))
        }
    }

    @Test func `only a navigation is sent to the login, and outside a form's redirects`() async throws {
        try await withBrowser { browser, _ in
            for change in [["Trivet-Method": "POST"], ["Sec-Fetch-Mode": "cors"], ["Sec-Fetch-Dest": "iframe"]] {
                let response = try await browser.check(change)
                #expect(response.code == 401)
                #expect(response.field("Refresh") == "absent")
            }
            let foreign = try await browser.check(["Trivet-Uri": "//evil.example"])
            #expect(foreign.field("Location").contains("&to=%2F&"))
            let form = try await browser.check(["Sec-Fetch-Site": "same-origin", "Trivet-Uri": "/"])
            #expect(form.code == 401)
            #expect(form.field("Refresh") == "0; url=https://photos.example:8443/.trivet/login?to=%2F")
        }
    }

    @Test func `every step refuses a foreign return path`() async throws {
        try await withBrowser { browser, host in
            let ticket = await host.ticket()
            let steps = [
                "photos.example/.trivet/login?", "\(LoginFixture.console)/pass?name=photos.example&",
                "photos.example/.trivet/enter?ticket=\(ticket)&",
            ]
            for path in [
                "", "//a.example", "/\\a.example", "/\t/a.example", "https://a.example", "@a.example", "/\r\n",
            ] {
                for step in steps {
                    let url = "\(step)to=\(Escape.url(path))"
                    let response = try await browser.send(url, ["Cookie": "__Host-trivet-state-1=state"])
                    #expect(response.code == 400, "\(url)")
                }
            }
        }
        for site in ["photos.example:1@a.example", "a.example/photos.example", ":443"] {
            #expect(LoginSite(site) == nil)
        }
    }

    @Test func `a person without groups gets an empty header, and without a decision nobody passes`() async throws {
        for hasGate in [true, false] {
            try await withBrowser(hasGate: hasGate) { browser, host in
                let pass = await host.enter(host.ticket("ann"))
                let response = try await browser.check(["Cookie": "__Host-trivet-pass=\(pass)"])
                #expect(response.code == (hasGate ? 204 : 503))
                #expect(response.field("Remote-Groups") == (hasGate ? "" : "absent"))
            }
        }
    }

    @Test func `a guest is refused at every path of the console`() async throws {
        let open: Set<String> = ["trivet.css", "trivet.js", "favicon.ico", "join", "enter", "leave", "pass", ".trivet"]
        try await withBrowser { browser, host in
            let headers = ["Cookie": "__Host-trivet=\(host.session())", "Sec-Fetch-Site": "same-origin"]
            #expect(browser.router.routes.count > 20)
            for route in browser.router.routes {
                let parts = route.path.description.splitBytes(at: "/")
                if open.contains(parts.first ?? "") { continue }
                let filled: [String] = parts.map { $0.containsByte(of: ":{") ? "restart" : $0 }
                let url = LoginFixture.console + "/" + filled.joined(separator: "/")
                let response = try await browser.send(url, headers, method: route.method)
                #expect(response.code == 403, "\(url)")
            }
        }
    }
}

extension Response {
    fileprivate var code: Int { status.code }
    fileprivate var cookie: String { field("Set-Cookie").bytes(before: ";") }
    fileprivate func field(_ name: String) -> String { HTTPField.Name(name).flatMap { headers[$0] } ?? "absent" }
}
