import EngineTypes
import Estate
import Planning
import Systems
import Trust
import Workspace

/// Removes expired backups. An append-only repository is pruned from this machine, with the recovery sheet's key.
package struct BackupTidying: Workflow {
    package let context: OperationContext
    /// The IDs of further backups to remove.
    let ids: [String]

    package init(_ context: OperationContext, ids: [String]) {
        self.context = context
        self.ids = ids
    }

    package func run() async throws {
        let client = BackupClient(context)
        let known = try workspace.estate()
        let chosen = try await choose(client)
        if let spec = known.backup, spec.appendOnly {
            if case .rest = spec.target {
                throw Failure(
                    .refused,
                    "an append-only REST server does not let any client remove backups",
                    next: "run this on the backup server: restic -r DIRECTORY forget --prune --keep-within 30d"
                )
            }
            let source = try await RecoverySource(spec, context)
            let line = try await RecoveryKey()
            try await client.admit(line)
            try await source.tidy(BackupSettings(spec, estate: known.name), removing: chosen, line)
        } else if !chosen.isEmpty {
            try await client.run(Command(BackupsSystem.program, ["forget"] + chosen, timeout: 300).whileProgressing)
        }
        // With an append-only repository, this job only confirms that no expired backups remain.
        try await client.perform(.tidy).check()
        say("done")
    }

    /// Resolves the given ID prefixes to full backup IDs, and asks the operator to confirm their removal.
    private func choose(_ client: BackupClient) async throws -> [String] {
        guard !ids.isEmpty else { return [] }
        let all = try await client.catalog().backups
        let chosen = try ids.map { id in
            guard id.count >= 8, let one = all.first(where: { $0.id.hasPrefix(id) }) else {
                throw Failure(
                    .invalid,
                    "there is no backup `\(id)`",
                    next: "run `trivet backup list` to see all backups"
                )
            }
            return one
        }
        for one in chosen { say("  - \(one.tags.joined(separator: " ")) from \(LocalTime.text(one.time))") }
        guard dialogue.assumeYes || dialogue.isInteractive && dialogue.confirm("Remove permanently?") else {
            throw Failure(.declined, "nothing was removed", next: "add --yes to skip the confirmation")
        }
        return chosen.map(\.id)
    }
}
