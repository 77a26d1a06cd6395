import Hosts
import Logging
import Planning
import Systems
import Timeouts

/// Watches this host's member of PostgreSQL. It moves the primary away from a drained host, keeps etcd's leader with
/// the primary, and repairs a member that is stuck.
actor PostgresCaretaker: CancellableService {
    private static let interval = Duration.seconds(15)
    /// The time for which a response of Patroni outlasts later timeouts.
    private static let validity = Duration.seconds(30)

    /// The latest report, or nil if the estate has no PostgreSQL.
    nonisolated let report = ObservableValue<HostPostgres?>(nil)

    private let host: String
    private let config: @Sendable () -> PostgresCluster?
    private let drainedAddresses: @Sendable () async -> Set<String>
    private let journal: Journal
    private let logger: Logger
    private let etcd = EtcdClient { try await Shell.run($0) }
    private let patroni = PatroniClient { try await Shell.run($0) }
    private var figures: Timestamped<PostgresFigures?>?
    private var lastServer: Timestamped<PostgresServer?>?
    private var hasTimedOut = false
    private var stuck = StuckMember()
    private var handover: Task<Void, any Error>?

    init(
        _ context: AgentContext,
        config: @escaping @Sendable () -> PostgresCluster?,
        drainedAddresses: @escaping @Sendable () async -> Set<String>
    ) {
        host = context.settings.host
        journal = context.journal
        logger = context.logger
        self.config = config
        self.drainedAddresses = drainedAddresses
    }

    func work() async {
        var last: Timestamped<[String]>?
        while (try? await SharedTimer.wait()) != nil {
            guard let cluster = config() else {
                report.put(nil)
                continue
            }
            let addresses = await drainedAddresses()
            let drained = cluster.members.filter { addresses.contains($0.address) }.map(\.host)
            if let last, last.value == drained, last.age < Self.interval { continue }
            last = Timestamped(value: drained)
            await tend(cluster, drained: drained)
        }
    }

    private func tend(_ cluster: PostgresCluster, drained: [String]) async {
        if cluster.hosts.contains(host), figures.map({ $0.age > .seconds(55) }) ?? true {
            let client = PostgresClient(PostgresLogin()) { try await Shell.run($0) }
            figures = Timestamped(value: try? await client.value(of: PostgresFigures.query, within: 10))
        }
        let before = report.value?.server
        var server = await refresh()?.server
        if hasTimedOut { server = await refresh(within: 10)?.server }
        guard cluster.isReplicated, cluster.hosts.contains(host) else { return }
        let hasBetterHost = server?.synchronousStandbys.contains { !drained.contains($0) } == true
        if server?.isPrimary == true, drained.contains(host), hasBetterHost {
            await logger.attempt("moving PostgreSQL's primary away from a drained host") { try await leave() }
        }
        if server?.isStreaming == true, before?.isStreaming == true {
            await logger.attempt("moving etcd's leader to PostgreSQL's primary") { try await passEtcdLead() }
        }
        await repairIfStuck(server, in: cluster)
    }

    /// Reads the member's state now. The usual timeout is shorter than the time for which `trivet status` waits. After
    /// a timeout, a recent response of Patroni still counts, because a busy host's server goes on working.
    @discardableResult
    func refresh(within seconds: Double = 1) async -> HostPostgres? {
        guard let cluster = config() else { return nil }
        var new = HostPostgres(members: cluster.hosts)
        if cluster.hosts.contains(host) {
            async let health = etcd.health(within: seconds)
            var isSilent = false
            do { new.server = try await patroni.server(within: seconds) } catch {
                isSilent = (error as? Failure)?.kind == .timeout
            }
            if !isSilent { lastServer = Timestamped(value: new.server) }
            if isSilent, let lastServer, lastServer.age < Self.validity { new.server = lastServer.value }
            if new.server?.isReady != true {
                new.candidates = try? await etcd.keys(mayBeStale: true, within: 0.3).candidates
            }
            let hasQuorum: Bool? = await health
            hasTimedOut = isSilent
            new.hasQuorum = hasQuorum ?? false
            new.isSlow =
                (isSilent && new.server == nil) || (hasQuorum == nil && new.server?.isReady == true) ? true : nil
            new.figures = figures?.value ?? nil
        }
        report.put(new)
        return new
    }

    /// Hands the primary's role to a standby. It does nothing on a standby or a single member.
    func leave() async throws {
        let task = handover ?? Task { try await switchOver() }
        handover = task
        defer { handover = nil }
        try await task.value
    }

    private func switchOver() async throws {
        guard let cluster = config(), cluster.isReplicated, cluster.hosts.contains(host) else { return }
        guard let successor = try await PrimaryHandover(from: host, run: { try await Shell.run($0) }).perform() else {
            return
        }
        await journal.note(what: "primary moved", subject: "PostgreSQL", detail: "from \(host) to \(successor)")
    }

    /// If etcd's leader were lost alone, its election could make a healthy primary step down.
    private func passEtcdLead() async throws {
        guard try await etcd.identity().isLeader, let primary = try await etcd.keys().leader?.value, primary != host,
            let target = try await etcd.members().first(where: { $0.name == primary })
        else { return }
        try await etcd.handLead(to: target.id)
    }

    private func repairIfStuck(_ server: PostgresServer?, in cluster: PostgresCluster) async {
        var (activity, hasPrimary): ([String], Bool) = ([], false)
        if server?.isReady == false, let lines = await logger.run(PostgresCommands.activity)?.lines {
            (activity, hasPrimary) = (lines, await self.hasPrimary(in: cluster))
        }
        guard stuck.isStuck(server, activity: activity, hasPrimary: hasPrimary, now: TaskClock.now.elapsed) else {
            return
        }
        do {
            let aside = try await Shell.check(PostgresCommands.setAside).lines.last ?? ""
            let detail = "it did not follow the primary, and copies its data again; the old data is in \(aside)"
            await journal.note(what: "PostgreSQL repaired", subject: host, detail: detail)
        } catch {
            await journal.note(
                what: "PostgreSQL is stuck",
                subject: host,
                detail: Failure.of(error).words ?? "\(error)"
            )
        }
    }

    /// Whether another member holds the lock, and confirms that it is the primary.
    private func hasPrimary(in cluster: PostgresCluster) async -> Bool {
        guard let leader = try? await etcd.keys().leader?.value, leader != host,
            let address = cluster.address(of: leader)
        else { return false }
        return (try? await PatroniClient(at: address) { try await Shell.run($0) }.server())?.isPrimary == true
    }
}
