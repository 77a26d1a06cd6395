package import Planning

/// The step of `apply` that forms PostgreSQL's cluster with ``PostgresFormation``, and creates its databases and users.
package struct PostgresStep: ClusterStep {
    let goal: PostgresGoal

    package var subject: String { "PostgreSQL" }
    package var hint: String { PostgresDriver.hint }

    package func observe(_ hosts: any HostAccess) async -> ObservedPostgres {
        await ObservedPostgres(of: goal, through: hosts)
    }

    package func decide(_ seen: ObservedPostgres) -> Decision<PostgresAction> {
        PostgresFormation(goal: goal, seen: seen).decision()
    }

    package func expecting(_ steps: [Plan.Step], in seen: ObservedPostgres) -> ObservedPostgres {
        var seen = seen
        for step in steps where EtcdSystem.startFiles.contains(step.resource.name) {
            if let host = step.host { seen.hosts[host]?.isEtcdStale = true }
        }
        return seen
    }

    package func perform(_ action: PostgresAction, _ seen: ObservedPostgres, _ work: StepContext) async throws {
        let driver = PostgresDriver(goal, work)
        let witness = seen.witness ?? goal.cluster.hosts[0]
        switch action {
        case .found(let host): try await driver.found(on: host, version: seen.hosts[host]?.dataVersion)
        case .join(let host): try await driver.join(host, seen, through: witness)
        case .expel(let id, _): try await driver.changeEtcd(through: witness) { try await $0.remove(id) }
        case .move(let host, let id):
            let url = EtcdSystem.peerURL(of: goal.cluster.address(of: host) ?? "")
            try await driver.changeEtcd(through: witness) { try await $0.move(id, to: url) }
        case .startEtcd(let host, let isRestart):
            try await driver.startEtcd(on: host, isRestart: isRestart, awaitsQuorum: seen.witness != nil)
        case .configure(let isStrict): try await driver.configure(isStrict: isStrict, through: witness)
        case .start(let host, _): try await driver.start(host, seen)
        case .restart(let host, let kind):
            try await driver.restart(host, handsOver: kind == .handover, forNewSettings: true)
        case .upgrade(let host, let old, let new): try await driver.upgrade(host, from: old, to: new)
        case .content(let change): try await PostgresClient(goal.cluster, from: witness, of: work.hosts).perform(change)
        }
    }
}
