import Planning
import Synchronization

extension Workflow {
    /// Runs a program that takes minutes. Its newest line is shown while it runs, and its last lines when it fails.
    func runLongScript(_ command: Command, _ what: String, next: String) async throws {
        let line = dialogue.makeProgressLine()
        let last = Mutex<[String]>([])
        say(what)
        let status = try await programs.follow(command) { text in
            last.withLock { $0 = $0.suffix(11) + [text] }
            line.show("  \(text.prefix(100).visible)")
        }
        line.finish()
        guard status == 0 else {
            throw Failure(.failed, "\(what) failed", words: last.withLock { $0.joined(separator: "\n") }, next: next)
        }
    }
}
