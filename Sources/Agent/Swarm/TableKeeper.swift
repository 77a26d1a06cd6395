import AgentAPI
import Engines
import Logging
import Platform
import Systems

/// Knows the routing table: from the local manager, else from a peer, else what it was last.
actor TableKeeper {
    /// The table for those who cannot wait.
    nonisolated let board = TableBoard()
    /// Raised when the table may have changed; the edge feeder waits for it.
    nonisolated let changed = WakeSignal()
    /// Raised when the Swarm should be asked now; the refresher waits for it.
    nonisolated let wanted = WakeSignal()
    /// Raised when the Swarm has told of itself; ``TaskCare`` waits for it.
    nonisolated let heard = WakeSignal()
    /// Raised after each reading of the Swarm, for ``VolumeGroupsPart``.
    nonisolated let snapshotTaken = WakeSignal()

    /// When something happened last, here or on another host.
    nonisolated let stirred = NewsBoard(ContinuousClock.now)

    private let reader: SwarmReader
    private let ports: PortCache
    private let peers: Peers
    private let store: TableStore
    private let journal: Journal
    private let suspects: Suspects
    private let logger: Logger
    private var table: RoutingTable?
    /// What was known before this start. Ports may have changed runner since, so nobody is sent there until it is confirmed.
    private var stored: RoutingTable?
    private var isTold = false
    private var departures = Departures()
    private var lingering = Lingering()
    private var pace = Pace()
    private var reading: SwarmReader.Reading?
    private var lastFull: Timestamped<[ServiceStatus]>?
    private var listed: Timestamped<[Docker.Container]>?
    private var failures: [String: TaskFailures] = [:]
    private var seenFailures: [String: Set<String>] = [:]
    private var published: RoutingTable?
    private(set) var lastPass: ContinuousClock.Instant = .now
    /// Why the table is not fresh; nil when it is.
    private(set) var problem: String?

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

    /// Nil while nothing was ever heard of the Swarm: then Caddy is left alone.
    func current() -> RoutingTable? {
        table.map { lingering.serving($0, now: .now) }?.without(departures.current(now: .now)).avoiding(
            suspects.current
        )
    }

    /// Services of the last reading, for the metrics; nil on a worker.
    func lastReading() -> SwarmReader.Reading? { reading }

    /// Whether the host with this address was the Swarm's leader at the last reading.
    func isLeader(_ address: String) -> Bool {
        reading?.nodes.contains { $0.leader && $0.address == address } ?? false
    }

    func taskFailures() -> [String: TaskFailures] { failures }

    /// - Parameter address: of the host that says so, which is believed of its own tasks alone; nil for this one.
    func depart(_ ids: [String], on address: String? = nil) {
        let others = (table?.routes ?? []).flatMap(\.upstreams).filter { address != nil && $0.address != address }
        let foreign = Set(others.flatMap { [$0.task, $0.container ?? $0.task] })
        departures.note(ids.filter { !foreign.contains($0) }, now: .now)
        publish()
    }

    /// The same tasks, but what is thought of their hosts has changed.
    func reconsider() { publish() }

    func arrive(_ id: String) { departures.forget(id) }

    /// Something happened: ask soon, and often for a while.
    func stir() {
        pace.note(.now)
        stirred.put(.now)
        wanted.raise()
    }

    /// Returns at once while something moves; else when something happens, or after so long.
    func awaitStir(upTo duration: Duration) async throws {
        let subscription = stirred.enrol()
        defer { stirred.leave(subscription.number) }
        if interval() >= .seconds(1) { try await subscription.signal.wait(upTo: duration) }
    }

    func interval() -> Duration {
        let isSettled = problem == nil && suspects.current.isEmpty && reading?.isSettled == true
        return pace.interval(now: .now, isUpdating: reading?.isUpdating ?? false, isSettled: isSettled)
    }

    /// All runs, and nothing has happened for a minute: what was seen within it still holds.
    var isAtRest: Bool { interval() == Pace.rest }

    /// Waits for the beat; while all rests, for the next full minute.
    nonisolated func doze(_ beat: Duration) async throws {
        let end = Beat.next(.seconds(60), after: .now)
        repeat { try await Beat.wait(beat) } while await isAtRest && .now < end
    }

    /// Nil unless all rests.
    func restingServices() -> [ServiceStatus]? { isAtRest ? lastFull?.value : nil }

    /// This host's.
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
            await adopt(fresh)
            problem = nil
            snapshotTaken.raise()
        } catch let failure as Docker.Failure where failure.code == .notManager {
            reading = nil
            await askPeers(because: failure)
        } catch {
            problem = "\(error)"
            await askPeers(because: error)
        }
    }

    private func adopt(_ fresh: SwarmReader.Reading) async {
        count(fresh.failures, crashes: fresh.crashes)
        if let before = reading, fresh.nodes.contains(where: { $0.leader && $0.address == reader.settings.address }) {
            for change in SwarmChanges.between(before, fresh) {
                await journal.note(what: change.what, subject: change.subject, detail: change.detail)
            }
        }
        reading = fresh
        heard.raise()
        let computed = RoutingTable.compute(from: fresh.view)
        lingering.note(computed, after: table, now: .now)
        take(computed)
    }

    private func take(_ new: RoutingTable) {
        table = new
        stored = nil
        isTold = true
        publish()
    }

    /// The last table is kept whatever happens: an old one serves, an empty one does not.
    private func askPeers(because reason: any Error) async {
        if let fresh: RoutingTable = await peers.first(EdgeAPI.table.query("local", true)) {
            problem = nil
            return take(fresh)
        }
        logger.debug("no manager tells of the routes", metadata: ["reason": "\(reason)"])
        guard let stored else { return }
        table = stored.confirmed(by: await ports.asked())
        isTold = true
        publish()
    }

    private func publish() {
        guard isTold else { return }
        let now = current()
        guard now != published else { return }
        published = now
        board.put(now)
        changed.raise()
        if let table { store.write(table) }
    }

    private func count(_ fresh: [String: Set<String>], crashes: Set<String>) {
        for (service, tasks) in fresh {
            // What failed before the agent started is not counted: the metric tells of now.
            if let seen = seenFailures[service] {
                let new = tasks.subtracting(seen)
                failures[service, default: TaskFailures()].all += new.count
                failures[service, default: TaskFailures()].crashes += new.intersection(crashes).count
            }
            seenFailures[service] = tasks
        }
    }
}

/// How many tasks of a service failed, and how many of these had begun to run.
struct TaskFailures: Equatable {
    var all = 0
    var crashes = 0
}
