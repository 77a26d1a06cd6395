import Engines
import Hosts
import Logging
import ServiceLifecycle
import Synchronization
import Systems

/// Keeps the local Caddy serving the routes: loads them when they changed, and again when Caddy restarted.
struct EdgeFeeder: Service {
    let caddy: Caddy.Client
    let keeper: TableKeeper
    let port: Int
    let resolverPort: Int
    let adminSocket: String
    var wayIn = WayIn()
    var certificates = CertificateBoard()
    /// Where the edge takes what is asked of Trivet itself.
    var console: String?
    var updateToken: String?
    let health: EdgeHealth
    let logger: Logger

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var memory = Memory()
            var backoff = Backoff()
            while !Task.isCancelled {
                var pause = Duration.seconds(5)
                do {
                    try await feed(&memory)
                    health.note(nil)
                    backoff.reset()
                } catch is CancellationError {
                    return
                } catch {
                    if health.problem == nil { logger.warning("Caddy is not fed", metadata: ["problem": "\(error)"]) }
                    health.note("\(error)")
                    memory = Memory()
                    pause = backoff.next()
                }
                guard (try? await Beat.wait(for: keeper.changed, pause)) != nil else { return }
            }
        }
    }

    struct Memory {
        /// What it was given.
        var loaded: String?
        /// What Caddy gave back right after it was loaded; the same again means that nothing changed.
        var echo: [UInt8]?
        /// What that was made of.
        var table: RoutingTable?
        var certificates: EdgeCertificates?
        var forwardedStacks: Set<String> = []
    }

    /// `trivet move` leaves an empty file for each stack whose visitors an old server may forward.
    private static func forwardedStacks() -> Set<String> {
        let servers = (try? FileSystem.names(in: OldServerLinks.directory)) ?? []
        return Set(servers.flatMap { (try? FileSystem.names(in: "\(OldServerLinks.directory)/\($0)/stacks")) ?? [] })
    }

    /// Caddy asks for the tasks itself, so it is loaded only for other routes: each load costs a busy one a request or two.
    func feed(_ memory: inout Memory) async throws {
        guard let table = await keeper.current() else { return }
        let known = certificates.certificates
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
                forwardedStacks: forwarded
            )
        if memory.loaded == text, let echo = memory.echo, try await caddy.configuration() == echo { return }
        memory.loaded = nil
        try await caddy.load(text)
        // Remembered only once Caddy has given it back, so that a failure in between loads it again.
        memory.echo = try await caddy.configuration()
        memory.loaded = text
        health.loads.add(1, ordering: .relaxed)
        logger.info("routes loaded", metadata: ["routes": "\(table.routes.count)"])
    }
}

/// Whether Caddy does what it is told, for status and metrics.
final class EdgeHealth: Sendable {
    private let state = Mutex<String?>("Caddy was not asked yet")
    let loads = Atomic<Int>(0)

    var problem: String? { state.withLock { $0 } }
    func note(_ problem: String?) { state.withLock { $0 = problem } }
}
