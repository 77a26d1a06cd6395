package import EngineTypes
package import FoundationEssentials
package import Planning

/// One host's report on its backup jobs and the items that it can back up.
package struct HostBackups: Sendable, Equatable, Codable {
    /// The repository's contents, as the Swarm leader's agent last listed them.
    package struct RepositoryListing: Sendable, Equatable, Codable {
        package var at: Date
        /// Each item's snapshots back to its last complete one, and the marker snapshots of partial backups.
        package var snapshots: [Restic.Snapshot]
        /// The error, if the repository could not be read.
        package var problem: String?
        /// The start times of complete backups that hosts have reported since the listing, by item. They are kept here
        /// because a host's record is replaced by its next attempt, and is unavailable while the host is down.
        package var savedSince: [String: Date]?
        /// True if the repository is a directory on the file system of the volumes or of the host.
        package var isOnOwnDisks: Bool?

        package init(at: Date, snapshots: [Restic.Snapshot], problem: String? = nil) {
            self.at = at
            self.snapshots = snapshots
            self.problem = problem
        }
    }

    /// A request to back up an item now.
    package struct BackupRequest: Sendable, Equatable, Codable {
        package var item: BackupItem
        package var since: Date

        package init(item: BackupItem, since: Date) {
            self.item = item
            self.since = since
        }
    }

    package var host: String
    /// The items that the host can back up.
    @SkippingUnknown package var offers: [BackupItem]
    /// A score for the host's other duties: 1 for being the Swarm leader, plus 2 for being the database writer.
    package var burden: Int
    /// The last job of each kind.
    @SkippingUnknown package var records: [BackupRecord]
    @SkippingUnknown package var wishes: [BackupRequest]
    package var listing: RepositoryListing?
    /// The start time of the oldest binary log on the host's database member.
    package var changes: Date?
    /// The time from which on the host's member of PostgreSQL has its whole log.
    package var postgresChanges: Date?
    /// When the agent first saw each running database server of a stack, by item.
    package var offeredSince: [String: Date]?
    /// The database servers on this host that get no dump, although the estate file does not turn it off.
    package var undumped: [UndumpedServer]?
    /// A sentence for each piece of data that is not backed up, although the estate file does not exclude it.
    package var unsaved: [String]?
    /// True if the agent loads a dump beside the current data. That of version 0.2.0 overwrites the data at once.
    package var loadsBeside: Bool?
    /// The backups that wait for a swap of their data. Only the agent on the Swarm leader reports them.
    package var suspensions: [BackupSuspension]?
    /// The kinds of items that the host is listing again. Its offers of those kinds come from the previous list.
    package var refreshing: [String]?
    /// The kinds of items that the host has never been able to list. That is normal for an engine that it does not run.
    package var unlisted: [String]?

    private enum CodingKeys: String, CodingKey {
        case host, offers, burden, records, wishes
        case listing = "shelf"
        case changes, postgresChanges, offeredSince, undumped, unsaved, loadsBeside, suspensions, refreshing
        case unlisted
    }

    package init(
        host: String,
        offers: [BackupItem] = [],
        burden: Int = 0,
        records: [BackupRecord] = [],
        wishes: [BackupRequest] = [],
        listing: RepositoryListing? = nil,
        changes: Date? = nil
    ) {
        self.host = host
        self.offers = offers
        self.burden = burden
        self.records = records
        self.wishes = wishes
        self.listing = listing
        self.changes = changes
    }

    package func hasChanges(since time: Date) -> Bool { changes.map { $0 <= time } ?? false }
}

/// The combined backup reports of all hosts.
package struct EstateBackups: Sendable, Equatable, Codable {
    /// The reports, sorted by host name.
    package var hosts: [HostBackups]
    /// The error for each host that did not respond, by host name.
    package var missing: [String: String]
    package var settings: BackupSettings?

    package init(hosts: [HostBackups], missing: [String: String] = [:], settings: BackupSettings? = nil) {
        self.hosts = hosts.sorted { $0.host < $1.host }
        self.missing = missing
        self.settings = settings
    }

    package var records: [BackupRecord] { hosts.flatMap(\.records) }
    package var listing: HostBackups.RepositoryListing? { hosts.compactMap(\.listing).max { $0.at < $1.at } }

    /// The time from which on some member of PostgreSQL has its whole log.
    package var postgresChanges: Date? { hosts.compactMap(\.postgresChanges).min() }

    /// All items that at least one host can back up.
    package var items: [BackupItem] { Set(hosts.flatMap(\.offers)).sorted() }

    package var wanted: [BackupItem: Date] {
        Dictionary(hosts.flatMap(\.wishes).map { ($0.item, $0.since) }) { max($0, $1) }
    }

    /// Whether the repository seems not to exist yet, because it cannot be read and no job has ever run.
    package var awaitsSetup: Bool { listing?.problem != nil && records.isEmpty }

    package static let setup = "trivet backup init"

    private func catalog(of item: BackupItem) -> BackupCatalog {
        BackupCatalog(listing?.snapshots ?? [], of: item, records: attempts(at: item))
    }

    /// Each host's last attempt to save the item, the oldest first.
    package func attempts(at item: BackupItem) -> [BackupRecord] {
        hosts.flatMap { host in host.records.filter { $0.job == .save(item) } }.sorted { $0.began < $1.began }
    }

    /// Whether a backup of the item may have been running between two Unix times. It allows for clock skew.
    package func mayHaveSaved(_ item: BackupItem, during period: ClosedRange<Int>) -> Bool {
        let start = Date(timeIntervalSince1970: Double(period.lowerBound - 2))
        let end = Date(timeIntervalSince1970: Double(period.upperBound + 1))
        if let last = saved(item), last >= start, last < end { return true }
        return !missing.isEmpty || attempts(at: item).contains { $0.began < end && ($0.ended ?? end) >= start }
    }

    /// When the item's last complete backup began.
    package func saved(_ item: BackupItem) -> Date? {
        [reported(item), catalog(of: item).lastComplete(of: item)?.time].compactMap(\.self).max()
    }

    /// Returns the start of the item's last complete backup according to the hosts. Their reports count only until the
    /// repository is listed again, because they may refer to a previous repository.
    private func reported(_ item: BackupItem) -> Date? {
        let read = (listing?.problem == nil ? listing?.at.addingTimeInterval(-1) : nil) ?? .distantPast
        let own = attempts(at: item).last { $0.isComplete && $0.lastMoment >= read }
        return [own?.began, listing?.savedSince?[item.rawValue]].compactMap(\.self).max()
    }

    /// The latest backup time that hosts have reported for each item, to be stored in the listing's `savedSince`.
    package var reportedBackups: [String: Date] {
        items.reduce(into: listing?.savedSince ?? [:]) { $0[$1.rawValue] = reported($1) }
    }

    /// The failed and partial attempts since the item's last complete backup, the oldest first.
    func failures(of item: BackupItem) -> [BackupRecord] {
        let attempts = attempts(at: item)
        guard attempts.contains(where: { $0.problem != nil }) else { return [] }
        let good = [saved(item), attempts.last(where: \.isComplete)?.began].compactMap(\.self).max() ?? .distantPast
        return attempts.filter { $0.problem != nil && ($0.began >= good || $0.lastMoment > good) }
    }

    /// Returns the item's last failed attempt, unless a complete backup followed it.
    package func failure(of item: BackupItem) -> BackupRecord? { failures(of: item).last }

    /// The times of the partial backups in the repository since the item's last complete one, the newest first.
    package func partials(of item: BackupItem) -> [Date] {
        catalog(of: item).recentPartials(of: item).map(\.time).filter { $0 > reported(item) ?? .distantPast }
    }

    /// Returns the item's last finished restore test.
    package func proof(of item: BackupItem) -> BackupRecord? {
        records.filter { $0.isRestoreTest && $0.job.item == item && !$0.isRunning }.max { $0.began < $1.began }
    }

    package func running(_ item: BackupItem) -> BackupRecord? { records.first { $0.isRunning && $0.job.item == item } }
}
