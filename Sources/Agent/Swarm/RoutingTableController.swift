import AgentAPI
import Engines
import Logging
import Planning
import Platform
import Systems
import Timeouts

/// Maintains the routing table. It reads from the local Swarm manager, and falls back to a peer and then to the last
/// known table.
actor RoutingTableController {
    /// A copy of the routing table for synchronous readers.
    nonisolated let board = SharedRoutingTable()
    /// Raised when the routing table may have changed. ``CaddyController`` then updates Caddy.
    nonisolated let changed = WakeSignal()
    /// Raised to make ``TableRefresher`` poll the Swarm immediately.
    nonisolated let wanted = WakeSignal()
    /// Raised when a new reading of the Swarm is available, for ``TaskWatchdog``.
    nonisolated let readingAvailable = WakeSignal()
    /// Raised after each reading of the Swarm, for ``VolumeGroupsPart``.
    nonisolated let snapshotTaken = WakeSignal()

    /// The time of the last event on this or another host.
    nonisolated let lastActivity = ObservableValue(TaskClock.now)

    private let reader: SwarmReader
    private let ports: PortCache
    private let peers: Peers
    private let store: TableStore
    private let journal: Journal
    private let suspects: Suspects
    private let logger: Logger
    private var table: RoutingTable?
    /// The table saved by the previous agent. Its ports may belong to other containers by now, so they get no traffic
    /// until they are confirmed.
    private var stored: RoutingTable?
    private var isTableConfirmed = false
    private var departures = StoppingTasks()
    private var lingering = DrainingUpstreams()
    private var early = EarlyUpstreams()
    private var newRoutes = NewRoutes()
    private var pace = PollingPolicy()
    private var reading: SwarmReader.Reading?
    private var lastFull: Timestamped<[ServiceStatus]>?
    private var listed: Timestamped<[Docker.Container]>?
    private var failures: [String: TaskFailures] = [:]
    private var seenFailures: [String: Set<String>] = [:]
    private var published: RoutingTable?
    private(set) var lastPass: TaskClock.Instant = .now
    /// The reason why the routing table is stale, or nil if it is current.
    private(set) var problem: String?
    /// The reason why the routes' rules cannot be read. The table then follows the tasks, but gains no routes.
    private(set) var rulesProblem: String?
    private var areRulesStale = true

    init(
        reader: SwarmReader,
        ports: PortCache,
        peers: Peers,
        store: TableStore,
        journal: Journal,
        suspects: Suspects = Suspects(),
        logger: Logger
    ) {
        self.reader = reader
        self.ports = ports
        self.peers = peers
        self.store = store
        self.journal = journal
        self.suspects = suspects
        self.logger = logger
        stored = store.read()
        table = stored
    }

    /// Returns the routing table, excluding tasks that are stopping or on unresponsive hosts. Returns nil if the Swarm
    /// has never been read, and Caddy is then left unchanged.
    func current() -> RoutingTable? {
        guard let table else { return nil }
        let serving = lingering.serving(early.adding(to: table, now: .now), now: .now)
        return serving.without(departures.current(now: .now)).avoiding(suspects.current).preferringProvenTasks
    }

    /// Returns the latest reading of the Swarm, or nil on a worker node.
    func lastReading() -> SwarmReader.Reading? { reading }

    /// Whether the host with this address was the Swarm's leader at the last reading.
    func isLeader(_ address: String) -> Bool {
        reading?.nodes.contains { $0.leader && $0.address == address } ?? false
    }

    nonisolated var isFailingOver: Bool { !suspects.current.isEmpty }

    func taskFailures() -> [String: TaskFailures] { failures }

    /// Removes stopping tasks from the routing table.
    ///
    /// - Parameter address: the reporting peer, which may only remove its own tasks. It is nil for this host.
    func markStopping(_ ids: [String], on address: String? = nil) {
        let others = (table?.routes ?? []).flatMap(\.upstreams).filter { address != nil && $0.address != address }
        let foreign = Set(others.flatMap { [$0.task, $0.container ?? $0.task] })
        departures.note(ids.filter { !foreign.contains($0) }, now: .now)
        publish()
    }

    /// Adds healthy tasks to the routing table.
    ///
    /// - Parameter address: the reporting peer, which may only add its own tasks. It is nil for this host.
    func markHealthy(_ tasks: [HealthyTask], on address: String? = nil) {
        guard let view = reading?.view else { return }
        for task in tasks { early.note(task, on: address ?? reader.settings.address, in: view, now: .now) }
        publish()
    }

    /// Publishes the routing table again after the set of unresponsive hosts has changed.
    func republish() { publish() }

    func markStarted(_ id: String) { departures.forget(id) }

    /// Records an event, which triggers an immediate poll of the Swarm and faster polling for a while.
    func noteActivity() {
        pace.note(.now)
        lastActivity.put(.now)
        wanted.raise()
    }

    /// Makes the next poll read the routes' rules.
    func markRulesStale() { areRulesStale = true }

    /// Waits for the next event or the timeout. It returns immediately during an update or just after an event.
    func awaitActivity(upTo duration: Duration) async throws {
        let subscription = lastActivity.subscribe()
        defer { lastActivity.leave(subscription.number) }
        if interval() >= .seconds(1) { try await subscription.signal.wait(upTo: duration) }
    }

    func interval() -> Duration {
        let isCurrent = problem == nil && rulesProblem == nil
        let isSettled = isCurrent && suspects.current.isEmpty && reading?.isSettled == true
        return pace.interval(now: .now, isUpdating: reading?.isUpdating ?? false, isSettled: isSettled)
    }

    /// Whether all tasks are running and there has been no event for a minute. Data cached in that minute is still
    /// valid.
    var isAtRest: Bool { interval() == PollingPolicy.rest }

    /// Waits for the next timer tick. While the Swarm is idle, it keeps waiting until the next full minute.
    nonisolated func waitForNextCheck(_ beat: Duration) async throws {
        let end = SharedTimer.next(.seconds(60), after: .now)
        repeat { try await SharedTimer.wait(beat) } while await isAtRest && .now < end
    }

    /// Returns the cached services if the Swarm is idle, and nil otherwise.
    func cachedServicesIfIdle() -> [ServiceStatus]? { isAtRest ? lastFull?.value : nil }

    /// Lists this host's containers. The list is cached while the Swarm is idle.
    func containers() async throws -> [Docker.Container] {
        if isAtRest, let listed, listed.age < .seconds(55) { return listed.value }
        let fresh = Timestamped(at: .now, value: try await reader.docker.containers())
        listed = fresh
        return fresh.value
    }

    func refresh() async {
        lastPass = .now
        do {
            let full = lastFull.map { $0.age > .seconds(30) } ?? true
            var fresh = try await reader.read(full: full)
            fresh.view = await ports.complete(fresh.view)
            if full { lastFull = Timestamped(value: fresh.services) }
            let computed = RoutingTable.compute(from: fresh.view)
            await adopt(fresh, computed)
            problem = nil
            snapshotTaken.raise()
            // The tasks are published by now, so a failover never waits for the rules.
            let haveRoutesChanged = table?.routes != computed.routes
            if areRulesStale || haveRoutesChanged || full { await readRules(for: computed) }
        } catch let failure as Docker.Failure where failure.code == .notManager {
            reading = nil
            rulesProblem = nil
            await askPeers(because: failure)
        } catch {
            problem = "\(error)"
            await askPeers(because: error)
        }
    }

    private func adopt(_ fresh: SwarmReader.Reading, _ computed: RoutingTable) async {
        count(fresh.failures, crashes: fresh.crashes)
        let isLeader = fresh.nodes.contains { $0.leader && $0.address == reader.settings.address }
        var changes: [SwarmChanges.Change] = []
        if let before = reading, isLeader { changes = SwarmChanges.between(before, fresh) }
        changes = newRoutes.revise(changes, routes: computed.routes, now: .now)
        for change in changes where isLeader {
            await journal.note(what: change.what, subject: change.subject, detail: change.detail)
        }
        reading = fresh
        readingAvailable.raise()
        early.settle(with: fresh.view, now: .now)
        lingering.note(computed, after: table, now: .now)
        table = table?.withTasks(of: computed)
        publish()
    }

    /// Reads the rules, and publishes the routes with them. Guards are stored before their routes and outlive them, so
    /// rules that are read after the services cover every route.
    private func readRules(for computed: RoutingTable) async {
        areRulesStale = false
        do {
            let revision = try await StoredRules.read(from: reader.docker)
            let known = table?.rulesNumber ?? 0
            guard revision.number >= known else {
                throw Failure(.failed, "the Swarm config \(StoredRules.configPrefix)\(known) is missing")
            }
            rulesProblem = nil
            take(computed.applying(revision))
        } catch {
            if rulesProblem == nil {
                logger.warning("cannot read the routes' rules", metadata: ["problem": "\(error)"])
            }
            rulesProblem = (error as? Failure)?.what ?? "\(error)"
            areRulesStale = true
            if let table { take(table) }
        }
    }

    private func take(_ new: RoutingTable) {
        table = new
        stored = nil
        isTableConfirmed = true
        publish()
    }

    /// Fetches the routing table from a peer. If none responds, the last table stays, because a stale table is better
    /// than an empty one.
    private func askPeers(because reason: any Error) async {
        if let fresh: RoutingTable = await peers.first(EdgeAPI.table.query("local", true)) {
            problem = nil
            return take(table?.following(fresh) ?? fresh)
        }
        logger.debug("no Swarm manager returned the routing table", metadata: ["reason": "\(reason)"])
        guard let stored else { return }
        table = stored.confirmed(by: await ports.asked())
        isTableConfirmed = true
        publish()
    }

    private func publish() {
        guard isTableConfirmed else { return }
        let now = current()
        guard now != published else { return }
        published = now
        board.put(now)
        changed.raise()
        if let table { store.write(table) }
    }

    private func count(_ fresh: [String: Set<String>], crashes: Set<String>) {
        for (service, tasks) in fresh {
            // Do not count failures from before the agent started, because the metric shows current problems.
            if let seen = seenFailures[service] {
                let new = tasks.subtracting(seen)
                failures[service, default: TaskFailures()].all += new.count
                failures[service, default: TaskFailures()].crashes += new.intersection(crashes).count
            }
            seenFailures[service] = tasks
        }
    }
}

/// Counts a service's failed tasks. `crashes` counts only those that had started.
struct TaskFailures: Equatable {
    var all = 0
    var crashes = 0
}
