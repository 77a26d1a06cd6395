import Escaping
import Estate

/// A variable that the old database server does not have at its default.
struct OldDatabaseSetting {
    /// The estate's `max_allowed_packet`.
    private static let largestPacket = 256 << 20

    /// The words in the names of variables that concern only speed, files, connections, logs or replication.
    private static let operationalWords: Set<String> = [
        "address", "aria", "basedir", "binlog", "buffer", "cache", "checkpoint", "concurrency", "connections",
        "datadir", "dir", "doublewrite", "errors", "file", "files", "flush", "gtid", "heap", "io", "keepalive", "log",
        "logs", "long", "master", "messages", "myisam", "mysqlx", "networking", "open", "path", "performance", "plugin",
        "port", "purge", "relay", "replica", "replicate", "report", "resolve", "rpl", "secure", "server", "slave",
        "slow", "socket", "ssl", "stats", "sync", "thread", "threads", "timeout", "tls", "tmp", "tmpdir", "userstat",
        "wsrep",
    ]
    /// The variables that are carried over in another way, or that the move itself changes.
    private static let knownNames: Set<String> = [
        "event_scheduler", "sql_mode", "time_zone", "read_only", "default_storage_engine", "innodb_use_native_aio",
        "skip_external_locking", "default_authentication_plugin",
    ]

    var name: String
    var value: String

    /// Says how an application that depends on the variable can keep it.
    var remedy: String {
        let option = name == "tx_isolation" ? "transaction_isolation" : name
        guard let setting = DatabaseSetting(name: option, value: value) else {
            return "see docs/guides/migrate-server.md#database-settings"
        }
        return "add `\(setting.name): \(Quote.yaml(setting.value))` under `database.settings` in the estate file"
    }

    /// Whether a query may have another result in the estate. An unknown variable counts, because few are obvious.
    var affectsQueries: Bool {
        if name == "max_allowed_packet" { return Int(value) ?? 0 > Self.largestPacket }
        if name == "innodb_ft_server_stopword_table" { return true }
        let isOperational = !Self.operationalWords.isDisjoint(with: name.splitBytes(at: "_"))
        return !isOperational && !Self.knownNames.contains(name)
    }
}
