import Estate
package import Planning

/// All that was seen of the databases.
package struct DatabaseSeen: Sendable, Equatable {
    package var members: GaleraSeen
    /// Nil where nobody answers.
    package var contents: DatabaseContents?
    /// Whether every host of the estate was reached.
    package var isWhole: Bool

    package init(members: GaleraSeen, contents: DatabaseContents?, isWhole: Bool = true) {
        self.members = members
        self.contents = contents
        self.isWhole = isWhole
    }

    /// What a server reads when it starts and the plan changes will be newer than its start.
    package mutating func expect(_ steps: [Plan.Step]) {
        for step in steps where DatabaseNames.startFiles.contains(step.resource.name) && step.change.isOfContent {
            guard let host = step.host, members.hosts[host]?.unit == .running else { continue }
            if members.hosts[host]?.stale.contains(step.resource.name) == false {
                members.hosts[host]?.stale.append(step.resource.name)
            }
        }
    }
}

/// What `apply` does about the databases: the members as ``GaleraFormation`` says, then what they hold. Pure.
package struct DatabaseFormation: Sendable {
    package var goal: DatabaseGoal

    package init(goal: DatabaseGoal) { self.goal = goal }

    package func decision(_ seen: DatabaseSeen) -> Decision<DatabaseAction> {
        var decision = goal.cluster.engine == .galera ? members(seen) : Decision()
        let isNew = decision.actions.contains { if case .member(.bootstrap) = $0 { true } else { false } }
        if let contents = seen.contents ?? (isNew || isFresh(seen) ? DatabaseContents() : nil) {
            decision.actions += contents.actions(for: goal, isWhole: seen.isWhole).map { .content($0) }
        }
        return decision
    }

    private func members(_ seen: DatabaseSeen) -> Decision<DatabaseAction> {
        var decision = Decision<DatabaseAction>()
        switch GaleraFormation(goal: goal.cluster, isApply: true).decision(seen.members) {
        case .act(let actions): decision.actions = actions.map { .member($0) }
        case .decide(let failure): decision.failure = failure
        case .wait(let words):
            decision.waiting = words
            // A member takes as long to catch up as there is data.
            decision.isMoving = seen.members.hosts.values.contains(where: \.isBusy)
            if !seen.members.hosts.values.contains(where: \.isPrimary) {
                let what = "the databases are unavailable: they wait for \(words)"
                decision.refusals = [Failure(.refused, what, next: "trivet db status")]
            }
        }
        return decision
    }

    /// A single MariaDB that is yet to be installed, or started; then it is looked at again before anything is done.
    private func isFresh(_ seen: DatabaseSeen) -> Bool {
        guard goal.cluster.engine == .mariadb, let member = goal.cluster.members.first else { return false }
        return seen.members.hosts[member.host].map { $0.unit == .absent || $0.unit == .stopped } ?? false
    }
}
