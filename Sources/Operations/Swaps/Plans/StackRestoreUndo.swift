import DataStores
import EngineTypes
import Estate
import Planning
import Systems
import Workspace

/// Puts back the data that the last restore of a stack has replaced, even if that restore was interrupted.
package struct StackRestoreUndo: Workflow {
    package let context: OperationContext
    private let name: String

    package init(_ context: OperationContext, stack name: String) {
        self.context = context
        self.name = name
    }

    package func run() async throws { try await plan().run(in: context) }

    func plan() async throws -> SwapPlan {
        guard let data = try await BackupClient(context).stack(named: name) else {
            let design = try await workspace.intent()
            throw Failure.unknown("the estate has no stack", [name], among: design.stacks.map(\.name))
        }
        let survey = try await withStoreAccess { try await StackSurvey(of: data, in: context, via: $0) }
        let last: LastRestore? = try await withStoreAccess { await LastRestore.read(of: data.stack, on: $0.hosts) }
        let restore = try chooseRestore(in: survey, last: last)
        let heading = "the stack \(data.stack) as it was before the restore of \(StackNames.time(of: restore.stamp)):"
        let kept = restore.replaced.map { StackNames.undone.item(for: $0, restore.stamp) }
        var plan = try swap(undoing: restore, survey).plan(
            after: CopyStep(lines: [heading], restores: []),
            question: "Undo the restore?",
            refusal: "nothing was changed",
            outcome: "the restore of \(data.stack) is undone\(kept.removalAdvice)"
        )
        plan.notes.append("  + the current data is kept, with everything that was written since the restore")
        return plan
    }

    /// Returns the restore to undo, with the items that are still to be put back.
    private func chooseRestore(in survey: StackSurvey, last: LastRestore?) throws -> LastRestore {
        if let unfinished = survey.unfinished, let stamp = unfinished.stamp {
            let kept: [BackupItem] = unfinished.items.map { StackNames.replaced.item(for: $0, stamp) }
            guard !kept.contains(where: { survey.halfKept.contains($0) }) else {
                throw Failure(
                    .refused,
                    "the restore of \(survey.data.stack) has moved only a part of a database's tables",
                    next: "finish it with `\(unfinished.command)`, and then run `\(survey.undoCommand)`"
                )
            }
            return LastRestore(stamp: stamp, replaced: unfinished.items.flatMap { survey.keptForms(of: $0, stamp) })
        }
        let stack = survey.data.stack
        guard let last, !last.isUndone, !last.replaced.isEmpty else {
            throw Failure(
                .refused,
                last?.isUndone == true
                    ? "the last restore of \(stack) is already undone" : "no restore of \(stack) has replaced data",
                next: "to return to another time, run `trivet restore \(survey.name) --replace --at TIME`"
            )
        }
        try requireAllKept(of: last, survey)
        return last
    }

    /// Throws if a part of the replaced data has been removed since. The rest alone would not match the other data.
    private func requireAllKept(of restore: LastRestore, _ survey: StackSurvey) throws {
        let copies = restore.replaced.map { (item: $0, kept: StackNames.replaced.item(for: $0, restore.stamp)) }
        let lost = copies.filter { !survey.exists($0.kept) }.map(\.item.rawValue).joined(separator: ", ")
        guard !lost.isEmpty else { return }
        let commands = copies.filter { survey.exists($0.kept) && !$0.item.kind.isHostData }.map {
            item,
            kept -> String in
            guard let store = item.replaceableStore else { return "`trivet restore \(kept) --replace`" }
            return "`trivet \(store.command) replace \(item.withoutHost.name) \(kept.withoutHost.name)`"
        }
        throw Failure(
            .refused,
            "the restore of \(survey.data.stack) cannot be undone, because nothing is kept of \(lost)",
            next: commands.isEmpty ? nil : "to put back only the other data, run \(commands.joined(separator: " and "))"
        )
    }

    private func swap(undoing restore: LastRestore, _ survey: StackSurvey) -> StackSwap {
        let stamp = restore.stamp
        let parts = StackSwap.ordered(restore.replaced) { item in
            let other = StackNames.replaced.name(for: item, stamp)
            return survey.replacement(of: item, by: other, keeping: StackNames.undone.item(for: item, stamp))
        }
        let dumps = restore.replaced.filter { $0.kind == .dump }.compactMap { item -> BackupRestore? in
            let kept = StackNames.replaced.item(for: item, stamp).rawValue
            let snapshot = survey.backups.last { $0.tags.contains(kept) }
            return snapshot.map { survey.load(of: item, from: $0, keeping: .undone, stamp) }
        }
        return StackSwap(
            survey: survey,
            command: survey.undoCommand,
            // An interrupted restore may have stopped services for items that it has not reached.
            items: survey.unfinished?.items ?? restore.replaced,
            parts: parts,
            dumps: dumps,
            record: LastRestore(stamp: stamp, replaced: restore.replaced, isUndone: true)
        )
    }
}
