import EngineTypes
import Escaping
import FoundationEssentials
import Planning

/// A report of a running backup job. The job's log stores these, so their names must not change.
package enum BackupEvent: Sendable, Equatable, Codable {
    /// A line of text from the job or from one of its programs.
    case output(String)
    /// restic's figures: the completed fraction, the bytes that it has read, and the bytes that it has added.
    case figures(share: Double?, read: Int?, added: Int?)
    /// How much the current step of a restore has done, such as "1.2 GiB of 3 GiB loaded".
    case amount(String)
    /// Something that the job has left out without failing.
    case warning(String)
    /// The warning that a backup does not show its files at one moment.
    case inconsistency(String)
    /// The number of rows that a restore test has found.
    case rows(Int)
    /// The job waits for a repository lock, as described. With nil it no longer does.
    case lockWait(String?)
    /// The Unix time of the snapshot that a volume's backup reads.
    case moment(Double)
    case stage(DumpStage)

    /// Classifies a line that restic or a shell script has printed.
    package init(printed line: String) {
        if let text = Self.text(of: line, after: BackupRecord.warningPrefix) {
            self = .warning(text)
        } else if let seconds = Self.text(of: line, after: "moment: ").flatMap({ Double($0) }) {
            self = .moment(seconds)
        } else if line.hasBytePrefix("{"), let message = Restic.Message(line) {
            let read: Int? = message.read ?? message.done
            // restic reports a share of 0 while it still waits for the first bytes of a dump, which is no progress.
            let share: Double? = read == nil && message.progress == 0 ? nil : message.progress
            let figures = BackupEvent.figures(share: share, read: read, added: message.added)
            self = message.problem.map(BackupEvent.output) ?? figures
        } else {
            self = .output(line)
        }
    }

    private static func text(of line: String, after prefix: String) -> String? {
        line.hasBytePrefix(prefix) ? line.trimmingBytePrefix(prefix) : nil
    }
}

extension BackupEvent {
    /// A line that the job has written, in the encoding of `HostJobMessage`.
    private enum Message: Decodable {
        struct Fault: Decodable { var words: String }

        case event(BackupEvent)
        case finished
        case faulted(Fault)
        case failed(Failure)
    }

    /// The number of lines with output or progress that count. Earlier ones are outdated.
    static let recentCount = 12
    /// The starts of those lines. A log can have thousands, which the agent skips without decoding them.
    private static let passingStarts: [String] =
        ["output", "figures", "amount"].map { #"{"event":{"_0":{"\#($0)":"# } + [#"{"message_type":"#]

    /// Reads the lines between the first and the last line of a job's log.
    static func all(in lines: some BidirectionalCollection<Substring>) -> [BackupEvent] {
        var passing = 0
        let current: [Substring] = lines.reversed().filter { line in
            guard passingStarts.contains(where: { line.hasBytePrefix($0) }) else { return true }
            passing += 1
            return passing <= recentCount
        }
        return current.reversed().flatMap { events(in: String($0)) }
    }

    private static func events(in line: String) -> [BackupEvent] {
        let message = line.hasBytePrefix("{") ? (try? JSONDecoder().decode(Message.self, from: Data(line.utf8))) : nil
        switch message {
        case .event(let event)?: return [event]
        case .finished?: return []
        case .faulted(let fault)?: return fault.words.splitBytes(at: "\n").map(BackupEvent.output)
        case .failed(let failure)?: return "\(failure)".splitBytes(at: "\n").map(BackupEvent.output)
        case nil: return [BackupEvent(stored: line)]
        }
    }

    /// Reads a line of plain text. Earlier versions stored their whole logs in that form.
    private init(stored line: String) {
        if let stage = Self.text(of: line, after: "stage: ") {
            self = .stage(DumpStage(name: stage.bytes(before: " "), text: stage.bytes(after: " ") ?? ""))
        } else if let lock = Self.text(of: line, after: "lock: ") {
            self = .lockWait(lock.hasBytePrefix("waiting") ? lock : nil)
        } else {
            self = Self.text(of: line, after: "amount: ").map(BackupEvent.amount) ?? BackupEvent(printed: line)
        }
    }
}
