import Engines
import Hosts
import Planning
import Synchronization
import Systems

/// Runs a command that ends in `restic backup --json`, and marks the backup if it is partial.
struct SnapshotMaking {
    let context: JobContext

    func run(_ command: Command) async throws {
        var command = command
        command.environment["TRIVET_REPOSITORY"] = try await repositoryPath()
        command.environment["RESTIC"] = context.places.restic
        let output = BackupOutput(log: context.log)
        let status = try await Shell.write(to: command, onOutput: { output.read($0) }, onError: { output.read($0) }) {
            _ in
        }
        let findings = output.findings
        // The errors come last, because only the end of a log is shown.
        findings.firstErrors.forEach(context.log.say)
        guard status == BackupRecord.partialStatus, let snapshot = findings.snapshot else {
            return try JobFailure.check(status)
        }
        // restic 0.14 also reports files that were deleted while it ran.
        if findings.unreadable == 0, findings.vanished > 0 { return }
        try? await mark(snapshot, unreadable: findings.unreadable)
        throw JobFailure(BackupRecord.partialStatus)
    }

    /// The directory of a local repository, which a backup must leave out. It is relative if it is among the volumes.
    private func repositoryPath() async throws -> String? {
        guard let directory = context.settings.directory, let root = context.request.volumes?.root else { return nil }
        return try await Shell.check(Command("realpath", ["-m", "--relative-base=\(root)", "--", directory])).lines
            .first
    }

    /// The mark is a separate snapshot, because a snapshot does not record its errors and `restic tag` needs permission
    /// to delete.
    private func mark(_ snapshot: String, unreadable: Int) async throws {
        let tag = BackupCatalog.markTag(of: snapshot)
        let arguments = ["backup", "--quiet", "--host", context.settings.estate, "--tag", tag]
        let command = context.repository.command(arguments + ["--stdin", "--stdin-filename", tag])
        _ = try await Shell.write(to: command, onOutput: { _ in }, onError: context.log.say) {
            try await $0.write("\(unreadable) files could not be read\n")
        }
    }
}

/// Copies the output of a backup to the log, except for the errors about single files, which it counts.
private final class BackupOutput: Sendable {
    struct Findings {
        var snapshot: String?
        var vanished = 0
        var unreadable = 0
        var firstErrors: [String] = []
    }

    private static let shownErrors = 3
    private let log: JobLog
    private let state = Mutex(Findings())

    init(log: JobLog) { self.log = log }

    var findings: Findings { state.withLock { $0 } }

    func read(_ line: String) {
        let event = try? Restic.decode(Restic.BackupEvent.self, from: line)
        state.withLock { findings in
            findings.snapshot = event?.snapshot ?? findings.snapshot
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
