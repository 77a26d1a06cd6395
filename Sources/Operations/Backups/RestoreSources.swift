import AgentAPI
import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Systems
import Workspace

/// Everything that data can be restored from: the backups, if the estate has any, and the snapshots of its volumes.
struct RestoreSources: Sendable {
    var report = EstateBackups(hosts: [])
    var catalog = BackupCatalog([])
    var snapshots: [Restic.Snapshot] = []

    /// - Parameter needsBackups: whether it is an error if only the snapshots can be listed.
    init(_ context: OperationContext, needsBackups: Bool) async throws {
        let client = BackupClient(context)
        let estate = try context.workspace.estate()
        if estate.storage.engine == .ceph {
            do { snapshots = try await client.agents.get(VolumesAPI.past, within: 30).asBackups } catch {
                guard estate.backup != nil else { throw error }
                client.say("  ! only backups are considered, because the volumes' snapshots cannot be listed")
            }
            let hasRepository: Bool = try await client.agents.get(BackupsAPI.estate).settings != nil
            guard hasRepository || snapshots.isEmpty else { return }
        }
        do { catalog = try await client.catalog() } catch {
            guard !needsBackups, !snapshots.isEmpty else { throw error }
            client.say("  ! only the volumes' snapshots are considered, because the backups cannot be listed")
            return
        }
        report = try await client.report()
    }

    /// Returns the backups and the snapshots, newest first.
    ///
    /// - Parameter isForTime: whether the operator has named a time. Otherwise a snapshot counts only for volumes that have
    ///   no backup, because the newest one may already show the damage.
    func adding(to backups: [Restic.Snapshot], isForTime: Bool) -> [Restic.Snapshot] {
        let saved: Set<String> = isForTime ? [] : Set(backups.flatMap(\.tags))
        let counted = snapshots.map { (snapshot: Restic.Snapshot) -> Restic.Snapshot in
            var snapshot = snapshot
            snapshot.tags.removeAll(where: saved.contains)
            return snapshot
        }
        // A snapshot precedes a backup of the same second, because it is faster to read and leaves nothing out.
        return (counted + backups).enumerated().sorted { ($1.element.time, $0.offset) < ($0.element.time, $1.offset) }
            .map(\.element)
    }
}
