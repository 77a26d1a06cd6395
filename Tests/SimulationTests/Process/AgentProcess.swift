import FoundationEssentials
import Hosts
import Hummingbird
import Logging
import ServiceLifecycle
import Timeouts

@testable import Agent
@testable import Systems

/// One run of a real ``AgentCore`` with its ``AgentParts``. It supplies the agent's clock, network, commands and probes.
final class AgentProcess: @unchecked Sendable {
    unowned let host: SimulatedHost
    unowned let world: World
    let files: AgentFiles
    private(set) var core: AgentCore?
    private(set) var responder: RouterResponder<BasicRequestContext>?
    private(set) var releases: ReleasesPart?
    private(set) var isAlive = true
    private let startedAt: Duration
    private var tasks: [Int: Task<Void, Never>] = [:]
    private var isFrozen = false
    private var delayedByFreeze: [() -> Void] = []

    init(on host: SimulatedHost, files: AgentFiles) {
        self.host = host
        self.files = files
        world = host.world
        startedAt = world.now
    }

    func start() {
        spawn { [self] in
            guard isAlive else { return }
            do {
                for service in try assemble() { run(service) }
            } catch {
                world.fail("The agent on \(host.name) cannot start: \(error)")
            }
        }
    }

    private func assemble() throws -> [any Service] {
        var settings = AgentSettings(
            estate: "simulated",
            host: host.name,
            address: host.address,
            peers: host.others.map(\.asPeer),
            edgePort: 80
        )
        if world.hasMaintenance {
            settings.upgradeWindow = World.upgradeWindow
            settings.rebalance = World.rebalanceSeconds
        }
        let core = try AgentCore(
            settings: settings,
            paths: files.paths,
            peers: Peers(settings: settings, http: self),
            host: LocalHost(
                volumes: self,
                cephMount: self,
                cephMonitor: self,
                databaseMember: self,
                postgresMember: self
            )
        )
        let assembled = AgentParts(core)
        let all = assembled.all
        let parts = try SimulatedParts.running(among: all).filter { world.shop != nil || !($0 is ReleasesPart) }
        releases = assembled.releases
        let router = Router()
        router.add(middleware: PeerAllowlist(parts: all))
        core.swarmHandlers.add(to: router)
        for part in parts { part.addRoutes(to: router, isForPeers: true) }
        self.core = core
        responder = router.buildResponder()
        world.journals.append(core.context.journal)
        return core.watchers + SimulatedParts.services(of: parts)
    }

    private func run(_ service: any Service) {
        spawn { [self] in
            try? await service.run()
            if isAlive { world.fail("\(type(of: service)) has ended, which stops the agent on \(host.name).") }
        }
    }

    /// Starts a task that belongs to this process, and ends with it.
    @discardableResult
    func spawn(_ body: @escaping @Sendable () async -> Void) -> Task<Void, Never> {
        let id = world.newID()
        let task = Task.detached { [self] in
            await TaskClock.$source.withValue(self) {
                await Shell.$standIn.withValue(self) {
                    await Logger.$agent.withValue(Logger(label: "") { _ in TimelineLog(process: self) }) {
                        await body()
                    }
                }
            }
            tasks[id] = nil
        }
        tasks[id] = task
        if !isAlive { task.cancel() }
        return task
    }

    /// Passes an event to the process as soon as it can run.
    func deliver(_ event: @escaping () -> Void) {
        host.whenRunning { [self] in
            if isFrozen { delayedByFreeze.append(event) } else { event() }
        }
    }

    func freeze() { isFrozen = true }

    func thaw() {
        isFrozen = false
        for event in delayedByFreeze { host.after(milliseconds: 0...5) { self.deliver(event) } }
        delayedByFreeze = []
    }

    /// Ends the process. Its tasks are cancelled, and nothing that they still do reaches the models.
    func kill() {
        isAlive = false
        core = nil
        releases = nil
        responder = nil
        for id in tasks.keys.sorted() { tasks[id]?.cancel() }
        thaw()
    }
}

extension AgentProcess: TimeSource {
    var now: TaskClock.Instant { TaskClock.Instant(elapsed: world.now - startedAt) }
    var date: Date { world.date }
    var uptime: Duration { host.uptime }

    func sleep(until deadline: TaskClock.Instant) async throws {
        try await wait { (reply: Reply<Void>) in world.scheduler.after(delay(until: deadline)) { reply.succeed(()) } }
    }

    func awaitTimeout(_ timeout: Duration) async throws { try await sleep(until: now + timeout) }

    func setAlarm(for deadline: TaskClock.Instant, ring: @escaping @Sendable () -> Void) {
        world.scheduler.after(delay(until: deadline)) { self.deliver(ring) }
    }

    /// Timers fire slightly late, as real ones do.
    private func delay(until deadline: TaskClock.Instant) -> Duration {
        (deadline - now) + world.scheduler.delay(milliseconds: 1...3)
    }
}

/// Copies an agent's warnings into the timeline.
private struct TimelineLog: LogHandler {
    let process: AgentProcess
    var logLevel = Logger.Level.warning
    var metadata = Logger.Metadata()

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
        guard process.isAlive else { return }
        let details = (event.metadata ?? [:]).map { "\($0.key)=\($0.value)" }.sorted().joined(separator: " ")
        process.world.note("\(process.host.name) logs: \(event.message) \(details)", kind: .agent)
    }
}
