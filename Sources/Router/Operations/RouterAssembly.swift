import Logging
import NIOCore
import NIOPosix
import RouterProtocol
import ServiceLifecycle
import UnixSignals

/// Creates the router's services in dependency order and runs them.
struct RouterAssembly {
    let logger: Logger
    let services: [any Service]

    init(settings: RouterSettings, path: String, group: MultiThreadedEventLoopGroup, logger: Logger) throws {
        self.logger = logger
        let rules: LoadedRouterSettings
        do {
            rules = try LoadedRouterSettings(settings)
        } catch {
            throw RouterMain.Misconfigured(
                description: "cannot load the router's certificates: \(error); run `trivet apply`"
            )
        }
        let fleet = ClusterMembership(settings)
        let workers = RouterWorkers(group: group, rules: rules, fleet: fleet, logger: logger)
        fleet.attachWorkers(workers.all)
        let config = CurrentSettings(rules)
        var services: [any Service] = [
            HealthCheckService(fleet: fleet, config: config, group: group, logger: logger),
            Reloader(path: path, workers: workers, fleet: fleet, config: config, logger: logger),
        ]
        services.append(Listener(settings: settings, workers: workers, fleet: fleet, group: group, logger: logger))
        if let path = settings.control {
            let answers = ControlEndpoints(workers: workers, fleet: fleet)
            services.append(ControlSocket(path: path, answers: answers, fleet: fleet, group: group, logger: logger))
        }
        self.services = services
    }

    func run() async throws {
        var configuration = ServiceGroupConfiguration(
            services: services.map { .init(service: $0) },
            gracefulShutdownSignals: [.sigterm, .sigint],
            logger: logger
        )
        configuration.maximumGracefulShutdownDuration = .seconds(25)
        try await ServiceGroup(configuration: configuration).run()
    }
}

/// Holds one ``RouterWorker`` per event loop. A worker may only be accessed from its own loop.
struct RouterWorkers: Sendable {
    let all: [NIOLoopBound<RouterWorker>]
    private let byLoop: [ObjectIdentifier: NIOLoopBound<RouterWorker>]

    init(group: MultiThreadedEventLoopGroup, rules: LoadedRouterSettings, fleet: ClusterMembership, logger: Logger) {
        var all: [NIOLoopBound<RouterWorker>] = []
        let view = fleet.view
        for (index, loop) in group.makeIterator().enumerated() {
            // Create the worker on its event loop, the only thread that may use it.
            let made = try? loop.submit {
                NIOLoopBound(
                    RouterWorker(loop: loop, index: index, rules: rules, view: view, fleet: fleet, logger: logger),
                    eventLoop: loop
                )
            }.wait()
            guard let made else { continue }
            all.append(made)
            loop.scheduleRepeatedTask(
                initialDelay: RouterWorker.maintenanceInterval,
                delay: RouterWorker.maintenanceInterval
            ) { _ in
                made.value.tidy()
            }
        }
        self.all = all
        byLoop = Dictionary(all.map { (ObjectIdentifier($0.eventLoop), $0) }) { first, _ in first }
    }

    func worker(of loop: any EventLoop) -> RouterWorker? { byLoop[ObjectIdentifier(loop)]?.value }
}
