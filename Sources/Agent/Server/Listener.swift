import FoundationEssentials
import Hosts
import Hummingbird
import HummingbirdCore
import HummingbirdTLS
import Logging
import NIOCore
import NIOSSL
import Planning
import ServiceLifecycle
import Systems
import Timeouts

/// Serves the API on one socket or port. It retries if binding fails, for example because the address is not up yet.
///
/// The backlog stays at the library's default of 256. In a longer one, more peers would wait behind idle clients.
struct Listener: Service {
    enum Place: Sendable {
        /// A Unix socket to which only its owner and root may connect.
        case socket(String, owner: String = "root")
        case network(address: String, port: Int, tls: TLSChannelConfiguration)
    }

    let place: Place
    let router: @Sendable () -> Router<BasicRequestContext>
    let logger: Logger

    func run() async throws {
        var backoff = Backoff(first: .milliseconds(500))
        while true {
            do {
                try await application().run()
                return
            } catch is CancellationError {
                return
            } catch {
                logger.warning(
                    "the agent API cannot listen yet; retrying",
                    metadata: ["where": "\(name)", "problem": "\(error)"]
                )
            }
            let pause = backoff.next()
            let isOver = await cancelWhenGracefulShutdown { (try? await TaskClock.sleep(for: pause)) == nil }
            if isOver { return }
        }
    }

    private var name: String {
        switch place {
        case .socket(let path, _): path
        case .network(let address, let port, _): "\(address):\(port)"
        }
    }

    private func application() throws -> any Service {
        switch place {
        case .socket(let path, let owner):
            return Application(
                router: router(),
                configuration: .init(address: .unixDomainSocket(path: path)),
                onServerRunning: { _ in
                    Logger.agent.attempt("setting the owner of \(path)") {
                        try HostFile.setOwnership(path, mode: "0600", owner: owner, group: "root")
                    }
                },
                logger: quiet
            )
        case .network(let address, let port, let tls):
            let handshakes = Handshakes()
            // The idle timeout is longer than the peers' own, so that the client closes first.
            let http = HTTP1Channel.Configuration(
                additionalChannelHandlers: [HandshakeLimit(handshakes)],
                idleTimeout: .seconds(90)
            )
            return Application(
                responder: SenderResponder(router: router().buildResponder()),
                server: try .tls(.http1(configuration: http), configuration: tls),
                configuration: .init(address: .hostname(address, port: port)),
                logger: quiet
            )
        }
    }

    /// A logger for critical messages only. The HTTP server would otherwise log every broken connection.
    private var quiet: Logger {
        var logger = logger
        logger.logLevel = .critical
        return logger
    }
}
