import Escaping

/// The kind of database server that a stack's service runs, which determines how it is dumped for backups.
package enum DumpEngine: String, Sendable, Codable, CaseIterable {
    /// MariaDB or MySQL.
    case mariadb
    case postgres
    /// The service is not dumped.
    case off

    /// Recognises the usual database images by the last part of their name.
    package init(image: String) {
        let last = image.bytes(before: "@").splitBytes(at: "/").last ?? ""
        switch last.bytes(before: ":") {
        case "mariadb", "mysql", "mysql-server", "percona", "percona-server": self = .mariadb
        case "postgres", "pgvector", "postgis", "pgautoupgrade": self = .postgres
        default: self = .off
        }
    }
}
