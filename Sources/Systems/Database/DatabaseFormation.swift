import Estate
package import Planning

/// The observed state of the database members, and the databases and accounts on them.
package struct ObservedDatabases: Sendable, Equatable {
    package var members: GaleraState
    /// The databases and accounts, or nil if no member responded.
    package var contents: DatabaseContents?
    /// Whether every host of the estate was reached.
    package var isWhole = true

    /// Marks the running servers that will need a restart because the plan changes their configuration files.
    package mutating func expect(_ steps: [Plan.Step]) {
        for step in steps where DatabaseNames.startFiles.contains(step.resource.name) && step.change.isOfContent {
            guard let host = step.host, members.hosts[host]?.unit == .running else { continue }
            if members.hosts[host]?.stale.contains(step.resource.name) == false {
                members.hosts[host]?.stale.append(step.resource.name)
            }
        }
    }
}

/// Decides what `apply` does for MariaDB, without side effects. The actions of ``GaleraFormation`` on the members come
/// first, followed by changes to databases and accounts.
package struct DatabaseFormation: Sendable {
    package var goal: DatabaseGoal

    package func decision(_ seen: ObservedDatabases) -> Decision<DatabaseAction> {
        var decision = goal.cluster.engine == .galera ? members(seen) : Decision()
        let isNew = decision.actions.contains { if case .member(.bootstrap) = $0 { true } else { false } }
        if let contents = seen.contents ?? (isNew || isFresh(seen) ? DatabaseContents() : nil) {
            decision.actions += contents.actions(for: goal, isWhole: seen.isWhole).map { .content($0) }
            decision.refusals += contents.refusals(for: goal)
        } else if decision.waiting == nil, !seen.members.hosts.isEmpty {
            // Without the list, a missing database would look like nothing to do.
            decision.waiting = "MariaDB to list its databases and accounts"
            if seen.members.hosts.values.contains(where: \.isSynced) { decision.refusals.append(Self.unlisted) }
        }
        return decision
    }

    private static let unlisted = Failure(
        .unreachable,
        "MariaDB did not list its databases and accounts, so changes to them are missing from the plan",
        next: "see `trivet db status`, then run the command again"
    )

    private func members(_ seen: ObservedDatabases) -> Decision<DatabaseAction> {
        var decision = Decision<DatabaseAction>()
        switch GaleraFormation(goal: goal.cluster, isApply: true).decision(seen.members) {
        case .act(let actions): decision.actions = actions.map { .member($0) }
        case .decide(let failure): decision.failure = failure
        case .wait(let words):
            decision.waiting = words
            // Catching up takes longer the more data there is, so a busy member counts as progress.
            decision.isMoving = seen.members.hosts.values.contains(where: \.isBusy)
            if !seen.members.hosts.values.contains(where: \.isPrimary) {
                let what = "the databases are unavailable: waiting for \(words)"
                decision.refusals = [Failure(.refused, what, next: "trivet db status")]
            }
        }
        return decision
    }

    /// Whether a standalone MariaDB has yet to be installed or started. The plan then assumes that it is empty, and
    /// `apply` checks it again before changing anything.
    private func isFresh(_ seen: ObservedDatabases) -> Bool {
        guard goal.cluster.engine == .mariadb, let member = goal.cluster.members.first else { return false }
        return seen.members.hosts[member.host].map { $0.unit == .absent || $0.unit == .stopped } ?? false
    }
}
