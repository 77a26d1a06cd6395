import Escaping
import FoundationEssentials

extension BackupRecord {
    /// restic has made a snapshot, but could not read some files.
    static let partialStatus = 3
    private static let longestCause = 500
    /// restic prints these lines next to the cause of a failure.
    private static let asides = [
        "Is there a repository at", "storage ID ", "the `unlock` command", "Warning: at least one source file",
    ]

    var isProof: Bool { if case .prove = job { true } else { false } }
    var isCheck: Bool { if case .check = job { true } else { false } }
    private var isSave: Bool { if case .save = job { true } else { false } }

    /// Whether it is a backup that saved everything.
    var isComplete: Bool { isSave && !isRunning && problem == nil }
    package var isPartial: Bool { isSave && status == Self.partialStatus && problem != nil }

    /// Its end, or its start if the end is unknown.
    var lastMoment: Date { ended ?? began }

    /// The problem in one line, in the engine's words where there are any.
    var cause: String? { problem.map { Self.oneLine(words.isEmpty || isPartial ? $0 : words) } }

    /// Joins an engine's lines, because the last one is often only a consequence of the first.
    static func oneLine(_ text: String) -> String {
        let lines = text.splitBytes(at: "\n").filter { line in !asides.contains { line.hasBytePrefix($0) } }
        let joined = lines.joined(separator: "; ")
        guard joined.count > longestCause else { return joined }
        return "\(joined.prefix(longestCause / 2)) … \(joined.suffix(longestCause / 2))"
    }
}
