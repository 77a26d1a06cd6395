package import Planning

/// Dumps a database of the host's own MariaDB. Views that no longer work are left out, each with a warning on standard error.
package enum DatabaseDump {
    /// The function of `dump.sh`.
    static let function = "dump_database"

    package static func command(_ database: String, socket: String = DatabaseNames.socket) -> Command {
        ShellFile(PackageResources.dump_sh).call(function, arguments(database, socket: socket), shell: ["bash"])
    }

    static func arguments(_ database: String, socket: String = DatabaseNames.socket, options: [String] = []) -> [String]
    {
        [socket, database] + DatabaseLoad.dumping + options + ["--", database]
    }
}
