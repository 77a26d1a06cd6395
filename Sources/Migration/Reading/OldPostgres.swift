import Escaping
import Estate

/// A PostgreSQL cluster that Debian's packages run on the old server.
struct OldPostgres: Equatable {
    /// The beginnings of the settings that concern the old server's files, network, logs and replicas.
    private static let localSettings = [
        "include", "listen_", "port", "unix_socket_", "ssl", "logging_", "log_destination", "archive_", "restore_",
        "recovery_", "primary_", "synchronous_standby_", "data_directory", "hba_file", "ident_file",
    ]

    let version: Int
    let port: Int
    let directory: String
    let unit: String
    /// The lines of `postgresql.conf` that also apply in a container.
    let settings: [String]

    init?(port: Int, on old: OldServer) {
        let facts = old.lines("postgres", "\(port)")
        guard facts.count == 3, let version = Int(facts[0]), Paths.isAbsolute(facts[2]) else { return nil }
        self.version = version
        self.port = port
        directory = facts[2]
        unit = "postgresql@\(version)-\(facts[1]).service"
        settings = old.lines("postgres-settings", "\(port)").map(CronLine.withoutBlanks).filter(Self.isPortable)
    }

    private static func isPortable(_ line: String) -> Bool {
        let name = line.lowercased()
        let namesPath = line.bytes(after: "'")?.hasBytePrefix("/") == true
        return !namesPath && !localSettings.contains { name.hasBytePrefix($0) }
    }
}
