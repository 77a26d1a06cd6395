import EngineTypes
import Planning
import Systems

/// Restores backups and snapshots under new names, for later steps to put into place. The copies stay after a failure,
/// so that a repeated command finds them.
struct CopyStep: SwapStep {
    var lines: [String] = []
    var restores: [BackupRestore]
    /// Whether data that already has a copy's name is that copy, from an earlier attempt.
    var skipsPresent = true
    /// The next step if replaying a database's changes fails, in place of the advice for a single database.
    var replayAdvice: String?

    func describe(via access: SwapAccess) async -> [String] { lines }

    func prepare(via access: SwapAccess) async throws { try await restoreBackups(in: access.context) }

    func restoreBackups(in context: OperationContext) async throws {
        let fromBackups: [BackupRestore] = restores.filter { $0.snapshot.cephSnapshot == nil }
        let fromSnapshots: [BackupRestore] = restores.filter { $0.snapshot.cephSnapshot != nil }
        try await SnapshotRestorer(context: context, skipsPresent: skipsPresent).run(fromSnapshots)
        guard !fromBackups.isEmpty else { return }
        try await BackupClient(context).restore(fromBackups, skipsPresent: skipsPresent, replayAdvice: replayAdvice)
    }

    func exchange(via access: SwapAccess) -> SwapResult { .unchanged(after: nil) }
}
