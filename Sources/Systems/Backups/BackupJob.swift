package import EngineTypes
package import FoundationEssentials

/// What a host does of backups, one at a time.
package enum BackupJob: Sendable, Equatable, Codable {
    case save(BackupItem)
    /// Forgets snapshots that have had their time, and frees their room.
    case tidy
    /// Reads one of thirty parts of the repository.
    case check(part: Int)
    case restore(BackupRestore)
    /// Restores the newest backup aside, compares it with what is there, and removes it.
    ///
    /// - Parameter rows: those that a database had when it was tried last.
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
}

extension BackupJob: CustomStringConvertible {
    package var description: String {
        switch self {
        case .save(let item): "saving \(item)"
        case .tidy: "tidying the repository"
        case .check: "checking the repository"
        case .prove(let item, _): "restoring \(item) to try it"
        case .restore(let restore): "restoring \(restore.item) as \(restore.into)"
        }
    }
}

/// Something of the past that is wanted again.
package struct BackupRestore: Sendable, Equatable, Codable {
    package var item: BackupItem
    package var snapshot: Restic.Snapshot
    /// The volume or the database that is made of it; of a single path the name that it gets in its volume.
    package var into: String
    /// Below a volume; nil for all of it.
    package var path: String?
    /// Of a database; nil for all.
    package var table: String?
    /// A path gets its own place again, and what is there the name that ``into`` says, beside it.
    package var isInPlace: Bool?
    /// A database is carried on to this moment by the changes that its members have written down.
    package var until: Date?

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

/// How a job went, as its log tells.
package struct BackupRecord: Sendable, Equatable, Codable {
    package var host: String
    package var job: BackupJob
    package var began: Date
    /// Nil while it runs, and of one that was cut off.
    package var ended: Date?
    package var status: Int?
    package var isRunning: Bool
    /// How far it is, from 0 to 1.
    package var share: Double?
    /// Bytes that were read.
    package var read: Int?
    /// Bytes that the repository did not have yet.
    package var added: Int?
    /// The last lines of the programs.
    package var words: String
    /// Things that the job left out without failing, such as a broken view.
    package var warnings: [String]?
    /// Set while the job waits for a lock of the repository: "waiting for lock 7308b3b5 of process 19250 on merlin, …".
    package var lockWait: String?

    /// The number of rows in a database that was restored as a test.
    package var rows: Int? {
        let counted = words.split(separator: "\n").last { $0.contains(Self.rowCountMarker) }
        return counted?.split(separator: " ").first.flatMap { Int($0) }
    }

    package static let begin = "JOB"
    package static let end = "END"
    /// Follows the row count in a log. It is part of the log's format: `backups.sh` writes it, and stored logs and
    /// records from other agents have no other field for the count.
    private static let rowCountMarker = " rows restored"
    private static let warningPrefix = "warning: "
    private static let lockPrefix = "lock: "
    private static let mostWarnings = 20

    /// - Parameter isAlive: whether a job runs on the host now; a log without an end is of that one, or was cut off.
    package init?(log: String, host: String, isAlive: Bool) {
        let lines = log.split(whereSeparator: \.isNewline)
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
        warnings = Self.warnings(in: lines)
        if isRunning, let last = lines.last(where: { $0.hasPrefix(Self.lockPrefix) }) {
            let state = String(last.dropFirst(Self.lockPrefix.count))
            lockWait = state.hasPrefix("waiting") ? state : nil
        }
        let output = lines.dropFirst().filter { !$0.hasPrefix(Self.warningPrefix) && !$0.hasPrefix(Self.lockPrefix) }
        var said: [String] = []
        // Those before tell of earlier moments.
        for line in output.suffix(12) where !line.hasPrefix("\(Self.end) ") {
            guard let message = Restic.Message(line) else {
                said.append(String(line))
                continue
            }
            share = message.share ?? share
            read = message.read ?? read
            added = message.added ?? added
            if let problem = message.problem { said.append(problem) }
        }
        words = said.suffix(6).joined(separator: "\n")
    }

    private static func warnings(in lines: [Substring]) -> [String]? {
        let all = lines.filter { $0.hasPrefix(warningPrefix) }.map { String($0.dropFirst(warningPrefix.count)) }
        guard all.count > mostWarnings else { return all.isEmpty ? nil : all }
        return Array(all.prefix(mostWarnings)) + ["there are \(all.count - mostWarnings) more warnings"]
    }

    var wasInterrupted: Bool { !isRunning && status == nil }

    /// What went wrong, in the engine's own words; nil while it runs and when all went well.
    package var problem: String? {
        guard !isRunning, status != 0 else { return nil }
        // Files that go while others are read are no news; restic 0.14 tells of them.
        if status == Self.partialStatus, !words.isEmpty,
            words.split(separator: "\n").allSatisfy({ $0.hasSuffix("no such file or directory") })
        {
            return nil
        }
        guard let status else { return "it was interrupted" }
        let own =
            switch status {
            case BackupCommands.Status.missing: "it is not there"
            case BackupCommands.Status.present: "there is something of that name already"
            case BackupCommands.Status.brokenOff: "the dump broke off, and nothing was saved"
            case BackupCommands.Status.noRoom: "there is no room for it: it would fill the disk"
            case BackupCommands.Status.differs: "what was restored is not what it was"
            case BackupCommands.Status.noChanges: "the host does not have all changes since the backup"
            case BackupCommands.Status.away: "the place of the backups did not answer"
            case BackupCommands.Status.untidy:
                "hosts may only add there: `trivet backup tidy` removes what has had its time"
            case BackupCommands.Status.ahead:
                "a backup there is of a time to come, and beside it all others would count as old: `trivet backup list` shows it, `trivet backup tidy ID` removes it"
            case BackupCommands.Status.behind: "the host's member of the database is not synced"
            case Self.partialStatus: "some files could not be read"
            default: words.isEmpty ? "it ended with status \(status)" : ""
            }
        return [own, words].filter { !$0.isEmpty }.joined(separator: "\n")
    }
}
