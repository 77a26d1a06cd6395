import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Systems

/// Chooses the items that make up the restore of a stack. A database server is restored either from its dump or from
/// its volumes, never from both.
struct StackContents: Sendable {
    private(set) var items: [BackupItem] = []
    /// Explanations for data that has a backup, but is left out.
    private(set) var remarks: [String] = []

    /// - Parameters:
    ///   - backups: the backups and snapshots that count, newest first.
    ///   - loadsDumps: whether a database server may be restored from its dump.
    init(_ survey: StackSurvey, from backups: [Restic.Snapshot], loadsDumps: Bool = true) {
        let saved = backups.flatMap(\.tags).compactMap(BackupItem.init).unique
        // The old backups of an item that is no longer saved would keep the whole stack at their time.
        let settings = survey.report.settings
        let inSnapshots = Set(backups.filter { $0.cephSnapshot != nil }.flatMap(\.tags))
        let candidates = survey.data.items.filter {
            settings?.excludes($0) != true || inSnapshots.contains($0.rawValue)
        }
        var filesOfServers: [BackupItem] = []
        for dump in candidates where loadsDumps && dump.kind == .dump && saved.contains(dump) {
            guard let server = survey.services.first(where: { $0.spec.name == dump.name }) else { continue }
            if !Self.isOnlyDatabase(server, in: survey) {
                remarks.append(
                    "\(dump) is not loaded, because \(dump.name) has other files too; its volumes are restored"
                )
            } else if (server.tasks?.running ?? 0) == 0 {
                remarks.append("\(dump) is not loaded, because \(dump.name) does not run; its volumes are restored")
            } else if Self.hasLaterSnapshot(of: Self.files(of: server, in: survey), than: dump, backups, candidates) {
                remarks.append("\(dump) is not loaded, because the volumes of \(dump.name) have a later snapshot")
            } else {
                items.append(dump)
                filesOfServers += Self.files(of: server, in: survey)
            }
        }
        for item in survey.data.items where item.kind != .dump {
            guard !filesOfServers.contains(item) else { continue }
            guard candidates.contains(item) else {
                remarks.append("\(item) stays as it is, because `backup.without` excludes it")
                continue
            }
            if let only = survey.data.only {
                items.append(only)
            } else if HostData.belongsToHost(item) {
                remarks.append("\(item) stays as it is, because the host uses it too; restore it by its own name")
            } else {
                items += Self.forms(of: item, saved: saved, offered: survey.report.items)
            }
        }
    }

    /// Whether one snapshot has all of a server's files, and is over a minute newer than its dump.
    private static func hasLaterSnapshot(
        of files: [BackupItem],
        than dump: BackupItem,
        _ backups: [Restic.Snapshot],
        _ candidates: [BackupItem]
    ) -> Bool {
        guard !files.isEmpty, files.allSatisfy(candidates.contains),
            let dumped = backups.first(where: { $0.tags.contains(dump.rawValue) })?.time
        else { return false }
        return backups.contains { snapshot in
            snapshot.cephSnapshot != nil && snapshot.time > dumped + 60
                && files.allSatisfy { snapshot.tags.contains($0.rawValue) }
        }
    }

    /// The stack's volumes and host data that a service mounts.
    private static func files(of service: Docker.Service, in survey: StackSurvey) -> [BackupItem] {
        let sources: [String] = service.mounts.compactMap(\.source) + service.hostPlaces
        return survey.data.items.filter { item in sources.contains { item.holds($0) } }
    }

    /// Whether a service's volumes hold nothing but the files of its database server.
    private static func isOnlyDatabase(_ server: Docker.Service, in survey: StackSurvey) -> Bool {
        let volumes = files(of: server, in: survey)
        let others = survey.services.filter { $0.spec.name != server.spec.name && !$0.isJob }
        let writes = { (service: Docker.Service, volume: BackupItem) -> Bool in
            let sources: [String] = service.written.compactMap(\.source) + service.hostPlaces
            return sources.contains { volume.holds($0) }
        }
        let isOwn = { (volume: BackupItem) -> Bool in writes(server, volume) && !others.contains { writes($0, volume) }
        }
        guard volumes.allSatisfy(isOwn) else { return false }
        let hasDatabaseImage = DumpEngine(image: server.spec.taskTemplate?.containerSpec?.image ?? "") != .off
        return hasDatabaseImage || volumes.isEmpty || (server.routeHosts.isEmpty && volumes.count == 1)
    }

    /// Returns the names under which an item was saved. A local volume has one for each host that holds it.
    private static func forms(of item: BackupItem, saved: [BackupItem], offered: [BackupItem]) -> [BackupItem] {
        let all = saved.filter { $0.withoutHost == item }
        let current = all.filter(offered.contains)
        return current.isEmpty ? [all.first ?? item] : current
    }
}
