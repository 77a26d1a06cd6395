import Hosts

/// Reads MariaDB's process ID from its PID file, and checks that the process exists.
enum ServerProcessID {
    static func read() -> Int? {
        guard let text = HostFile.untrustedText("/run/mysqld/mysqld.pid"),
            let process = text.split(whereSeparator: \.isWhitespace).first.flatMap({ Int($0) }),
            HostFile.exists("/proc/\(process)")
        else { return nil }
        return process
    }
}
