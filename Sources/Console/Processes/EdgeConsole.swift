import AgentAPI
import AsyncHTTPClient
import Engines
import Escaping
import Glibc
import HTTPTypes
import Hummingbird
import Logging
import NIOCore
import Systems

/// The server behind Caddy on each host, which handles the console, logins, heartbeats, webhooks and releases. It parses
/// untrusted requests without privileges, and forwards only valid ones to the agent.
package enum EdgeConsole {
    /// Runs the server until it receives SIGTERM or SIGINT.
    ///
    /// - Parameters:
    ///   - socket: the Unix socket to which Caddy forwards requests.
    ///   - agent: the agent's Unix socket for the console.
    ///   - name: the console's host name, or nil to serve no pages.
    package static func run(socket: String, agent: String, name: String?) async throws {
        // The socket can be open to all local users, since they could send the same requests through Caddy.
        umask(0)
        NIOSingletons.groupLoopCountSuggestion = 1
        NIOSingletons.blockingPoolThreadCountSuggestion = 1
        var logger = Logger(label: "trivet") { label in StreamLogHandler.standardError(label: label) }
        // Broken connections are not worth logging.
        logger.logLevel = .critical
        let http = HTTPClient(eventLoopGroupProvider: .singleton, configuration: configuration(connections: 256))
        defer { http.shutdown { _ in } }
        let router = Router(context: ConsoleRequestContext.self)
        Relay(agent: Wire(http: http, socket: agent, deadline: .seconds(30))).addRoutes(to: router)
        ReleaseServer(
            agent: Wire(http: http, socket: agent, deadline: .seconds(25)),
            quickAgent: Wire(http: http, socket: agent, deadline: .seconds(6))
        ).addRoutes(to: router)
        let console = name.map { name in
            let quick = Wire(http: http, socket: agent, deadline: .seconds(6))
            let patient = Wire(http: http, socket: agent, deadline: .seconds(430))
            return HostedConsole(name: name, agent: quick, slowAgent: patient)
        }
        console?.addRoutes(to: router)
        // The logins have their own connections, so that followed logs and a site's visitors cannot starve each other.
        let loginHTTP = HTTPClient(eventLoopGroupProvider: .singleton, configuration: configuration(connections: 64))
        defer { loginHTTP.shutdown { _ in } }
        let wire = Wire(http: loginHTTP, socket: agent, deadline: .seconds(15))
        let logins = LoginServer(login: PasskeyLogin(name: name ?? "", agent: wire), agent: LoginClient(agent: wire))
        logins.addRoutes(to: router)
        let application = Application(
            router: router,
            configuration: .init(address: .unixDomainSocket(path: socket)),
            logger: logger
        )
        try await serve(application, console: console)
    }

    private static func serve(_ application: some ApplicationProtocol, console: HostedConsole?) async throws {
        let executor = EventLoopExecutor(application.eventLoopGroup.next())
        defer { withExtendedLifetime(executor) {} }
        try await withThrowingTaskGroup(of: Void.self) { group in
            if let console { group.addTask { await console.work() } }
            group.addTask(executorPreference: executor) { try await application.runService() }
            // Only the server task ever finishes, when it receives a signal.
            try await group.next()
            group.cancelAll()
        }
    }

    /// The HTTP client's settings. Each followed log holds a connection to the agent, which may be idle for hours.
    private static func configuration(connections: Int) -> HTTPClient.Configuration {
        var configuration = HTTPClient.Configuration()
        configuration.connectionPool.concurrentHTTP1ConnectionsPerHostSoftLimit = connections
        configuration.connectionPool.retryConnectionEstablishment = false
        configuration.httpVersion = .http1Only
        return configuration
    }
}

/// Forwards job heartbeats, update webhooks and Grafana's Prometheus queries to the agent. Heartbeats accept GET, HEAD
/// and POST, so that jobs can use any tool.
struct Relay: Sendable {
    let agent: Wire

    func addRoutes(to router: Router<ConsoleRequestContext>) {
        router.get("prometheus/**") { request, _ in
            let question =
                MonitoringAPI.prometheus.path + request.uri.path.trimmingBytePrefix("/prometheus")
                + (request.uri.query.map { "?\($0)" } ?? "")
            let login = request.headers[.authorization].map { [("Authorization", $0)] } ?? []
            guard let answer = try? await agent.send(.get, question, headers: login) else { return Self.silence }
            return Self.text(answer.text, answer.status, type: "application/json")
        }
        router.post("hooks/update/:token") { _, context in
            await pass([context.parameters.get("token") ?? ""], to: ImageUpdatesAPI.hook)
        }
        for method in [HTTPRequest.Method.get, .head, .post] {
            for path in ["heartbeat/:secret", "heartbeat/:secret/:word"] {
                router.on(RouterPath(path), method: method) { _, context in
                    let words = [context.parameters.get("secret"), context.parameters.get("word")].compactMap(\.self)
                    return await pass(
                        words,
                        to: words.count == 1 ? MonitoringAPI.heartbeat : MonitoringAPI.heartbeatWithResult
                    )
                }
            }
        }
    }

    private func pass(_ words: [String], to route: AgentRoute<NoContent, String>) async -> Response {
        guard words.allSatisfy(Self.isPlain) else { return Self.text("no job has this address\n", 404) }
        let filled = words.reduce(route) { route, word in route.filling(word) }
        guard let answer = try? await agent.send(.post, filled.target) else {
            return Self.silence
        }
        return Self.text(answer.text, answer.status)
    }

    static func isPlain(_ word: String) -> Bool {
        (1...64).contains(word.utf8.count)
            && word.utf8.allSatisfy { (48...57).contains($0) || (97...122).contains($0) }
    }

    private static var silence: Response { text("the agent of this host does not respond: try again\n", 503) }

    private static func text(_ text: String, _ status: Int, type: String = "text/plain; charset=utf-8") -> Response {
        Response(
            status: .init(code: status),
            headers: [.contentType: type, .cacheControl: "no-store"],
            body: .init(byteBuffer: ByteBuffer(string: text))
        )
    }
}
