import Estate
import FoundationEssentials
import Hosts
import Logging
import Planning
import Systems
import Timeouts

/// Actions that start, stop and recover the local member.
extension DatabaseController {
    func perform(_ actions: [GaleraFormation.Action], _ formation: GaleraFormation) async {
        guard !actions.isEmpty, TaskClock.seconds >= notBefore else { return }
        isActing = true
        defer { isActing = false }
        for action in actions {
            do {
                try await perform(action)
                lastWaitReason = nil
                if case .join = action { continue }
                await journal.note(what: action.what, subject: host, detail: action.detail)
            } catch {
                await journal.note(
                    what: "database could not be helped",
                    subject: host,
                    detail: "\(action.change.summary): \(error)"
                )
                return await backOff()
            }
        }
        // Retry a failed start with increasing delays.
        if own?.unit == .failed { await backOff() } else { backoff.reset() }
    }

    private func backOff() async { notBefore = TaskClock.seconds + Int(backoff.next().components.seconds) }

    private func perform(_ action: GaleraFormation.Action) async throws {
        switch action {
        case .join(_, let donors): try await run(DatabaseCommands.join(donors: donors))
        case .setAside: try await run(DatabaseCommands.setAside(DatabaseCommands.stamp(TaskClock.date)))
        case .stop: try await run(DatabaseCommands.stop)
        case .leave:
            if own?.holdsUp == true {
                // Leave at most every ten minutes, or a member that keeps freezing would leave and rejoin forever.
                if let leftAt, TaskClock.seconds - leftAt < 600 { return }
                leftAt = TaskClock.seconds
            }
            if seen.writer == host { await dependencies.moveWriterAway() }
            try await run(DatabaseCommands.leave)
        case .recover(_, let missing), .revive(_, let missing): try await resume(without: missing, isForced: false)
        // Only `apply` bootstraps and restarts members.
        case .bootstrap, .restart: break
        }
    }

    /// Kills the database connections of a failed host, which would otherwise keep their locks until it returns.
    func lose(_ peer: Peers.Peer) async {
        guard own?.unit == .running,
            await Logger.agent.attempt(
                "ending the database connections of \(peer.name)",
                { try await Shell.run(DatabaseCommands.endConnections(from: peer.address)) }
            ) != nil
        else { return }
        await journal.note(
            what: "connections ended",
            subject: peer.name,
            detail: "the host is down, so its database locks were released"
        )
    }

    /// Recovers the cluster from this host's data, at the request of the operator or of `apply`.
    func recover(_ request: DatabaseRecoveryRequest) async throws {
        guard let cluster = config(), cluster.engine == .galera, cluster.members.contains(where: { $0.host == host })
        else {
            throw Planning.Failure(.invalid, "this host has no Galera member to recover the cluster from", host: host)
        }
        guard !isActing else {
            throw Planning.Failure(
                .locked,
                "the agent is already starting or stopping MariaDB",
                host: host,
                next: "trivet db status"
            )
        }
        isActing = true
        defer { isActing = false }
        await look()
        await observeCluster(cluster)
        try await resume(without: request.without, isForced: request.isForced)
        await journal.note(
            who: request.who,
            what: "database recovered",
            subject: host,
            detail: request.without.isEmpty ? "" : "without \(request.without.joined(separator: ", "))"
        )
        requestPass()
    }

    /// Recovers the cluster from this host's data, unless a reachable member votes against it.
    private func resume(without missing: [String], isForced: Bool) async throws {
        guard let own, let position = own.reached else {
            throw Planning.Failure(.refused, "this host has no data to recover the cluster from", host: host)
        }
        let size = own.live?.size ?? 0
        let lacksMajority =
            isForced && own.isPrimary && config()?.isMajority(size) == false
            && seen.hosts.values.count(where: \.isPrimary) <= size
        if !lacksMajority, let writer = seen.hosts.filter(\.value.isPrimary).keys.min() {
            throw Planning.Failure(
                .refused,
                "\(writer) accepts writes, so the database cluster needs no recovery",
                next: "trivet db status"
            )
        }
        let claim = DatabaseVoteRequest(host: host, position: position)
        let deadline = TaskClock.date + Double(VoteTracker.term / 2)
        if !isForced { try await collectVotes(for: claim) }
        var forks = knownForks
        let gone = (isForced ? seen.hosts.keys + missing : missing)
            .filter { $0 != host && seen.hosts[$0]?.isPrimary != true }
        if !gone.isEmpty {
            forks.append(HostDatabase.Fork(from: position, without: Set(gone).sorted(), exemptsFromMajority: isForced))
        }
        if lacksMajority {
            try await Shell.check(DatabaseCommands.note(forks))
            try await Shell.check(DatabaseCommands.exemptFromMajority(true))
        } else if own.unit == .running {
            try await run(DatabaseCommands.revive(noting: forks, at: position, until: deadline))
        } else {
            if own.unit == .starting { try await run(DatabaseCommands.stop) }
            try await run(DatabaseCommands.recover(noting: forks, until: deadline))
        }
    }

    private func collectVotes(for claim: DatabaseVoteRequest) async throws {
        if let failure = seen.missingFounder(recoveringFrom: host) { throw failure }
        var refusals = [host: votes.answer(claim, own: own, now: TaskClock.seconds).refusal]
        for other in seen.hosts.keys.sorted() where other != host && refusals.values.allSatisfy({ $0 == nil }) {
            let answer = await dependencies.ask(other, claim)
            refusals[other] = answer.map(\.refusal) ?? "it no longer responds"
        }
        for (other, refusal) in refusals.sorted(by: { $0.key < $1.key }) {
            guard let refusal else { continue }
            votes.release(host)
            throw Planning.Failure(
                .refused,
                "\(other) voted against the recovery: \(refusal)",
                next: "wait a minute, then run the same command again"
            )
        }
    }

    private func run(_ command: Command) async throws {
        let result = try await Shell.run(command)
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
