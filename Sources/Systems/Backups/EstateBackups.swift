package import EngineTypes
package import FoundationEssentials

/// What one host says of backups.
package struct HostBackups: Sendable, Equatable, Codable {
    /// What the repository has, as the leading agent saw it last.
    package struct Shelf: Sendable, Equatable, Codable {
        package var at: Date
        /// The newest of each item back to its last complete one, and the marks of partial backups.
        package var snapshots: [Restic.Snapshot]
        /// Why it could not be read.
        package var problem: String?
        /// Item → the start of a complete backup that a host has reported since. A host's record is replaced by its next
        /// attempt, and is unavailable while the host is down.
        package var savedSince: [String: Date]?
        /// True if the repository is a directory on the file system of the volumes or of the host.
        package var isOnOwnDisks: Bool?

        package init(at: Date, snapshots: [Restic.Snapshot], problem: String? = nil) {
            self.at = at
            self.snapshots = snapshots
            self.problem = problem
        }
    }

    /// Somebody wants it saved now.
    package struct Wish: Sendable, Equatable, Codable {
        package var item: BackupItem
        package var since: Date

        package init(item: BackupItem, since: Date) {
            self.item = item
            self.since = since
        }
    }

    package var host: String
    /// What it can save.
    package var offers: [BackupItem]
    /// What else it has to do: 1 leads the Swarm, 2 is the writer of the databases.
    package var burden: Int
    /// The last job of each kind.
    package var records: [BackupRecord]
    package var wishes: [Wish]
    package var shelf: Shelf?
    /// Since when its member of the databases keeps their changes.
    package var changes: Date?

    package init(
        host: String,
        offers: [BackupItem] = [],
        burden: Int = 0,
        records: [BackupRecord] = [],
        wishes: [Wish] = [],
        shelf: Shelf? = nil,
        changes: Date? = nil
    ) {
        self.host = host
        self.offers = offers
        self.burden = burden
        self.records = records
        self.wishes = wishes
        self.shelf = shelf
        self.changes = changes
    }

    package func hasChanges(since time: Date) -> Bool { changes.map { $0 <= time } ?? false }
}

/// What all hosts say of backups.
package struct EstateBackups: Sendable, Equatable, Codable {
    /// In the order of their names.
    package var hosts: [HostBackups]
    /// Host → why it did not say.
    package var missing: [String: String]
    package var settings: BackupSettings?

    package init(hosts: [HostBackups], missing: [String: String] = [:], settings: BackupSettings? = nil) {
        self.hosts = hosts.sorted { $0.host < $1.host }
        self.missing = missing
        self.settings = settings
    }

    package var records: [BackupRecord] { hosts.flatMap(\.records) }
    package var shelf: HostBackups.Shelf? { hosts.compactMap(\.shelf).max { $0.at < $1.at } }

    /// All that is to be saved, by whichever host.
    package var items: [BackupItem] { Set(hosts.flatMap(\.offers)).sorted() }

    package var wanted: [BackupItem: Date] {
        Dictionary(hosts.flatMap(\.wishes).map { ($0.item, $0.since) }) { max($0, $1) }
    }

    /// Nobody has made the repository yet, as far as hosts can tell: it cannot be read, and nothing was ever saved or tried.
    package var awaitsSetup: Bool { shelf?.problem != nil && records.isEmpty }

    package static let setup = "trivet backup init"

    private func catalog(of item: BackupItem) -> BackupCatalog {
        BackupCatalog(shelf?.snapshots ?? [], of: item, records: attempts(at: item))
    }

    /// Each host's last attempt to save the item, the oldest first.
    package func attempts(at item: BackupItem) -> [BackupRecord] {
        hosts.flatMap { host in host.records.filter { $0.job == .save(item) } }.sorted { $0.began < $1.began }
    }

    /// When the item's last complete backup began.
    package func saved(_ item: BackupItem) -> Date? {
        [reported(item), catalog(of: item).lastComplete(of: item)?.time].compactMap(\.self).max()
    }

    /// The hosts' reports count until the repository is read again, because they may be about an earlier repository.
    private func reported(_ item: BackupItem) -> Date? {
        let read = (shelf?.problem == nil ? shelf?.at.addingTimeInterval(-1) : nil) ?? .distantPast
        let own = attempts(at: item).last { $0.isComplete && $0.lastMoment >= read }
        return [own?.began, shelf?.savedSince?[item.rawValue]].compactMap(\.self).max()
    }

    /// The next value of the shelf's `savedSince`.
    package var reportedBackups: [String: Date] {
        items.reduce(into: shelf?.savedSince ?? [:]) { $0[$1.rawValue] = reported($1) }
    }

    /// The failed and partial attempts since the item's last complete backup, the oldest first.
    func failures(of item: BackupItem) -> [BackupRecord] {
        let attempts = attempts(at: item)
        guard attempts.contains(where: { $0.problem != nil }) else { return [] }
        let good = [saved(item), attempts.last(where: \.isComplete)?.began].compactMap(\.self).max() ?? .distantPast
        return attempts.filter { $0.problem != nil && ($0.began >= good || $0.lastMoment > good) }
    }

    /// The last attempt, unless a complete backup followed it.
    package func failure(of item: BackupItem) -> BackupRecord? { failures(of: item).last }

    /// The times of the partial backups in the repository since the item's last complete one, the newest first.
    package func partials(of item: BackupItem) -> [Date] {
        catalog(of: item).recentPartials(of: item).map(\.time).filter { $0 > reported(item) ?? .distantPast }
    }

    /// The last time that it was restored to try it.
    package func proof(of item: BackupItem) -> BackupRecord? {
        records.filter { $0.isProof && $0.job.item == item && !$0.isRunning }.max { $0.began < $1.began }
    }

    package func running(_ item: BackupItem) -> BackupRecord? { records.first { $0.isRunning && $0.job.item == item } }
}
