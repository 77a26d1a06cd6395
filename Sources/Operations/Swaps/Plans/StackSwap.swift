import DataStores
import EngineTypes
import Estate
import Planning
import Systems

/// Swaps all data of a stack while its services are stopped. Everything that can be checked or loaded beforehand is.
/// After a failure the services start again only if no data has changed.
struct StackSwap: Workflow {
    struct Step: Sendable {
        let store: any ReplaceableStore
        let replacement: Replacement
    }

    let context: OperationContext
    let survey: StackSurvey
    let pending: PendingSwap
    /// The volumes and databases to swap, in the order of ``AllStores/replaceable``.
    let steps: [Step]
    let dumps: [BackupRestore]
    /// The record to store once the data is in place.
    let record: LastRestore

    /// The services to stop. Database servers must run to load their dumps, and jobs are only awaited.
    func users(among services: [Docker.Service]) -> [String] {
        let servers = dumps.map(\.item.service)
        let hasDatabase = pending.items.contains { !$0.kind.isFiles }
        let affected = services.filter { pending.affects($0) && !$0.isJob && !servers.contains($0.spec.name) }
        let users = affected.filter { service in
            // A global service cannot be stopped, so it counts only if it can reach the data.
            service.spec.mode?.replicated != nil || hasDatabase || pending.mountsHostData(service)
                || service.trivetVolumes.contains(where: pending.volumes.contains)
        }
        return users.map(\.spec.name).sorted()
    }

    /// Throws if a service that uses the data cannot be stopped, or if another swap of the data is unfinished.
    func checkServices(_ services: [Docker.Service]) throws {
        let names = users(among: services)
        for service in services where names.contains(service.spec.name) {
            _ = try ServiceChange.hold(pending).command(for: ServiceChange.Service(service))
        }
        let others = PendingSwap.all(among: services).filter { !pending.finishes($0) }
        let rival = others.first { pending.sharesData(with: $0) || $0.stacks.contains(survey.data.stack) }
        guard let rival else { return }
        throw Failure(
            .refused,
            "\(survey.name) cannot be restored until \(rival.title) has finished",
            next: "run `\(rival.command)`, or give it up with `\(rival.commandsToGiveUp(among: services))`"
        )
    }

    /// Swaps the data under the estate's lock, and tells the operator `outcome` once the services run again.
    func run(outcome: String) async throws {
        try await change(survey.data.stack, by: "trivet restore") { locked in
            let access = try storeAccess(through: locked.reconnecting)
            let services = try await access.services()
            try checkUnchanged(services)
            try checkServices(services)
            try await refuseObstacles(access)
            let hold = ServiceHold(names: users(among: services), swap: pending, access: access)
            try await BackupClient(context).follow(access.hosts.reachable) { follower, report in
                var attempt = StackSwapAttempt(swap: self, hold: hold, follower: follower, report: report)
                try await attempt.run()
            }
            return outcome
        }
    }

    /// The prompt and the copies take place without the lock, so another restore may have run meanwhile.
    private func checkUnchanged(_ services: [Docker.Service]) throws {
        guard PendingSwap.all(among: services).first(where: pending.finishes) != survey.unfinished else { return }
        throw Failure(
            .refused,
            "another restore of \(survey.name) has run since the confirmation prompt, so nothing was replaced",
            next: "run the same command again to see the new plan"
        )
    }

    private func refuseObstacles(_ access: StoreAccess) async throws {
        for step in steps {
            let (name, other) = (step.replacement.name, step.replacement.other)
            guard let obstacle = try await step.store.obstacle(to: step.replacement, via: access) else { continue }
            let manual: String = steps.map(\.manualCommand).joined(separator: "; ")
            let hasHostData: Bool = steps.contains { $0.store.kind.isHostData }
            throw Failure(
                .refused,
                "nothing was replaced, because \(other) cannot take the place of \(name)",
                words: obstacle,
                next: "remove that obstacle, and run `\(pending.command)`"
                    + (hasHostData ? "" : ". Or pause the stack, and replace each item: \(manual)")
            )
        }
    }
}

extension StackSwap.Step {
    /// The command that replaces the item despite an obstacle to its swap.
    fileprivate var manualCommand: String {
        let (name, other, verb) = (replacement.name, replacement.other, "trivet \(store.command)")
        guard store.exchangesAtomically else { return "`\(verb) replace \(name) \(other)`" }
        return "`\(verb) dump \(other) | \(verb) load \(name) --root`"
    }
}

extension [StackSwap.Step] {
    init(_ items: [BackupItem], replacement: (BackupItem) -> Replacement) {
        self = AllStores.replaceable.flatMap { store in
            items.filter { $0.kind == store.kind }.map { StackSwap.Step(store: store, replacement: replacement($0)) }
        }
    }
}
