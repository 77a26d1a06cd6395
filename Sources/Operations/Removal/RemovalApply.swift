import Estate
import Planning
import Platform
import Systems
import Workspace

/// Applies the removal of a stack's entries, and no other pending change of the estate.
struct RemovalApply: Workflow {
    let context: OperationContext
    let stack: String

    /// Returns the systems that have work to do with and without the stack. That work has another cause.
    ///
    /// - Parameters:
    ///   - before: the plan for the files with the stack.
    ///   - after: the plan for the files without it.
    static func pendingSystems(before: Plan, after: Plan, stack: String) -> Set<SystemName> {
        func subject(_ step: Plan.Step) -> String {
            step.resource.kind == Retired.kind ? step.resource.name : step.resource.description
        }
        // The hosts' copy of the estate's files differs from the encrypted secrets in both plans.
        let expected: [String] = [
            ResourceID(kind: Stack.kind, name: stack).description,
            ResourceID(kind: File.kind, name: BackupsSystem.estate).description,
        ]
        let unrelated: [Plan.Step] = after.steps.filter { (step: Plan.Step) -> Bool in
            guard !expected.contains(subject(step)) else { return false }
            return step.isRelease || before.steps.contains { $0.host == step.host && subject($0) == subject(step) }
        }
        return Set(unrelated.map(\.system))
    }

    /// Plans both versions of the estate, and throws if the one without the stack could not be applied.
    func pendingSystems(before: Design, after: Design, on hosts: any HostAccess) async throws -> Set<SystemName> {
        guard Growth(after, on: hosts) == nil else {
            throw Failure(.refused, "the estate's growth to more hosts has not been applied", next: "trivet apply")
        }
        let earlier: Plan = try await Survey.make(before, hosts: hosts).plan
        let later: Plan = try await Survey.make(after, hosts: hosts).plan
        let failures: [Failure] = later.obstacles + later.unseen
        guard failures.isEmpty else { throw Failures(all: failures) }
        return Self.pendingSystems(before: earlier, after: later, stack: stack)
    }

    /// - Returns: the systems that were left out.
    func run(_ record: RemovedStack, savedSecrets: [String: Secret]) async throws -> Set<SystemName> {
        var after: Design = try await workspace.intent()
        let text: String? = EstateText.restoring(record.entries, of: record.estateFile, in: try workspace.text())
        // If the stack's files are gone, every step counts as pending.
        let former: Design? = try? await workspace.intent(estateText: text, moreSecrets: savedSecrets)
        let (before, goal) = (former ?? after, after)
        let pending: Set<SystemName> = try await connections.withAll(goal.estate.hosts) { hosts in
            try await pendingSystems(before: before, after: goal, on: hosts)
        }
        after.selection.skip = pending
        try await perform(after)
        guard pending.contains(StacksSystem.name) else { return pending }
        after.selection = Selection(only: [StacksSystem.name])
        after.selection.stack = stack
        after.stacks = []
        try await perform(after)
        return pending
    }

    /// Gives the backups the secrets file with the finished record.
    func updateBackupCopy() async throws {
        try await perform(try await workspace.intent(Selection(only: [BackupsSystem.name])))
    }

    private func perform(_ design: Design) async throws {
        try await connections.withAll(design.estate.hosts) { hosts in
            var apply = ApplyRun(context: context.agreed, intent: design, sessions: hosts, timeout: 300)
            apply.isAnnounced = true
            apply.review = { (plan: Plan) throws -> Void in
                guard let step = plan.steps.first(where: \.isRelease) else { return }
                let what = "the stack \(step.resource.name) has changed during the removal"
                throw Failure(.refused, what, next: "run the same command again")
            }
            try await apply.perform(what: "trivet remove \(stack)")
        }
    }
}
