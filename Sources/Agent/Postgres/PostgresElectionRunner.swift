import Logging
import ServiceLifecycle
import Systems
import Timeouts

/// Performs the actions that ``CalledElection`` decides, and logs each one that fails.
struct PostgresElectionRunner: Service {
    private enum Pace {
        case atOnce, soon
        /// Nothing is left to do until a host is lost or returns.
        case idle
    }

    /// How long the runner checks quickly after a host is lost or returns. Patroni acts by itself after that time.
    private static let urgency = Duration.seconds(30)

    let host: String
    let config: @Sendable () -> PostgresCluster?
    let member: any PostgresMemberProbe
    let suspects: Suspects
    let journal: Journal
    let logger: Logger

    func run() async throws {
        await cancelWhenGracefulShutdown {
            let signal = suspects.lost.subscribe().signal
            while !Task.isCancelled {
                if let cluster = config(), cluster.isReplicated, cluster.hosts.contains(host) {
                    await follow(cluster, wokenBy: signal)
                }
                try? await SharedTimer.wait(for: signal, .seconds(5))
            }
        }
    }

    /// Calls elections for as long as the members stay the same.
    private func follow(_ cluster: PostgresCluster, wokenBy signal: WakeSignal) async {
        guard let addresses = await logger.attempt("reading PostgreSQL's fence", { try await member.fencedAddresses() })
        else { return }
        let fenced = cluster.members.filter { addresses.contains($0.address) }.map(\.host)
        var election = CalledElection(host: host, cluster: cluster, fenced: Set(fenced))
        if fenced.count < addresses.count { await perform(.fence(election.fenced), of: &election, in: cluster) }
        var known = (lost: suspects.lost.value, since: TaskClock.now, isSettled: false)
        while !Task.isCancelled, config()?.members == cluster.members {
            let lost = suspects.lost.value
            if lost != known.lost { known = (lost, TaskClock.now, false) }
            let pace = known.isSettled ? .idle : await step(&election, in: cluster, lost: lost)
            known.isSettled = pace == .idle
            guard pace != .atOnce else { continue }
            let isUrgent = pace == .soon && known.since.duration(to: .now) < Self.urgency
            try? await SharedTimer.wait(for: signal, isUrgent ? .milliseconds(100) : .seconds(5))
        }
    }

    private func step(_ election: inout CalledElection, in cluster: PostgresCluster, lost: Set<String>) async -> Pace {
        if let action = election.urgentAction(lost: lost) {
            return await perform(action, of: &election, in: cluster) ? .atOnce : .soon
        }
        guard !election.fenced.isEmpty else { return .idle }
        async let link = try? member.link()
        guard let keys = try? await member.keys(), let link = await link else { return .soon }
        guard let action = election.action(lost: lost, keys: keys, link: link) else {
            return election.isSettled(lost: lost, keys: keys) ? .idle : .soon
        }
        return await perform(action, of: &election, in: cluster) ? .atOnce : .soon
    }

    @discardableResult
    private func perform(
        _ action: CalledElection.Action,
        of election: inout CalledElection,
        in cluster: PostgresCluster
    ) async
        -> Bool
    {
        election.willPerform(action)
        // An agent first withdraws any report of its previous run. That fails until etcd has started, and harms nobody.
        var logger = logger
        if case .withdraw = action, election.fenced.isEmpty { logger.logLevel = .critical }
        let done: Void? = await logger.attempt("calling PostgreSQL's election") {
            switch action {
            case .fence(let hosts): try await member.fence(Set(hosts.compactMap(cluster.address)))
            case .report(let change), .withdraw(let change): _ = try await member.commit(change)
            case .call(let change, let lost):
                guard try await member.commit(change) else { return }
                await journal.note(
                    what: "election called",
                    subject: "PostgreSQL",
                    detail: "its primary \(lost) is lost"
                )
            }
        }
        if done != nil { election.didPerform(action) }
        return done != nil
    }
}
