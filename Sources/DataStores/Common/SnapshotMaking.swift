import Engines
import Hosts
import Planning
import Synchronization
import Systems

/// Runs a command that ends in `restic backup --json`, and marks the backup if it is partial.
struct SnapshotMaking {
    struct Findings {
        var snapshot: String?
        var unmodified = 0
        /// The bytes that the repository did not have yet.
        var added = 0
        var vanished = 0
        var unreadable = 0
        var firstErrors: [String] = []
    }

    let context: JobContext

    @discardableResult
    func run(_ command: Command) async throws -> Findings {
        var command = command
        command.environment["RESTIC"] = context.places.restic
        let output = BackupOutput(log: context.log)
        let status = try await Shell.write(to: command, onOutput: { output.read($0) }, onError: { output.read($0) }) {
            _ in
        }
        let findings = output.findings
        // The errors come last, because only the end of a log is shown.
        findings.firstErrors.forEach(context.log.say)
        guard status == BackupRecord.partialStatus, let snapshot = findings.snapshot else {
            try JobFailure.check(status)
            return findings
        }
        // restic 0.14 also reports files that were deleted while it ran.
        if findings.unreadable == 0, findings.vanished > 0 { return findings }
        try? await mark(BackupCatalog.markTag(of: snapshot), "\(findings.unreadable) files could not be read")
        throw JobFailure(BackupRecord.partialStatus)
    }

    /// The mark is a separate snapshot, because a snapshot does not record its errors and `restic tag` needs permission
    /// to delete.
    func mark(_ tag: String, _ reason: String) async throws {
        let arguments = ["backup", "--quiet", "--host", context.settings.estate, "--tag", tag]
        let command = context.repository.command(arguments + ["--stdin", "--stdin-filename", tag])
        // If the whole job began again after a lock, the snapshot would stay without its mark.
        try await context.repository.repeatingAfterLocks { (log: JobLog) in
            let status = try await Shell.write(to: command, onOutput: { _ in }, onError: log.say) {
                try await $0.write("\(reason)\n")
            }
            try JobFailure.check(status)
        }
    }
}

/// Copies the output of a backup to the log, except for the errors about single files, which it counts.
private final class BackupOutput: Sendable {
    private static let shownErrors = 3
    private let log: JobLog
    private let state = Mutex(SnapshotMaking.Findings())

    init(log: JobLog) { self.log = log }

    var findings: SnapshotMaking.Findings { state.withLock { $0 } }

    func read(_ line: String) {
        let event = try? Restic.decode(Restic.BackupEvent.self, from: line)
        state.withLock { findings in
            findings.snapshot = event?.snapshot ?? findings.snapshot
            if let unmodified = event?.unmodified {
                findings.unmodified = unmodified
                findings.added = Restic.Message(line)?.added ?? 0
            }
            if event?.isError != true {
                log.say(line)
            } else if Restic.Message(line)?.error?.isAboutMissingFile == true {
                findings.vanished += 1
            } else {
                findings.unreadable += 1
                if findings.unreadable <= Self.shownErrors { findings.firstErrors.append(line) }
            }
        }
    }
}
