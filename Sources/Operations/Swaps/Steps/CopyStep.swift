import Planning
import Systems

/// Restores backups and snapshots under new names, for later steps to put into place. The copies stay after a failure,
/// so that a repeated command finds them.
struct CopyStep: SwapStep {
    /// A volume's snapshot, and the command that copies it on any host.
    struct Snapshot: Sendable {
        var volume: String
        var copying: Command
    }

    var lines: [String] = []
    var snapshots: [Snapshot] = []
    var restores: [BackupRestore]
    /// Whether data that already has a copy's name is that copy, from an earlier attempt.
    var skipsPresent = true
    /// The next step if replaying a database's changes fails, in place of the advice for a single database.
    var replayAdvice: String?

    func describe(via access: SwapAccess) async -> [String] { lines }

    func prepare(via access: SwapAccess) async throws {
        for snapshot in snapshots {
            access.say("copying \(snapshot.volume) from its snapshot")
            try await access.hosts.run(
                snapshot.copying,
                on: access.hosts.reachable.first ?? "",
                "the snapshot of \(snapshot.volume) cannot be copied",
                next: "check the free space with `trivet storage`"
            )
        }
        try await restoreBackups(in: access.context)
    }

    func restoreBackups(in context: OperationContext) async throws {
        guard !restores.isEmpty else { return }
        try await BackupClient(context).restore(restores, skipsPresent: skipsPresent, replayAdvice: replayAdvice)
    }

    func exchange(via access: SwapAccess) -> SwapResult { .unchanged(after: nil) }
}
