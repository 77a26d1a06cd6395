internal import Hosts
internal import Planning
internal import Synchronization

/// A command that takes minutes: its newest line is shown while it runs, and its last ones when it fails.
enum LongScript {
    static func follow(_ command: Command, _ what: String, next: String) async throws {
        let line = LiveLine()
        let last = Mutex<[String]>([])
        Terminal.say(what)
        let status = try await Shell.follow(command) { text in
            last.withLock { $0 = $0.suffix(11) + [text] }
            line.show("  \(Terminal.visible(String(text.prefix(100)), isTerminal: true))")
        }
        line.finish()
        guard status == 0 else {
            throw Failure(.failed, "\(what) failed", words: last.withLock { $0.joined(separator: "\n") }, next: next)
        }
    }
}
