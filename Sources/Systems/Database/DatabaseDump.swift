import Escaping
package import Planning

/// Builds the commands that dump a MariaDB database. System-versioned tables keep their history.
package enum DatabaseDump {
    /// The name of the shell function in `dump.sh` that dumps a server on this host.
    static let function = "dump_database"

    /// The `mariadb-dump` options for a consistent dump that includes routines, triggers and events, without locking.
    /// The load must not lock either, because it could then not use the sequence in a column's default.
    private static let common = [
        "--single-transaction", "--skip-lock-tables", "--quick", "--routines", "--triggers", "--events", "--hex-blob",
        "--max-allowed-packet=256M", "--skip-add-locks",
    ]

    /// Dumps a database on this host. Broken views are skipped, each with a warning on standard error.
    ///
    /// - Parameter emptied: the tables whose rows may be left out. Only the first ones are, if the names are too many
    ///   for a command line.
    package static func command(_ database: String, socket: String = DatabaseNames.socket, emptied: [String] = [])
        -> Command
    {
        var options: [String] = []
        // Linux limits the script to 128 KiB, and quoting makes each option longer.
        var room = 64 << 10
        for table in emptied {
            let option = "--ignore-table-data=\(database).\(table)"
            room -= Quote.shell(option).utf8.count + 1
            if room >= 0 { options.append(option) }
        }
        let words: [String] = arguments(database, socket: socket, options: options)
        return ShellFile(PackageResources.dump_sh).call(function, words, shell: ["bash"])
    }

    /// Dumps the named tables or views of a database on this host, or all if none is named.
    package static func command(_ names: [String], of database: String, socket: String, options: [String]) -> Command {
        command(database, at: ["--user=root", "--socket=\(socket)"], options: options, names: names)
    }

    /// Dumps the database of another server.
    package static func command(from source: DatabaseSource, password: String) -> Command {
        let security =
            switch source.security {
            case .offered: "--disable-ssl-verify-server-cert"
            case .verified: "--ssl-verify-server-cert"
            case .off: "--skip-ssl"
            }
        let place = ["--host=\(source.host)", "--port=\(source.port)", "--user=\(source.user)", "--protocol=tcp"]
        var dump = command(source.database, at: place + [security], options: [], names: [])
        dump.environment = ["MYSQL_PWD": password]
        return dump
    }

    static func arguments(_ database: String, socket: String = DatabaseNames.socket, options: [String] = []) -> [String]
    {
        [socket, database] + common + options + ["--", database]
    }

    private static func command(_ database: String, at login: [String], options: [String], names: [String]) -> Command {
        var words = [database, "\(login.count)"] + login
        words += common + options
        words += ["--", database] + names
        return ShellFile(PackageResources.dump_sh).call("dump_server", words, shell: ["bash"])
    }
}
