import FoundationEssentials
import Logging
import NIOCore
import NIOPosix
import RouterProtocol
import Systemd
import UnixSignals

/// The entry point of the router for PostgreSQL, a proxy on each host between applications and the primary.
package struct PostgresRouterMain: Sendable {
    package struct Misconfigured: Error, CustomStringConvertible {
        package var description: String
    }

    /// The time that sessions get to finish their transactions when the router stops. New clients wait meanwhile.
    private static let drainTimeout = Duration.seconds(4)

    private let loop: any EventLoop
    private let router: NIOLoopBound<PostgresRouter>

    /// Serves the sockets that systemd has passed, until SIGTERM or SIGINT. SIGHUP reloads the settings.
    package static func run(settingsPath: String) async throws {
        let environment = ProcessInfo.processInfo.environment
        let sockets = ServiceManager.sockets(environment)
        guard !sockets.isEmpty else {
            throw Misconfigured(description: "the router got no socket; start it with systemd")
        }
        let logger = Logger(label: "trivet-postgres-router") { StreamLogHandler.standardError(label: $0) }
        let signals = await UnixSignalsSequence(trapping: .sighup, .sigterm, .sigint)
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let main = try await PostgresRouterMain(try read(settingsPath), on: group.next(), logger: logger)
        var listeners: [any Channel] = []
        for socket in sockets { listeners.append(try await main.bootstrap.withBoundSocket(socket).get()) }
        ServiceManager.notify("READY=1", environment: environment)
        for await signal in signals {
            guard signal == .sighup else { break }
            do { try await main.reload(try read(settingsPath)) } catch {
                logger.error("the previous settings stay in effect", metadata: ["problem": "\(error)"])
            }
        }
        for listener in listeners { try? await listener.close() }
        try await main.stop()
        try await group.shutdownGracefully()
    }

    init(_ settings: PostgresRouterSettings, on loop: any EventLoop, logger: Logger) async throws {
        self.loop = loop
        router = try await loop.submit {
            NIOLoopBound(try PostgresRouter(settings, on: loop, logger: logger), eventLoop: loop)
        }.get()
    }

    var bootstrap: ServerBootstrap {
        ServerBootstrap(group: loop)
            .childChannelInitializer { [router] channel in
                channel.eventLoop.makeCompletedFuture { try router.value.accept(channel) }
            }
    }

    func reload(_ settings: PostgresRouterSettings) async throws {
        try await loop.submit { try router.value.reload(settings) }.get()
    }

    func stop() async throws {
        try await loop.submit { router.value.drain() }.get()
        let end = ContinuousClock.now + Self.drainTimeout
        while ContinuousClock.now < end, try await loop.submit({ router.value.hasSessions }).get() {
            try await Task.sleep(for: .milliseconds(20))
        }
        try await loop.submit { router.value.stop() }.get()
    }

    private static func read(_ path: String) throws -> PostgresRouterSettings {
        do {
            return try JSONDecoder().decode(PostgresRouterSettings.self, from: Data(contentsOf: URL(filePath: path)))
        } catch {
            // The decoder's message could quote a password.
            throw Misconfigured(description: "cannot load the router's settings \(path); run `trivet apply`")
        }
    }
}
