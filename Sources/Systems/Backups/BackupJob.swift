package import EngineTypes
package import FoundationEssentials
package import Planning

/// A backup, restore or maintenance job. Each host runs one at a time.
package enum BackupJob: Sendable, Equatable, Codable {
    case save(BackupItem)
    /// Forgets expired snapshots and frees their space.
    case tidy
    /// Verifies one thirtieth of the repository's data.
    case check(part: Int)
    case restore(BackupRestore)
    /// Tests the latest backup by restoring a temporary copy and checking it.
    ///
    /// - Parameter rows: the row count of a database in its previous test.
    case prove(BackupItem, rows: Int? = nil)

    package var item: BackupItem? {
        switch self {
        case .save(let item): item
        case .restore(let restore): restore.item
        case .prove(let item, _): item
        case .tidy, .check: nil
        }
    }

    package var isRestore: Bool { if case .restore = self { true } else { false } }

    /// Whether the job begins without looking for repository locks, and begins again if restic meets one. Looking
    /// takes as long as a small backup.
    package var expectsNoLock: Bool {
        if case .prove = self { return false }
        let kinds: [BackupItem.Kind] = [.volume, .database, .postgres]
        return item.map { kinds.contains($0.kind) } ?? false
    }
}

extension BackupJob: CustomStringConvertible {
    package var description: String {
        switch self {
        case .save(let item): "backing up \(item)"
        case .tidy: "pruning the repository"
        case .check: "checking the repository"
        case .prove(let item, _): "testing the backup of \(item)"
        case .restore(let restore) where restore.item.kind == .dump: "restoring \(restore.item)"
        case .restore(let restore): "restoring \(restore.item) as \(restore.into)"
        }
    }
}

/// A request to restore an item, or a part of it, from a snapshot.
package struct BackupRestore: Sendable, Equatable, Codable {
    package var item: BackupItem
    package var snapshot: Restic.Snapshot
    /// The name of the volume or database to create. For a single path, it is the new file name within the volume.
    /// When a dump is restored, the current data is first backed up as `dump/SERVICE@` followed by this name.
    package var into: String
    /// The path to restore within a volume, or nil for the whole volume.
    package var path: String?
    /// The table to restore, or nil for the whole database.
    package var table: String?
    /// Whether a path is restored to its original location. The existing file is then renamed to ``into``.
    package var isInPlace: Bool?
    /// The time up to which the binary log is replayed, for a point-in-time restore of a database.
    package var until: Date?
    /// Whether the restore of a dump waits for a `DumpSignal` before it swaps the data. Version 0.2.0
    /// stops the stack's services before it starts the job.
    package var awaitsStop: Bool?

    package init(
        item: BackupItem,
        snapshot: Restic.Snapshot,
        into: String,
        path: String? = nil,
        table: String? = nil,
        isInPlace: Bool? = nil,
        until: Date? = nil
    ) {
        self.item = item
        self.snapshot = snapshot
        self.into = into
        self.path = path
        self.table = table
        self.isInPlace = isInPlace
        self.until = until
    }
}

/// The progress or outcome of a backup job, parsed from its log.
package struct BackupRecord: Sendable, Equatable, Codable {
    package var host: String
    package var job: BackupJob
    package var began: Date
    /// The end time, or nil if the job is still running or was interrupted.
    package var ended: Date?
    package var status: Int?
    package var isRunning: Bool
    /// The job's progress, from 0 to 1.
    package var progress: Double?
    /// Bytes that were read.
    package var read: Int?
    /// Bytes that the repository did not have yet.
    package var added: Int?
    /// The last lines of the job's output.
    package var words: String
    /// Things that the job left out without failing, such as a broken view.
    package var warnings: [String]?
    /// The one of the warnings which says that the backup does not show its files at one moment.
    package var inconsistency: String?
    private var countedRows: Int?
    /// Set while the job waits for a repository lock, as in "waiting for lock 7308b3b5 of process 19250 on merlin, …".
    package var lockWait: String?
    /// How far the restore of a dump has come.
    package var stage: DumpStage?
    /// How much the current step of a restore has done, such as "1.2 GiB of 3 GiB loaded".
    package var amount: String?
    /// The time of the snapshot that a volume's backup reads, which may be before the job began.
    var moment: Date?

    private enum CodingKeys: String, CodingKey {
        case host, job, began, ended, status, isRunning
        case progress = "share"
        case read, added, words, warnings, inconsistency, countedRows, lockWait, stage, amount, moment
    }

    /// The number of rows in a database that was restored as a test.
    package var rows: Int? {
        let counted = words.split(separator: "\n").last { $0.contains(Self.rowCountMarker) }
        return countedRows ?? counted?.split(separator: " ").first.flatMap { Int($0) }
    }

    package static let begin = "JOB"
    package static let end = "END"
    /// The text that follows the row count in a log. It must not change, because the logs and records of `323c537a`
    /// have no other field for the count.
    package static let rowCountMarker = " rows restored"
    package static let warningPrefix = "warning: "
    /// The start of the warning about a backup that does not show its files at one moment.
    package static let changingWarning = "its files were read while they changed, so a database in it may not restore"
    private static let mostWarnings = 20

    /// Parses a backup job's log.
    ///
    /// - Parameter isAlive: whether a job is running on the host. If not, a log without an end line was interrupted.
    package init?(log: String, host: String, isAlive: Bool) {
        // A message may contain other line breaks of Unicode.
        let lines = log.utf8.split(separator: UInt8(ascii: "\n")).map { Substring($0) }
        let head = lines.first?.split(separator: " ", maxSplits: 2) ?? []
        guard head.count == 3, head[0] == Self.begin, let began = Double(head[1]),
            let job = try? StatusCoding.decoder().decode(BackupJob.self, from: Data(head[2].utf8))
        else { return nil }
        self.host = host
        self.job = job
        self.began = Date(timeIntervalSince1970: began)
        let tail = lines.last?.split(separator: " ") ?? []
        if tail.count == 3, tail[0] == Self.end {
            ended = Double(tail[1]).map { Date(timeIntervalSince1970: $0) }
            status = Int(tail[2])
        }
        isRunning = ended == nil && isAlive
        words = ""
        let body = lines.dropFirst().filter { !$0.hasPrefix("\(Self.end) ") }
        add(BackupEvent.all(in: body))
    }

    private mutating func add(_ events: [BackupEvent]) {
        var (said, warned): ([String?], [String]) = ([], [])
        for event in events {
            switch event {
            case .output(let line): said.append(line)
            case .figures(let share, let bytesRead, let bytesAdded):
                (progress, read, added) = (share ?? progress, bytesRead ?? read, bytesAdded ?? added)
                // Progress makes the output before it outdated.
                said.append(nil)
            case .amount(let text): amount = text
            case .warning(let text): warned.append(text)
            case .inconsistency(let text): (inconsistency, warned) = (text, [text] + warned)
            case .rows(let count): countedRows = count
            case .lockWait(let text): lockWait = text
            case .moment(let seconds): moment = moment ?? Date(timeIntervalSince1970: seconds)
            // An amount ends with its stage.
            case .stage(let next): (stage, amount) = (next, nil)
            }
        }
        if !isRunning { (lockWait, amount) = (nil, nil) }
        words = said.suffix(BackupEvent.recentCount).compactMap(\.self).suffix(6).joined(separator: "\n")
        let hidden = warned.count - Self.mostWarnings
        if hidden > 0 { warned = Array(warned.prefix(Self.mostWarnings)) + ["there are \(hidden) more warnings"] }
        warnings = warned.isEmpty ? nil : warned
    }

    var wasInterrupted: Bool { !isRunning && status == nil }

    /// The error, including the engine's own message. It is nil if the job is running or has succeeded.
    package var problem: String? {
        guard !isRunning, status != 0 else { return nil }
        // Treat the backup as successful if its only errors are files deleted while it ran, which restic 0.14 reports.
        if status == Self.partialStatus, !words.isEmpty,
            words.split(separator: "\n").allSatisfy({ $0.hasSuffix("no such file or directory") })
        {
            return nil
        }
        guard let status else { return "the job was interrupted" }
        let own: String =
            BackupCommands.Status.meaning(of: status) ?? (words.isEmpty ? "the job exited with status \(status)" : "")
        return [own, words].filter { !$0.isEmpty }.joined(separator: "\n")
    }
}

extension BackupCommands.Status {
    /// Explains a job's exit status, or returns nil if it is only that of a program.
    package static func meaning(of status: Int) -> String? {
        switch status {
        case missing: "the requested data does not exist"
        case present: "the target name is already in use"
        case incompleteDump: "the dump was incomplete, so nothing was saved"
        case untested: "the dump is complete, but could not be loaded for a test"
        case noRoom: "there is not enough free disk space"
        case differs: "the restored data does not match the original"
        case noChanges: "the host's database logs do not have all changes since the backup"
        case away: "the backup repository did not respond"
        case needsPruning:
            "the repository is append-only for hosts; run `trivet backup prune` to remove expired backups"
        case ahead:
            "a backup is dated in the future, which would make all others expire. Find it with `trivet backup list`, and remove it with `trivet backup prune ID`"
        case behind: "the host's database member is not synced"
        case BackupRecord.partialStatus: "some files could not be read"
        default: nil
        }
    }
}
