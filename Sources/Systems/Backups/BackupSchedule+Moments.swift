package import FoundationEssentials
package import Planning

/// Makes the backups of a stack show one moment. Its volumes wait until its databases are being read. Then they all get
/// a snapshot, from which their backups are made later. See docs/internals/backups.md, "One moment for a stack".
extension BackupSchedule {
    /// The seconds for which volumes wait for their databases at most.
    private static let longestWait = 3600.0
    /// The seconds after which a running backup counts as reading, although it has reported no progress.
    private static let longestStart = 60.0

    /// Whether a volume's backup must wait, because a database of its stack has not begun its own.
    func awaitsDatabases(_ item: BackupItem, in estate: EstateBackups, now: Date) -> Bool {
        guard item.kind.isFiles, now.timeIntervalSince(dueSince(item, in: estate, now: now)) < Self.longestWait,
            !isFrozen(item, in: estate, now: now)
        else { return false }
        if awaitsListing(item, in: estate) { return true }
        return companions(of: item, in: estate).contains { other in
            guard !other.kind.isFiles else { return false }
            guard let running = estate.running(other) else { return isDue(other, in: estate, now: now) }
            let isStarting = running.progress == nil && now.timeIntervalSince(running.began) < Self.longestStart
            return running.job == .save(other) && isStarting
        }
    }

    /// Whether a requested database of the item's stack is so new that the hosts have not listed it yet.
    private func awaitsListing(_ item: BackupItem, in estate: EstateBackups) -> Bool {
        guard let group = settings.groups?.first(where: { $0.contains(item.inStack.rawValue) }) else { return false }
        return estate.wanted.keys.contains { (other: BackupItem) -> Bool in
            !other.kind.isFiles && group.contains(other.rawValue) && estate.mayAppear(other)
        }
    }

    /// Returns the volumes that should get the snapshot for their next backup now.
    package func volumesToFreeze(_ estate: EstateBackups, now: Date) -> [BackupItem] {
        guard canStartJobs(estate) else { return [] }
        return estate.items.filter { item in
            guard item.kind == .volume, !companions(of: item, in: estate).isEmpty else { return false }
            let isWaiting = estate.running(item) == nil && isDue(item, in: estate, now: now)
            return isWaiting && !isFrozen(item, in: estate, now: now) && !awaitsDatabases(item, in: estate, now: now)
        }
    }

    /// Whether the volume has a snapshot that no backup has used, and that is not older than the reason for the backup.
    private func isFrozen(_ item: BackupItem, in estate: EstateBackups, now: Date) -> Bool {
        guard let time = frozen[item], time >= dueSince(item, in: estate, now: now) else { return false }
        // Jobs record their start in whole seconds.
        return !estate.attempts(at: item).contains { $0.began > time - 1 }
    }

    private func dueSince(_ item: BackupItem, in estate: EstateBackups, now: Date) -> Date {
        max(slot(item, now: now), estate.wanted[item] ?? .distantPast)
    }

    /// The other items of the item's stack that a host can back up.
    private func companions(of item: BackupItem, in estate: EstateBackups) -> [BackupItem] {
        guard let group = settings.groups?.first(where: { $0.contains(item.inStack.rawValue) }) else { return [] }
        return estate.items.filter { $0 != item && group.contains($0.inStack.rawValue) }
    }
}
