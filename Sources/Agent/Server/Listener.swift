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
import SwiftASN1
import Systems
import X509

/// One place where the agent listens; when it cannot be bound yet, such as an address that is not there, it tries on.
/// Its queue stays at the 256 connections of the library: in a longer one more peers would wait in vain behind silent clients.
struct Listener: Service {
    enum Place: Sendable {
        /// Its owner alone may connect, and root.
        case socket(String, owner: String = "root")
        case network(address: String, port: Int, tls: TLSChannelConfiguration)
    }

    let place: Place
    /// What it answers.
    let router: @Sendable () -> Router<BasicRequestContext>
    let logger: Logger
    var clock: any Clock<Duration> = ContinuousClock()

    func run() async throws {
        var backoff = Backoff(first: .milliseconds(500))
        while true {
            do {
                try await application().run()
                return
            } catch is CancellationError {
                return
            } catch {
                logger.warning("cannot listen yet", metadata: ["where": "\(name)", "problem": "\(error)"])
            }
            let pause = backoff.next()
            let isOver = await cancelWhenGracefulShutdown { (try? await clock.sleep(for: pause)) == nil }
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
                    Logger.agent.attempt("giving \(path) to its owner") {
                        try HostFile.give(path, mode: "0600", owner: owner, group: "root")
                    }
                },
                logger: quiet
            )
        case .network(let address, let port, let tls):
            let handshakes = Handshakes()
            // Peers close their idle connections sooner.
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

    /// The server logs each connection that breaks; that is news for nobody.
    private var quiet: Logger {
        var logger = logger
        logger.logLevel = .critical
        return logger
    }
}
