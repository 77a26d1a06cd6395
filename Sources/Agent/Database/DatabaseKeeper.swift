import Estate
import FoundationEssentials
import Hosts
import Logging
import Planning
import RouterProtocol
import ServiceLifecycle
import Systems

/// Keeps this host's member in the cluster: starts it when it is known from whom it gets what it lacks, and brings the
/// cluster back when all of it was down. Every agent looks at all members and decides by the same rules
/// (``GaleraFormation``); each does only what is its own host's to do.
actor DatabaseKeeper: Service {
    private let host: String
    private let config: @Sendable () -> DatabaseCluster?
    private let dependencies: Dependencies
    private let journal: Journal
    private let now: @Sendable () -> Int

    private var own: HostDatabase?
    private var progress = MemberProgress()
    private var lookedAt = Int.min
    private var isLooking = false
    private var pulse: Int?
    /// Somebody wants a pass now.
    private var isWanted = false
    private var seen = GaleraSeen(hosts: [:])
    private var leaderlessSince: Int?
    private var votes = VoteKeeper()
    /// An order is being carried out.
    private var isActing = false
    private var backoff = Backoff(first: .seconds(2), longest: .seconds(60))
    private var notBefore = 0
    /// Since when something would be done that may turn out to be needless.
    private var unsureSince: Int?
    /// When it was last taken out because it stood still.
    private var leftAt: Int?
    private var told: String?
    private let wake = WakeSignal()

    init(
        host: String,
        config: @escaping @Sendable () -> DatabaseCluster?,
        dependencies: Dependencies,
        journal: Journal,
        now: @escaping @Sendable () -> Int = { Seconds.now }
    ) {
        self.host = host
        self.config = config
        self.dependencies = dependencies
        self.journal = journal
        self.now = now
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            repeat { await self.pass() } while await self.pause()
        }
    }

    /// Soon while something is to be done, or when the server came or went; else now and then.
    private func pause() async -> Bool {
        let isMember = config()?.members.contains { $0.host == host } ?? false
        let isCalm = !isMember || own?.isSynced == true && own?.trouble == nil && own?.hasWork == false
        let next = now() + (isCalm ? 60 : 1)
        repeat {
            guard (try? await Beat.wait(for: wake)) != nil else { return false }
        } while !isWanted && now() < next && dependencies.pulse() == pulse && trouble == own?.trouble
        isWanted = false
        return true
    }

    /// What is wrong with the member now, without looking at it whole.
    private var trouble: String? { own.map(present)?.trouble }

    private func present(_ last: HostDatabase) -> HostDatabase {
        var state = last
        state.room = dependencies.room() ?? last.room
        state.holdsUp = dependencies.holdsUp() ? true : nil
        return state
    }

    private func want() {
        isWanted = true
        wake.raise()
    }

    /// Looks at all members, and does what is this host's to do.
    func pass() async {
        guard let cluster = config() else { return own = nil }
        guard cluster.members.contains(where: { $0.host == host }) else { return await watch(cluster) }
        await look()
        guard cluster.engine == .galera, !isActing, let own else { return }
        await watch(cluster)
        // What changed while the others were asked is looked at in the next pass.
        guard !isActing else { return }
        let formation = GaleraFormation(goal: cluster, isApply: false)
        await note(formation, own)
        switch formation.decision(seen) {
        case .act(let actions): await perform(ripe(actions.filter { $0.host == host }), formation)
        case .wait(let words):
            unsureSince = nil
            await tell("waits for \(words)")
        case .decide(let failure):
            unsureSince = nil
            await tell(failure.description)
        }
    }

    /// Nothing until what may be needless was to be done for long enough.
    private func ripe(_ actions: [GaleraFormation.Action]) -> [GaleraFormation.Action] {
        guard let certainty = actions.compactMap(certainty).max() else {
            unsureSince = nil
            return actions
        }
        let since = unsureSince ?? now()
        unsureSince = since
        guard now() - since >= certainty else { return [] }
        unsureSince = nil
        return actions
    }

    /// In seconds; nil where nothing speaks against it.
    private func certainty(_ action: GaleraFormation.Action) -> Int? {
        switch action {
        // What the others say may be a minute old: of a cluster that has just died as a whole it may be older than what this
        // member has. Who is asked looks again when the last look is more than three seconds old.
        case .setAside: 15
        // Members that were cut off find each other by themselves, as a rule within seconds.
        case .stop where leaderlessSince == nil: 60
        default: nil
        }
    }

    private func look() async {
        isLooking = true
        defer { isLooking = false }
        lookedAt = now()
        let found = dependencies.pulse()
        let member = await dependencies.look()
        // Both at once: until then what is known is of the server before.
        pulse = found
        own = member.map(present).map { progress.measure($0, now: now()) }
    }

    private func watch(_ cluster: DatabaseCluster) async {
        var hosts = await dependencies.others()
        hosts[host] = own
        if hosts.values.contains(where: \.isPrimary) {
            leaderlessSince = nil
            // The start that was voted for is done.
            votes = VoteKeeper()
        } else {
            leaderlessSince = leaderlessSince ?? now()
        }
        seen = GaleraSeen(hosts: hosts, leaderless: leaderlessSince.map { now() - $0 } ?? 0)
        seen.writer = await dependencies.writer()
    }

    /// Every member keeps what is known of forks, so that it outlives whoever noted it first.
    private func note(_ formation: GaleraFormation, _ own: HostDatabase) async {
        guard own.isSynced else { return }
        let all = Set(seen.hosts.values.flatMap(\.forks))
        let current = formation.current(all.sorted { $0.from.change < $1.from.change }, seen)
        guard Set(current) != Set(own.forks) else { return }
        await Logger.agent.attempt("noting the cluster's state") {
            try await dependencies.run(DatabaseCommands.note(current))
        }
    }

    /// Into the journal, once.
    private func tell(_ words: String) async {
        // The seconds that are left are no news.
        let news = words.filter { !$0.isNumber }
        guard told != news else { return }
        told = news
        guard !seen.hosts.values.contains(where: \.isPrimary) else { return }
        await journal.note(what: "database waits", subject: host, detail: words)
    }
}

/// What it does.
extension DatabaseKeeper {
    private func perform(_ actions: [GaleraFormation.Action], _ formation: GaleraFormation) async {
        guard !actions.isEmpty, now() >= notBefore else { return }
        isActing = true
        defer { isActing = false }
        for action in actions {
            do {
                try await perform(action)
                told = nil
                if case .join = action { continue }
                await journal.note(what: action.what, subject: host, detail: action.detail)
            } catch {
                await journal.note(
                    what: "database could not be helped",
                    subject: host,
                    detail: "\(action.change.summary): \(error)"
                )
                return await rest()
            }
        }
        // A start that fails is tried again, more and more slowly.
        if own?.unit == .failed { await rest() } else { backoff.reset() }
    }

    private func rest() async { notBefore = now() + Int(backoff.next().components.seconds) }

    private func perform(_ action: GaleraFormation.Action) async throws {
        switch action {
        case .join(_, let donors): try await run(DatabaseCommands.join(donors: donors))
        case .setAside: try await run(DatabaseCommands.setAside(DatabaseCommands.stamp(Date())))
        case .stop: try await run(DatabaseCommands.stop)
        case .leave:
            if own?.holdsUp == true {
                // One that came back and stands still again would go and come for ever.
                if let leftAt, now() - leftAt < 600 { return }
                leftAt = now()
            }
            if seen.writer == host { await dependencies.makeWay() }
            try await run(DatabaseCommands.leave)
        case .recover(_, let missing), .revive(_, let missing): try await resume(without: missing, isForced: false)
        // Those are for `apply`.
        case .bootstrap, .restart: break
        }
    }

    /// A host is gone, and its sessions would keep their locks for as long as it is away.
    func lose(_ peer: Peers.Peer) async {
        guard own?.unit == .running,
            await Logger.agent.attempt(
                "ending the database connections of \(peer.name)",
                { try await dependencies.run(DatabaseCommands.endConnections(from: peer.address)) }
            ) != nil
        else { return }
        await journal.note(what: "connections ended", subject: peer.name, detail: "it is gone, and held its locks")
    }

    /// The operator's order, or `apply`'s.
    func recover(_ order: DatabaseOrder) async throws {
        guard let cluster = config(), cluster.engine == .galera, cluster.members.contains(where: { $0.host == host })
        else {
            throw Planning.Failure(.invalid, "it has no member of a database that could be recovered", host: host)
        }
        guard !isActing else {
            throw Planning.Failure(.locked, "its agent is at work on it already", host: host, next: "trivet db status")
        }
        isActing = true
        defer { isActing = false }
        await look()
        await watch(cluster)
        try await resume(without: order.without, isForced: order.isForced)
        let note = JournalNote(
            who: order.who,
            what: "database recovered",
            subject: host,
            detail: order.without.isEmpty ? "" : "without \(order.without.joined(separator: ", "))"
        )
        await Logger.agent.attempt("recording an event") { try await journal.record(note) }
        want()
    }

    /// Recovers the cluster from this host's data, once nobody who is there votes against it.
    private func resume(without missing: [String], isForced: Bool) async throws {
        guard let own, let position = own.reached else {
            throw Planning.Failure(.refused, "it has no data to recover the cluster from", host: host)
        }
        if let writer = seen.hosts.first(where: { $0.value.isPrimary })?.key {
            throw Planning.Failure(
                .refused,
                "\(writer) can write: nothing is to be recovered",
                next: "trivet db status"
            )
        }
        let claim = DatabaseVoteRequest(host: host, position: position)
        let deadline = Date() + Double(VoteKeeper.term / 2)
        if !isForced { try await collectVotes(for: claim) }
        var forks = Array(Set(seen.hosts.values.flatMap(\.forks)))
        let gone = isForced ? seen.hosts.keys.filter { $0 != host } + missing : missing
        if !gone.isEmpty { forks.append(HostDatabase.Fork(from: position, without: Set(gone).sorted())) }
        if own.unit == .running {
            try await run(DatabaseCommands.revive(noting: forks, at: position, until: deadline))
        } else {
            if own.unit == .starting { try await run(DatabaseCommands.stop) }
            try await run(DatabaseCommands.recover(noting: forks, until: deadline))
        }
    }

    private func collectVotes(for claim: DatabaseVoteRequest) async throws {
        var refusals = [host: votes.answer(claim, own: own, now: now()).refusal]
        for other in seen.hosts.keys.sorted() where other != host && refusals.values.allSatisfy({ $0 == nil }) {
            let answer = await dependencies.ask(other, claim)
            refusals[other] = answer.map(\.refusal) ?? "it does not answer any more"
        }
        for (other, refusal) in refusals {
            guard let refusal else { continue }
            votes.release(host)
            throw Planning.Failure(
                .refused,
                "\(other) votes against it: \(refusal)",
                next: "wait a minute, then run the same command again"
            )
        }
    }

    private func run(_ command: Command) async throws {
        let result = try await dependencies.run(command)
        guard result.succeeded else {
            throw Planning.Failure(
                .refused,
                "MariaDB could not be started or stopped",
                host: host,
                words: Planning.Failure.tail(result.errors),
                next: "read `journalctl -u mariadb` on the host"
            )
        }
    }
}

/// What it tells.
extension DatabaseKeeper {
    /// This host's member as it was last seen, at rest a minute ago at most; nil where it has none, or does not know
    /// yet. Who asks does not wait: a server that hangs must not make its host look dead. But it is looked at again.
    /// Only the slow statement is read afresh, within a short deadline.
    func state() async -> HostDatabase? {
        if dependencies.isRecovering() { return .recovering(forks: own?.forks ?? []) }
        let isAtRest = own?.isSynced == true && own?.hasWork == false && now() - lookedAt > 1
        let statement = isAtRest ? await dependencies.statement() : nil
        guard var state = own.map(present) else { return nil }
        state.statement = state.statement ?? statement
        let isOther = dependencies.pulse() != pulse
        if !isLooking, !isActing, isOther || now() - lookedAt > 3 { want() }
        // What was seen of a server that is no more is no news of the one that follows: it must not be joined.
        if isOther, state.unit == .running {
            state.unit = .stopping
            state.live = nil
        }
        return state
    }

    func answer(_ claim: DatabaseVoteRequest) async -> DatabaseVote {
        if isActing { return DatabaseVote(refusal: "its agent is at work on it") }
        await look()
        return votes.answer(claim, own: own, now: now())
    }

    /// Of the whole cluster; nil in an estate without databases.
    ///
    /// - Parameters:
    ///   - hosts: what each host that answers said of its member.
    ///   - routers: what each host's router says of the writer.
    func status(_ hosts: [String: HostDatabase], routers: [String: RouterReport]) -> DatabaseStatus? {
        guard let cluster = config() else { return nil }
        let isLed = hosts.values.contains(where: \.isPrimary)
        return DatabaseStatus(
            cluster,
            hosts: hosts,
            routers: routers,
            leaderless: isLed ? 0 : leaderlessSince.map { now() - $0 } ?? 0
        )
    }
}

extension GaleraFormation.Action {
    fileprivate var what: String {
        switch self {
        case .recover, .revive: "database recovered"
        case .setAside: "database set aside"
        case .stop: "database stopped"
        case .leave: "database taken out"
        case .join, .bootstrap, .restart: "database started"
        }
    }

    fileprivate var detail: String { ([change.summary] + change.details).joined(separator: "; ") }
}
