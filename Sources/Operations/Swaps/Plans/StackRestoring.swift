import DataStores
import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Systems
import Workspace

/// Restores the volumes, databases and dumps of a stack to one moment. They are restored beside the current data, and
/// the stack is stopped only for the swap. See docs/internals/backups.md, "Restoring a stack".
struct StackRestoring: Workflow {
    let context: OperationContext
    let data: StackData
    /// The latest time to restore to, or nil for the newest backup.
    let limit: Date?
    /// Whether the restored data takes the place of the current data.
    let replaces: Bool

    private var client: BackupClient { BackupClient(context) }

    func run() async throws {
        let design = try await workspace.intent()
        try await connections.withAll(design.estate.hosts) { hosts in
            let access = try storeAccess(through: hosts.reconnecting)
            let survey = try await StackSurvey(of: data, in: design, backups: client, via: access)
            let contents = StackContents(survey, notAfter: limit)
            let plan = try StackRestorePlan(survey, backup: choose(from: contents, survey), now: Date())
            for line in plan.lines + contents.remarks.map({ "  ! \($0)" }) { say(line) }
            if replaces { try await replace(plan, via: access) } else { try await copy(plan) }
        }
    }

    private func choose(from contents: StackContents, _ survey: StackSurvey) throws -> StackBackup {
        let histories = contents.items.map { item in
            StackBackup.History(of: item, among: survey.backups) { [hosts = survey.report.hosts] time in
                guard let store = item.store, store.replaysChanges else { return false }
                return store.canReachLaterMoments(from: time, on: hosts)
            }
        }
        if let backup = StackBackup(histories, notAfter: limit.map { min($0, Date()) }) { return backup }
        let time = limit.map { " from \(LocalTime.text($0)) or earlier" } ?? ""
        throw Failure(
            .invalid,
            histories.isEmpty
                ? "the stack \(data.stack) has no volumes or databases"
                : "there is no backup of the stack \(data.stack)\(time)",
            next: "run `trivet backup list` to see all backups"
        )
    }

    private func copy(_ plan: StackRestorePlan) async throws {
        guard !plan.copies.isEmpty else {
            let what = "the dumps of \(data.stack) can only be restored in place of the current data"
            throw Failure(.invalid, what, next: plan.command)
        }
        try dialogue.agree("Restore copies beside the current data?", otherwise: "nothing was restored")
        try await restoreCopies(plan)
        say("\(data.stack) still uses its current data; `\(plan.command)` puts the restored data into place")
    }

    private func replace(_ plan: StackRestorePlan, via access: StoreAccess) async throws {
        try plan.checkContinuation()
        let swap = plan.swap(in: context)
        try swap.checkServices(plan.survey.services)
        let users = swap.users(among: plan.survey.services)
        if !users.isEmpty { say("  ~ stopped for the swap: \(users.joined(separator: ", "))") }
        say("  + the current data is kept, and `\(plan.survey.undoCommand)` returns to it")
        try dialogue.agree("Replace the data of \(data.stack)?", otherwise: "nothing was restored")
        try await restoreCopies(plan)
        try await confirmLosses(of: swap, via: access)
        try await swap.run(outcome: plan.outcome)
    }

    private func restoreCopies(_ plan: StackRestorePlan) async throws {
        for copy in plan.copies { try copy.item.store?.check(copy) }
        guard !plan.copies.isEmpty else { return }
        do {
            try await client.restore(plan.copies, skipsPresent: true)
        } catch var failures as Failures {
            let next = "run the same command again, or restore single items from `trivet backup list \(data.stack)`"
            for index in failures.all.indices where failures.all[index].next?.contains("--at") == true {
                failures.all[index].next = next
            }
            throw failures
        }
    }

    private func confirmLosses(of swap: StackSwap, via access: StoreAccess) async throws {
        var losses: [String] = []
        for step in swap.steps where step.store.reportsLosses {
            if let loss = try await step.store.losses(of: step.replacement, via: access) { losses.append(loss) }
        }
        for loss in losses { say("  - \(loss)") }
        try dialogue.agree("Replace it anyway?", otherwise: "nothing was replaced", unless: losses.isEmpty)
    }
}
