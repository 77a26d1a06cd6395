import DataStores
import EngineTypes
import Estate
import Planning
import Systems

/// The data that the restore of a stack, or its undo, puts into place.
struct StackSwap: Sendable {
    /// The swap of one volume or database.
    struct Part: Sendable {
        let store: any ReplaceableStore
        let replacement: Replacement

        /// The command that replaces the item despite an obstacle to its swap.
        var manualCommand: String {
            let (name, other, verb) = (replacement.name, replacement.other, "trivet \(store.command)")
            guard store.exchangesAtomically else { return "`\(verb) replace \(name) \(other)`" }
            return "`\(verb) dump \(other) | \(verb) load \(name) --root`"
        }
    }

    let survey: StackSurvey
    /// The command that finishes the swap.
    let command: String
    /// All data whose services are stopped. It includes the items that an earlier attempt has put into place.
    let items: [BackupItem]
    /// The volumes and databases that remain to be swapped.
    let parts: [Part]
    let dumps: [BackupRestore]
    /// The record to store once the data is in place.
    let record: LastRestore

    /// Returns the parts for those of the items that are no dumps, in the order of ``AllStores/replaceable``.
    static func ordered(_ items: [BackupItem], replacement: (BackupItem) -> Replacement) -> [Part] {
        AllStores.replaceable.flatMap { store in
            items.filter { $0.kind == store.kind }.map { Part(store: store, replacement: replacement($0)) }
        }
    }

    /// - Parameter copy: the step that names the data to return to, and restores what does not exist yet.
    func plan(after copy: CopyStep, question: String, refusal: String, outcome: String) throws -> SwapPlan {
        let stack = survey.data.stack
        let pending = PendingSwap.stackRestore(
            of: survey.name,
            items: items.map(\.withoutHost).unique,
            stacks: ([stack] + survey.design.stacks(writingTo: items)).unique,
            stamp: record.stamp,
            command: command
        )
        let hold = try ServiceHold(for: pending, among: survey.services) { users(of: pending, among: $0) }
        // Dumps come first, because they fail most often, and leave the data unchanged when they do.
        var steps: [any SwapStep] = [copy, DumpStep(dumps, command: command)]
        for step in replacementSteps { steps.append(step) }
        steps.append(LastRestoreStep(record: record, stack: stack))
        return SwapPlan(
            subject: stack,
            command: "trivet restore",
            question: question,
            refusal: refusal,
            steps: steps,
            hold: hold,
            notes: hold.names.isEmpty ? [] : ["  ~ stopped for the swap: \(hold.names.joined(separator: ", "))"],
            outcome: outcome,
            wayBack: record.isUndone ? nil : "To return to the previous data, run `\(survey.undoCommand)`"
        )
    }

    /// The services to stop. Database servers must run to load their dumps.
    private func users(of pending: PendingSwap, among services: [Docker.Service]) -> [String] {
        let servers = dumps.map(\.item.service)
        let hasDatabase = pending.items.contains { !$0.kind.isFiles }
        let affected = services.filter { pending.affects($0) && !$0.isJob && !servers.contains($0.spec.name) }
        let users = affected.filter { service in
            // A global service cannot be stopped, so it counts only if it can reach the data.
            service.spec.mode?.replicated != nil || hasDatabase || pending.mountsHostData(service)
                || service.trivetVolumes.contains(where: pending.volumes.contains)
        }
        return users.map(\.spec.name)
    }

    private var replacementSteps: [ReplacementStep] {
        let manual: String = parts.map(\.manualCommand).joined(separator: "; ")
        let hasHostData: Bool = parts.contains { $0.store.kind.isHostData }
        let alternative: String = hasHostData ? "" : ". Or pause the stack, and replace each item: \(manual)"
        let role = ReplacementStep.Role.part(obstacleAdvice: "remove that obstacle, and run `\(command)`\(alternative)")
        let losses: ReplacementStep.Losses = record.isUndone ? .ignored : .confirmedLater
        return parts.map { ReplacementStep($0.replacement, in: $0.store, role: role, losses: losses) }
    }
}

/// Records the restore on the hosts before its services start, so that it can be undone as soon as it has ended.
private struct LastRestoreStep: SwapStep {
    let record: LastRestore
    let stack: String

    func exchange(via access: SwapAccess) async throws -> SwapResult {
        try await record.store(for: stack, on: access.hosts)
        return .changed(nil)
    }
}
