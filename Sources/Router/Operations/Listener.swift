import FoundationEssentials
import Glibc
import Logging
import NIOCore
import NIOPosix
import RouterProtocol
import ServiceLifecycle
import Systemd

/// Accepts client connections on the router's TCP and Unix sockets, and drains the sessions at shutdown.
struct Listener: Service {
    let settings: RouterSettings
    let workers: RouterWorkers
    let fleet: ClusterMembership
    let group: MultiThreadedEventLoopGroup
    let logger: Logger

    func run() async throws {
        let environment = ProcessInfo.processInfo.environment
        var channels: [any Channel] = []
        let kept = ServiceManager.sockets(environment)
        for descriptor in kept { channels.append(try await listen(descriptor)) }
        if kept.isEmpty {
            for place in settings.listen { channels.append(try await listen(place)) }
        }
        let places = channels.compactMap(\.localAddress).map { $0.pathname ?? "\($0.ipAddress ?? ""):\($0.port ?? 0)" }
        logger.info("listening", metadata: ["places": "\(places.joined(separator: ", "))"])
        ServiceManager.notify("READY=1", environment: environment)
        try? await gracefulShutdown()
        // Draining can take longer than the systemd unit's stop timeout, so extend the timeout.
        ServiceManager.notify("STOPPING=1\nEXTEND_TIMEOUT_USEC=30000000", environment: environment)
        for channel in channels { try? await channel.close() }
        await drain()
    }

    private func listen(_ place: RouterSettings.Place) async throws -> any Channel {
        switch place {
        case .network(let address, let port):
            return try await bootstrap(isLocal: false).bind(host: address, port: port).get()
        case .socket(let path):
            let channel = try await bootstrap(isLocal: true)
                .bind(unixDomainSocketPath: path, cleanupExistingSocketFile: true).get()
            // Any local user may connect, because the database password controls access.
            _ = unsafe chmod(path, 0o777)
            return channel
        }
    }

    /// Accepts connections on a socket inherited through systemd's socket activation.
    private func listen(_ descriptor: Int32) async throws -> any Channel {
        try await bootstrap(isLocal: ServiceManager.isLocal(descriptor)).withBoundSocket(descriptor).get()
    }

    private func bootstrap(isLocal: Bool) -> ServerBootstrap {
        let workers = workers
        let fleet = fleet
        return ServerBootstrap(group: group)
            .serverChannelOption(.backlog, value: 1024)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.maxMessagesPerRead, value: 1)
            .childChannelOption(
                .recvAllocator,
                value: AdaptiveRecvByteBufferAllocator(minimum: 1024, initial: 2048, maximum: 65536)
            )
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    guard let worker = workers.worker(of: channel.eventLoop) else {
                        throw ChannelError.ioOnClosedChannel
                    }
                    if !isLocal { try channel.syncOptions?.setOption(.tcpOption(.tcp_nodelay), value: 1) }
                    let session = Self.session(channel, worker, fleet, isLocal: isLocal)
                    try channel.pipeline.syncOperations.addHandler(session)
                }
            }
    }

    private static func session(
        _ channel: any Channel,
        _ worker: RouterWorker,
        _ fleet: ClusterMembership,
        isLocal: Bool
    )
        -> Session
    {
        let demand = worker.rules.settings.tls?.clients ?? .off
        let client = isLocal ? "localhost" : channel.remoteAddress?.ipAddress ?? "unknown"
        return Session(
            id: fleet.registry.arrived(worker: worker.index),
            worker: worker,
            client: client,
            transport: .init(
                offersTLS: worker.rules.clientTLS != nil,
                demandsTLS: demand == .required && !isLocal,
                isPrivate: isLocal,
                client: client
            )
        )
    }

    /// Waits up to 20 seconds for the sessions to finish their statements and transactions.
    private func drain() async {
        for worker in workers.all { worker.eventLoop.execute { worker.value.drain() } }
        let end = ContinuousClock.now + .seconds(20)
        while fleet.registry.count > 0, ContinuousClock.now < end {
            guard (try? await Task.sleep(for: .milliseconds(50))) != nil else { return }
        }
    }
}
