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

    func run() async throws {
        guard !replaces else { return try await plan().run(in: context) }
        let restore = try await read()
        let copy = try restore.copyStep()
        for line in copy.lines { say(line) }
        guard !copy.restores.isEmpty else {
            let what = "the dumps of \(data.stack) can only be restored in place of the current data"
            throw Failure(.invalid, what, next: restore.command)
        }
        try dialogue.agree("Restore copies beside the current data?", otherwise: "nothing was restored")
        try await copy.restoreBackups(in: context)
        say("\(data.stack) still uses its current data; `\(restore.command)` puts the restored data into place")
    }

    func plan() async throws -> SwapPlan { try await read().swapPlan() }

    private func read() async throws -> StackRestorePlan {
        let survey = try await withStoreAccess { try await StackSurvey(of: data, in: context, via: $0) }
        let contents = StackContents(survey, notAfter: limit)
        let backup = try choose(from: contents, survey)
        return StackRestorePlan(survey, backup: backup, remarks: contents.remarks, now: Date())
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
}
