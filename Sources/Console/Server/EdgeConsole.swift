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

/// What people and jobs ask of Trivet itself through the edge. It reads strangers' bytes without any privilege, and the agent
/// hears of what is in order alone.
package enum EdgeConsole {
    /// Returns after SIGTERM or SIGINT.
    ///
    /// - Parameters:
    ///   - socket: where the edge passes requests on.
    ///   - agent: where the agent listens to it.
    ///   - name: under which people open the console; nil where they do not.
    package static func run(socket: String, agent: String, name: String?) async throws {
        // Who reaches the socket on this host reaches the edge as well, which passes the same on.
        umask(0)
        NIOSingletons.groupLoopCountSuggestion = 1
        NIOSingletons.blockingPoolThreadCountSuggestion = 1
        var logger = Logger(label: "trivet") { label in StreamLogHandler.standardError(label: label) }
        // A connection that breaks is news for nobody.
        logger.logLevel = .critical
        let http = HTTPClient(eventLoopGroupProvider: .singleton, configuration: configuration)
        defer { http.shutdown { _ in } }
        let router = Router(context: Visit.self)
        Relay(agent: Wire(http: http, socket: agent, deadline: .seconds(30))).addRoutes(to: router)
        let console = name.map { name in
            let quick = Wire(http: http, socket: agent, deadline: .seconds(6))
            let patient = Wire(http: http, socket: agent, deadline: .seconds(430))
            return ConsoleServer(
                source: HostSource(agent: quick, orders: patient),
                login: PasskeyLogin(name: name, agent: quick)
            )
        }
        console?.addRoutes(to: router)
        let application = Application(
            router: router,
            configuration: .init(address: .unixDomainSocket(path: socket)),
            logger: logger
        )
        try await withThrowingTaskGroup(of: Void.self) { group in
            if let console { group.addTask { await console.work() } }
            group.addTask { try await application.runService() }
            // The server ends with a signal, the console's work never.
            try await group.next()
            group.cancelAll()
        }
    }

    /// Logs that are followed each hold a connection to the agent, and may be silent for hours.
    private static var configuration: HTTPClient.Configuration {
        var configuration = HTTPClient.Configuration()
        configuration.connectionPool.concurrentHTTP1ConnectionsPerHostSoftLimit = 256
        configuration.connectionPool.retryConnectionEstablishment = false
        configuration.httpVersion = .http1Only
        return configuration
    }
}

/// What may be asked. Jobs call an address when they start, succeed or fail, with whatever method their tools have; Grafana asks for
/// numbers.
struct Relay: Sendable {
    let agent: Wire

    func addRoutes(to router: Router<Visit>) {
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

    private static var silence: Response { text("the agent of this host does not answer: try again\n", 503) }

    private static func text(_ text: String, _ status: Int, type: String = "text/plain; charset=utf-8") -> Response {
        Response(
            status: .init(code: status),
            headers: [.contentType: type, .cacheControl: "no-store"],
            body: .init(byteBuffer: ByteBuffer(string: text))
        )
    }
}
