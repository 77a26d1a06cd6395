import DataStores
import EngineTypes
import Escaping
import Estate
import Hosts
import Planning
import Systems
import Workspace

/// Restores volumes and their files from CephFS snapshots. That needs no backup repository, and waits for no backup.
struct SnapshotRestorer: Workflow {
    let context: OperationContext
    /// Whether data that already has a copy's name is that copy, from an earlier attempt.
    let skipsPresent: Bool

    func run(_ restores: [BackupRestore]) async throws {
        guard !restores.isEmpty else { return }
        let host: Host = try workspace.draft().chosen(await agents.withAny(fallback: false) { $0.name })
        for restore in restores {
            if let fault = BackupJob.restore(restore).fault { throw Failure(.invalid, fault) }
            do { try await perform(restore, on: host) } catch let fault as JobFailure {
                guard fault.status == BackupCommands.Status.present else { throw failure(of: restore, fault, on: host) }
                guard skipsPresent else { throw Restorer.taken(restore, on: host.name) }
                say("\(restore.item) already exists and was skipped")
                continue
            }
            say(Restorer.outcome(of: restore))
        }
    }

    private func perform(_ restore: BackupRestore, on host: Host) async throws {
        say("copying \(restore.item.volume) from its snapshot")
        let line = dialogue.makeProgressLine()
        defer { line.finish() }
        let job = BackupJobRequest(.restore(restore), host: host.name, volumes: VolumeConfig(engine: .ceph))
        let lost = Failure(.unreachable, "the connection to the host was lost", next: "run the same command again")
        _ = try await runJob(job, on: host, ifLost: lost) { event in
            if case .amount(let text) = event { line.show("\(restore.item): \(text)") }
            if case .output(let text) = event { say(text.visible) }
        }
    }

    private func failure(of restore: BackupRestore, _ fault: JobFailure, on host: Host) -> Failure {
        let time: String = LocalTime.text(restore.snapshot.time)
        guard fault.status != BackupCommands.Status.missing else {
            return Failure(
                .invalid,
                "the snapshot of \(restore.item.volume) from \(time) has no \(restore.path ?? "files"), or its directory is gone",
                next: "choose another time with --at; `trivet volume snapshots \(restore.item.volume)` lists them"
            )
        }
        return Failure(
            .failed,
            "the snapshot of \(restore.item.volume) cannot be copied",
            host: host.name,
            words: fault.words,
            next: "check the free space with `trivet storage`"
        )
    }
}
