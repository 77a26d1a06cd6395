import Hosts
import Planning
import Synchronization
import Systems

/// The reports of a job. A backup job's become its ``BackupRecord``.
package struct JobLog: Sendable {
    /// Takes text from the job or from one of its programs.
    var say: @Sendable (String) -> Void
    private(set) var report: @Sendable (BackupEvent) -> Void

    /// Creates a log of plain text, which shows no amounts.
    package init(_ say: @escaping @Sendable (String) -> Void) {
        self.say = say
        report = { event in
            switch event {
            case .warning(let text), .inconsistency(let text): say(BackupRecord.warningPrefix + text)
            case .lockWait(let text?): say(text)
            case .stage(let stage): say("stage: \(stage.name) \(stage.text)")
            default: break
            }
        }
    }

    /// Returns a log that turns everything into events.
    static func reporting(to report: @escaping @Sendable (BackupEvent) -> Void) -> JobLog {
        var log = JobLog { text in
            for line in text.split(whereSeparator: \.isNewline) { report(BackupEvent(printed: String(line))) }
        }
        log.report = report
        return log
    }

    func warn(_ text: String) { report(.warning(text)) }

    func progress(_ text: String) { report(.amount(text)) }

    func stage(_ step: DumpStage.Step, _ text: String) { report(.stage(DumpStage(name: step.rawValue, text: text))) }

    /// - Parameter lock: the repository lock for which the job waits, or nil once it no longer does.
    func wait(for lock: String?) { report(.lockWait(lock.map { "waiting for \($0)" })) }

    /// Reports the rows of a restore test, and fails it if they are fewer than half of those in the previous test.
    func confirm(rows: Int, details: String = "", previous: Int?) throws {
        let comparison = previous.map { ", \($0) in the previous test" } ?? ""
        report(.rows(rows))
        say("\(rows)\(BackupRecord.rowCountMarker)\(details)\(comparison)")
        if rows < ((previous ?? 0) + 1) / 2 { throw JobFailure(BackupCommands.Status.differs) }
    }

    /// Runs a command that must succeed, and copies its output here.
    func follow(_ command: Command, input: (Shell.Input) async throws -> Void = { _ in }) async throws {
        try JobFailure.check(await Shell.write(to: command, onOutput: say, onError: say, input))
    }
}

/// Collects the lines of a program's output, up to a limit.
final class CollectedLines: Sendable {
    private static let mostBytes = 32 << 20
    private let state = Mutex<(lines: [String], bytes: Int)>(([], 0))

    var all: [String] { state.withLock { $0.lines } }
    var text: String { all.joined(separator: "\n") }

    func add(_ line: String) {
        state.withLock { state in
            state.bytes += line.utf8.count + 1
            if state.bytes <= Self.mostBytes { state.lines.append(line) }
        }
    }
}
