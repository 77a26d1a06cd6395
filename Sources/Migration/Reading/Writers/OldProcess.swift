import Escaping

/// One use of a path or of the database server by a process that runs on the old server. The web server, cron's jobs and
/// containers are left out.
struct OldProcess: Hashable {
    enum Use: String {
        /// The process has the file open for writing.
        case writes
        /// The path is the process's working directory.
        case directory
        /// The path is on the process's command line.
        case argument
        /// The process is connected to the database server.
        case database
    }

    /// The systemd unit, such as `supervisor.service` or `session-4.scope`.
    var unit: String
    var user: String
    var name: String
    var use: Use
    var path: String

    static func all(of old: OldServer) -> [OldProcess] {
        old.lines("host", "processes").compactMap { line in
            let fields = line.splitBytes(at: "\t", keepingEmpty: true)
            guard fields.count == 5, let use = Use(rawValue: fields[3]) else { return nil }
            return OldProcess(unit: fields[0], user: fields[1], name: fields[2], use: use, path: fields[4])
        }
    }

    /// Whether the use says nothing about writes, because somebody has merely entered a directory in a shell.
    var isIdleShell: Bool {
        use == .directory && !unit.hasByteSuffix(".service")
            && ["sh", "bash", "dash", "zsh", "fish", "su", "sudo", "screen", "tmux: server"].contains(name)
    }

    var title: String { "`\(name)` of \(user), in \(unit)" }
}
