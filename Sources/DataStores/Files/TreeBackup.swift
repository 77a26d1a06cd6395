import FoundationEssentials
import Planning
import Systems

/// Backs up files that have no snapshots, so that the backup shows them at one moment, as after a power cut.
/// See docs/internals/backups.md, "One moment without snapshots".
struct TreeBackup {
    private enum Outcome {
        case saved
        case disturbed
        case impossible(String)
    }

    /// A tree that has changed within so many seconds is expected to change while it is read.
    private static let busyPeriod = 600.0
    private static let attempts = 3

    private let item: BackupItem
    private let tree: FileTree
    private let freeze: ContainerFreeze
    private let context: JobContext
    /// The bytes that the job's earlier runs of restic have added to the repository.
    private var added = 0

    /// - Parameter volume: the Docker volume that the tree belongs to, if there is one.
    init(_ item: BackupItem, tree: FileTree, volume: String?, context: JobContext) {
        self.item = item
        self.tree = tree
        self.context = context
        freeze = ContainerFreeze(docker: context.places.docker, path: tree.path, volume: volume)
    }

    private var making: SnapshotMaking { SnapshotMaking(context: context) }

    mutating func run() async throws {
        let writers: [String] = (try? await freeze.writers()) ?? []
        var isBusy = false
        if !writers.isEmpty { isBusy = try await tree.hasChanges(since: Date() - Self.busyPeriod) }
        var cause = "a program that cannot be paused writes to it, or its containers or hard links kept changing"
        for _ in 0..<Self.attempts {
            let began: Date = try await tree.flush()
            let draft: String
            do {
                draft = try await read(tags: [isBusy ? BackupCatalog.draftTag(of: item) : item.rawValue])
            } catch let failure as JobFailure where isBusy && failure.status == BackupRecord.partialStatus {
                cause = "some of its files could not be read"
                break
            }
            let hasChanged: Bool = try await tree.invalidateChanges(since: began)
            if !isBusy, !hasChanged { return }
            if !isBusy { try await making.mark(BackupCatalog.draftMarkTag(of: draft), "the files changed meanwhile") }
            isBusy = hasChanged
            guard hasChanged else { continue }
            let outcome: Outcome = try await saveMoment(from: draft, readSince: began)
            if case .saved = outcome { return }
            guard case .impossible(let reason) = outcome else { continue }
            cause = reason
            break
        }
        try await saveWhileChanging(because: cause)
    }

    /// Such a backup is better than none, but it is named as a risk when it is listed or restored.
    private mutating func saveWhileChanging(because cause: String) async throws {
        let began: Date = try await tree.flush()
        _ = try await read(tags: [item.rawValue, BackupCatalog.changingTag])
        _ = try await tree.invalidateChanges(since: began)
        let advice = "Free disk space, or dump its databases and list their files under `backup.without`"
        context.log.report(.inconsistency("\(BackupRecord.changingWarning), because \(cause.visible). \(advice)"))
    }

    private mutating func saveMoment(from draft: String, readSince began: Date) async throws -> Outcome {
        let context = context
        var copy = StagedCopy(of: tree, in: context.places.staging, draftedAt: began)
        return try await context.withDirectory(copy.directory) { () async throws -> Outcome in
            guard try await copy.prepare(from: draft, in: context.repository) else {
                return .impossible("the system disk has no room for its changing files")
            }
            switch try await freeze.run(copy.finalScript, expecting: copy.expectedTime) {
            case .disturbed: return .disturbed
            case .failed(let cause): return .impossible(cause)
            case .done: break
            }
            guard let placeholders = try await copy.finish() else { return .disturbed }
            let options: [String] = ["--tag", item.rawValue, "--parent", draft, "--ignore-inode"]
            let saved = try await backUp("\(copy.directory)/\(tree.folder)", options)
            guard saved.unmodified < placeholders else { return .saved }
            try await making.mark(BackupCatalog.draftMarkTag(of: saved.snapshot ?? ""), "placeholders were read")
            throw JobFailure("restic did not find the unchanged files in the repository; run `trivet backup check`")
        }
    }

    /// Backs up the tree itself, and returns the snapshot's ID.
    private mutating func read(tags: [String]) async throws -> String {
        let options: [String] = tags.flatMap { ["--tag", $0] } + tree.resticExclusions(at: tree.path)
        guard let snapshot = try await backUp(tree.path, options).snapshot else {
            throw JobFailure("restic did not report its snapshot")
        }
        return snapshot
    }

    private mutating func backUp(_ path: String, _ options: [String]) async throws -> SnapshotMaking.Findings {
        // Another host may have a tree with the same path, so a local item is saved under its host's name.
        let host: String = item.host == nil ? context.settings.estate : context.request.host
        let findings = try await making.run(context.repository.backup(of: path, ["--host", host] + options))
        if added > 0 { context.log.say("{\"data_added\":\(added + findings.added)}") }
        added += findings.added
        return findings
    }
}
