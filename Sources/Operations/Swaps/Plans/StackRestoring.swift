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
        let survey = try await withStoreAccess {
            try await StackSurvey(of: data, in: context, via: $0, isForTime: limit != nil)
        }
        var choice = try StackMoment(survey, notAfter: limit)
        // The command that continues an interrupted restore names a time, and must make the same choice.
        if limit == nil, !survey.sources.snapshots.isEmpty {
            choice = try StackMoment(survey, notAfter: choice.backup.limit)
        }
        return StackRestorePlan(survey, backup: choice.backup, remarks: choice.remarks, now: Date())
    }
}
