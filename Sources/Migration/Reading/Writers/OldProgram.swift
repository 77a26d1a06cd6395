import Escaping

/// A program or Python module that a script calls, and the way in which an image can get it.
struct OldProgram: Hashable {
    enum Source: Hashable {
        /// Every image has it.
        case base
        case package(String)
        /// It belongs to no package, or works only together with the old server's daemons.
        case unavailable
    }

    private static let needingDaemons: Set<String> = [
        "mail", "mailx", "sendmail", "mutt", "msmtp", "systemctl", "service", "journalctl", "crontab", "sudo", "docker",
        "certbot",
    ]

    let name: String
    let source: Source

    /// Returns nil if the old server has no such program, so that the word must mean something else.
    init?(_ name: String, on old: OldServer) {
        guard old.found["program"]?[name] != nil else { return nil }
        self.name = name
        let words = old.lines("program", name).first?.splitBytes(at: " ") ?? []
        if words.isEmpty || Self.needingDaemons.contains(name) {
            source = .unavailable
        } else {
            source = words.last == "required" ? .base : .package(words[0])
        }
    }

    var title: String { name.bytes(after: "python:").map { "the Python module \($0)" } ?? name }

    /// Whether somebody has installed it by hand.
    var isUnpackaged: Bool { source == .unavailable && !Self.needingDaemons.contains(name) }

    var packageName: String? {
        if case .package(let name) = source { name } else { nil }
    }
}
