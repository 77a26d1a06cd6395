import Engines
import Hosts
import Logging
import Synchronization
import Systems
import Timeouts

/// Loads the routes into the local Caddy whenever they change or Caddy restarts.
struct CaddyController: CancellableService {
    let caddy: Caddy.Client
    let tableController: RoutingTableController
    let port: Int
    let resolverPort: Int
    let adminSocket: String
    var wayIn = IngressSettings()
    var certificates = ObservableCertificates()
    /// The address at which Caddy accepts requests for Trivet itself, such as job heartbeats.
    var console: String?
    var updateToken: String?
    var takesReleases = false
    let health: EdgeHealth
    let logger: Logger

    func work() async {
        var memory = Memory()
        var backoff = Backoff()
        var throttle = ReloadThrottle()
        while !Task.isCancelled {
            var pause = Duration.seconds(5)
            do {
                let before = memory.loaded
                try await feed(&memory)
                health.note(nil)
                health.rulesNumber.store(memory.table?.rulesNumber ?? 0, ordering: .relaxed)
                backoff.reset()
                if memory.loaded != before, let routes = memory.table?.routes {
                    try await TaskClock.sleep(for: throttle.pause(afterLoading: routes.count, at: .now))
                }
            } catch is CancellationError {
                return
            } catch {
                if health.problem == nil {
                    logger.warning("cannot configure Caddy", metadata: ["problem": "\(error)"])
                }
                health.note("\(error)")
                memory = Memory(orderRound: memory.orderRound)
                pause = backoff.next()
            }
            guard (try? await SharedTimer.wait(for: tableController.changed, pause)) != nil else { return }
        }
    }

    struct Memory {
        /// The configuration that was last loaded into Caddy.
        var loaded: String?
        /// The configuration that Caddy reported right after the load. An identical report means that nothing has
        /// changed.
        var echo: [UInt8]?
        /// The routing table from which the loaded configuration was rendered, without its tasks.
        var table: RoutingTable?
        var certificates: EdgeCertificates?
        var forwardedStacks: Set<String> = []
        var orderRound = 0
    }

    /// Lists the stacks for which an old server may forward traffic to this estate during a migration. `trivet move`
    /// marks each such stack with an empty file.
    private static func forwardedStacks() -> Set<String> {
        let servers = (try? FileSystem.names(in: OldServerLinks.directory)) ?? []
        return Set(servers.flatMap { (try? FileSystem.names(in: "\(OldServerLinks.directory)/\($0)/stacks")) ?? [] })
    }

    /// Reloads Caddy only if its configuration differs, because each reload drops a request or two on a busy host. Task
    /// changes need no reload, since Caddy looks tasks up through DNS.
    func feed(_ memory: inout Memory) async throws {
        guard var table = await tableController.current()?.withoutRelayedPorts else { return }
        for index in table.routes.indices { table.routes[index].upstreams = [] }
        let known = certificates.certificates?.limited(to: wayIn.names(with: table).union(wayIn.internalNames))
        guard !wayIn.isSecure || known != nil else { return }
        let forwarded = Self.forwardedStacks()
        let isSame = memory.table == table && memory.certificates == known && memory.forwardedStacks == forwarded
        memory.forwardedStacks = forwarded
        memory.table = table
        memory.certificates = known
        let text =
            try (isSame ? memory.loaded : nil)
            ?? CaddyConfiguration.render(
                table,
                port: port,
                resolverPort: resolverPort,
                adminSocket: adminSocket,
                wayIn: wayIn,
                certificates: known ?? EdgeCertificates(),
                console: console,
                updateToken: updateToken,
                takesReleases: takesReleases,
                forwardedStacks: forwarded
            )
        let round = certificates.orderRound
        let restartsOrders = round != memory.orderRound
        if !restartsOrders, memory.loaded == text, let echo = memory.echo, try await caddy.configuration() == echo {
            return
        }
        memory.loaded = nil
        try await caddy.load(text, evenIfUnchanged: restartsOrders)
        memory.orderRound = round
        // Record the load only after reading the configuration back, so that a failure in between causes another load.
        memory.echo = try await caddy.configuration()
        memory.loaded = text
        health.loads.add(1, ordering: .relaxed)
        logger.info("routes loaded", metadata: ["routes": "\(table.routes.count)"])
    }
}

/// Tracks whether Caddy accepts its configuration, for status and metrics.
final class EdgeHealth: Sendable {
    private let state = Mutex<String?>("Caddy has not been configured yet")
    let loads = Atomic<Int>(0)
    /// The number of the stored rules that Caddy has loaded.
    let rulesNumber = Atomic<Int>(0)

    var problem: String? { state.withLock { $0 } }
    func note(_ problem: String?) { state.withLock { $0 = problem } }
}
