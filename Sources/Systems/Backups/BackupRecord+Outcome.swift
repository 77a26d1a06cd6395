import Escaping
import FoundationEssentials

extension BackupRecord {
    /// restic's exit status when it made a snapshot but could not read some files.
    package static let partialStatus = 3
    private static let longestCause = 500
    /// The prefixes of lines that restic prints with an error but that do not explain its cause.
    private static let noisePrefixes = [
        "Is there a repository at", "storage ID ", "the `unlock` command", "Warning: at least one source file",
    ]

    var isRestoreTest: Bool { if case .prove = job { true } else { false } }
    /// Whether a restore test says nothing about the backup, because it had no server to load it into.
    var isUntested: Bool { status == BackupCommands.Status.untested }
    var isCheck: Bool { if case .check = job { true } else { false } }
    private var isSave: Bool { if case .save = job { true } else { false } }

    /// Whether the job is a backup that saved everything.
    var isComplete: Bool { isSave && !isRunning && problem == nil }
    package var isPartial: Bool { isSave && status == Self.partialStatus && problem != nil }

    /// The job's end time, or its start time if the end is unknown.
    var lastMoment: Date { ended ?? began }

    /// The problem in one line, preferring the engine's own message.
    var cause: String? { problem.map { Self.oneLine(words.isEmpty || isPartial ? $0 : words) } }

    /// Joins all lines of an error message, because the last one is often only a consequence of the first.
    static func oneLine(_ text: String) -> String {
        let lines = text.splitBytes(at: "\n").filter { line in !noisePrefixes.contains { line.hasBytePrefix($0) } }
        let joined = lines.joined(separator: "; ")
        guard joined.count > longestCause else { return joined }
        return "\(joined.prefix(longestCause / 2)) … \(joined.suffix(longestCause / 2))"
    }
}
