package import EngineTypes
package import FoundationEssentials

/// What one host says of backups.
package struct HostBackups: Sendable, Equatable, Codable {
    /// What the repository has, as the leading agent saw it last.
    package struct Shelf: Sendable, Equatable, Codable {
        package var at: Date
        /// The newest of each thing.
        package var snapshots: [Restic.Snapshot]
        /// Why it could not be read.
        package var problem: String?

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

    package func snapshot(of item: BackupItem) -> Restic.Snapshot? {
        shelf?.snapshots.filter { $0.tags.contains("\(item)") }.max { $0.time < $1.time }
    }

    /// When its newest backup was begun. A host knows of its own before the repository is read again; after that the repository
    /// counts alone.
    package func saved(_ item: BackupItem) -> Date? {
        let read = shelf?.at.addingTimeInterval(-1) ?? .distantPast
        let own = records.filter { record in
            record.job == .save(item) && [0, 3].contains(record.status) && (record.ended ?? record.began) >= read
        }.map(\.began)
        return (own + [snapshot(of: item)?.time].compactMap(\.self)).max()
    }

    /// The last try, where it came to nothing.
    package func failure(of item: BackupItem) -> BackupRecord? {
        let last = records.filter { $0.job == .save(item) }.max { $0.began < $1.began }
        return last?.problem == nil ? nil : last
    }

    /// The last time that it was restored to try it.
    package func proof(of item: BackupItem) -> BackupRecord? {
        records.filter { $0.isProof && $0.job.item == item && !$0.isRunning }.max { $0.began < $1.began }
    }

    package func running(_ item: BackupItem) -> BackupRecord? { records.first { $0.isRunning && $0.job.item == item } }

    /// One sentence each.
    package func problems(now: Date) -> [String] {
        guard let settings else { return [] }
        if awaitsSetup { return ["backups are not set up yet: `\(Self.setup)` does it"] }
        if let problem = shelf?.problem {
            let words = problem.split(separator: "\n").last ?? ""
            return ["the backups at \(settings.target) cannot be read, see `trivet backup init`: \(words)"]
        }
        let schedule = BackupSchedule(settings: settings)
        let items = items.compactMap { item -> String? in
            if let failure = failure(of: item), running(item) == nil {
                return "saving \(item) failed on \(failure.host): \(failure.problem?.split(separator: "\n").last ?? "")"
            }
            if let problem = proof(of: item)?.problem {
                return "the backup of \(item) could not be restored: \(problem.split(separator: "\n").last ?? "")"
            }
            return schedule.isLate(item, in: self, now: now)
                ? "\(item) was last saved \(Self.days(saved(item), now))" : nil
        }
        let chores = [records.filter { $0.job == .tidy }, records.filter(\.isCheck)].compactMap { records in
            records.max { $0.began < $1.began }.flatMap { last in
                last.problem.map { "\(last.job) failed on \(last.host): \($0.split(separator: "\n").last ?? "")" }
            }
        }
        return items + chores
    }

    private static func days(_ time: Date?, _ now: Date) -> String {
        let hours = time.map { Int(now.timeIntervalSince($0) / 3600) } ?? 0
        return hours < 72 ? "\(hours) h ago" : "\(hours / 24) days ago"
    }
}

extension BackupRecord {
    var isProof: Bool { if case .prove = job { true } else { false } }
    var isCheck: Bool { if case .check = job { true } else { false } }
}
