import Planning

/// Decides what an apply does to PostgreSQL: first etcd, then the servers, and then their contents. It performs no I/O.
struct PostgresFormation {
    let goal: PostgresGoal
    let seen: ObservedPostgres

    private var present: [String] { goal.cluster.hosts.filter { seen.hosts[$0] != nil } }

    private var isStrict: Bool { goal.cluster.isReplicated && seen.settings.map(PatroniSettings.isStrict) == true }

    func decision() -> Decision<PostgresAction> {
        var decision = EtcdFormation(goal: goal, seen: seen).decision()
        decision.obstacles += goal.obstacles(running: seen.hosts.compactMapValues(\.limits))
        guard decision.failure == nil, decision.waiting == nil else { return decision }
        let founder: String? = if case .found(let host) = decision.actions.first { host } else { nil }
        let isNew = founder != nil && seen.hosts.values.allSatisfy { $0.dataVersion == nil }
        decision.actions += settingsAndStarts(founder: founder) + restarts
        if let contents = seen.contents ?? (isNew ? PostgresContents() : nil) {
            decision.actions += PostgresContentAction.all(from: contents, to: goal.spec, goal.cluster).map {
                .content($0)
            }
        } else if decision.actions.isEmpty {
            decision.waiting = "PostgreSQL to have a primary"
            let what = "PostgreSQL's databases were not checked, because it has no primary"
            decision.refusals = [Failure(.unreachable, what, next: "trivet db status")]
        }
        if decision.actions.isEmpty, goal.cluster.isReplicated, !isStrict {
            decision.waiting = decision.waiting ?? "a standby of PostgreSQL to catch up"
        }
        if !outdated.isEmpty, restarts.isEmpty {
            decision.warnings.append(
                "PostgreSQL needs a restart for its new settings, which waits until all its members are ready."
            )
        }
        return decision
    }

    /// Commits wait for a standby only once there is one, so that a cluster of one keeps writing while it grows.
    private func settingsAndStarts(founder: String?) -> [PostgresAction] {
        let isCurrent = seen.settings == goal.settings.shared(isStrict: isStrict)
        let withData = present.filter { $0 == founder || seen.hosts[$0]?.dataVersion != nil }
        let starts = withData.compactMap { start($0, hasData: true) }
        let copies = present.filter { !withData.contains($0) }.compactMap { start($0, hasData: false) }
        let firstCopy = Array(copies.prefix(seen.synchronousStandbys.isEmpty ? 1 : 0))
        let willHaveStandby = !seen.synchronousStandbys.isEmpty || !copies.isEmpty
        let becomesStrict = goal.cluster.isReplicated && !isStrict && willHaveStandby
        let settings: [PostgresAction] = isCurrent ? [] : [.configure(isStrict: isStrict)]
        let strictness: [PostgresAction] = becomesStrict ? [.configure(isStrict: true)] : []
        return settings + starts + upgrades + firstCopy + strictness + copies.dropFirst(firstCopy.count)
    }

    private func start(_ name: String, hasData: Bool) -> PostgresAction? {
        guard let host = seen.hosts[name] else { return nil }
        let hasRightPrograms = host.programsVersion == host.dataVersion ?? goal.version(on: name)
        return host.isPatroniRunning && hasRightPrograms ? nil : .start(name, hasData: hasData)
    }

    private var upgrades: [PostgresAction] {
        present.compactMap { name in
            guard let old = seen.hosts[name]?.dataVersion, old < goal.version(on: name) else { return nil }
            return .upgrade(name, from: old, to: goal.version(on: name))
        }
    }

    /// The members whose servers run with other settings than they would start with.
    private var outdated: [String] {
        present.filter { name in
            guard let host = seen.hosts[name], let limits = host.limits else { return false }
            return limits != goal.limits(on: name) || host.server?.needsRestart == true
        }
    }

    private var restarts: [PostgresAction] {
        let members = goal.cluster.hosts.filter { seen.hosts[$0].map { $0.dataVersion != nil } ?? true }
        guard let primary = seen.primary, members.allSatisfy({ seen.hosts[$0]?.server?.isReady == true }) else {
            return []
        }
        let standbys: [PostgresAction] = outdated.filter { $0 != primary }.map { .restart($0, .standby) }
        guard outdated.contains(primary) else { return standbys }
        // A standby cannot run with fewer connections than its primary.
        guard (seen.hosts[primary]?.limits?.connections ?? 0) <= goal.limits(on: primary).connections else {
            return [.restart(primary, .primary)] + standbys
        }
        return standbys + [.restart(primary, seen.synchronousStandbys.isEmpty ? .primary : .handover)]
    }
}
