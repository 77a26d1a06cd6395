import Engines
import Escaping
import Estate
import Hosts
import Planning
import Systems

/// A temporary MariaDB with a copy's databases and their accounts. It listens only in the copy's network, at the address
/// that containers use for the real one.
package struct CopyMariaDB: Sendable {
    let databases: StackDatabases
    let paths: CopyPaths
    let context: JobContext

    private var names: [String] { databases.names(of: .database) }
    private var server: MariaDBServer { MariaDBServer(socket: paths.mariaDBSocket, isLive: true) }
    /// The estate's MariaDB, which is only read.
    private var live: MariaDBServer { MariaDBServer(socket: context.places.databaseSocket) }

    /// Creates the server's files. It checks the free space first, because a full disk would stop the real database.
    func install() async throws -> TemporaryMariaDB {
        let list: String = names.map(Quote.sqlString).joined(separator: ", ")
        let bytes = try await live.number(
            "SELECT COALESCE(SUM(data_length + index_length), 0) FROM information_schema.tables WHERE table_schema IN (\(list))"
        )
        try context.requireRoom(forCopy: bytes * 3 / 2 + (300 << 20), in: paths.directory)
        let temporary = try TemporaryMariaDB(in: paths.mariaDB, ownedLike: context.places.databaseSocket)
        try await temporary.install()
        return temporary
    }

    /// Runs the server, without data, for as long as `body` runs.
    func serve(_ temporary: TemporaryMariaDB, behind gateway: CopyGatewayContainer, _ body: () async throws -> Void)
        async throws
    {
        let zone: String? = databases.accounts.first?.timezone.flatMap { TimeZoneReader.isOffset($0) ? nil : $0 }
        let start = { (server: Command) -> Command in
            var command = gateway.inside(server)
            if let zone { command.environment["TZ"] = zone }
            return command
        }
        try await temporary.serve(options: try await options(for: temporary), through: start) { _ in try await body() }
    }

    /// The server imitates the estate's settings, and the defaults and the certificate that the router offers.
    private func options(for temporary: TemporaryMariaDB) async throws -> [String] {
        var copied = ["character_set_collations", "innodb_snapshot_isolation", "innodb_strict_mode"]
        var options = ["--skip-networking=0", "--bind-address=\(databases.address)", "--port=\(RouterSystem.port)"]
        let owner: StackDatabases.Account? = databases.accounts.first
        if let zone = owner?.timezone, TimeZoneReader.isOffset(zone) { options.append("--default-time-zone=\(zone)") }
        if let mode = owner?.sqlMode { options.append("--sql-mode=\(mode)") } else { copied.append("sql_mode") }
        if let characterSet = owner?.characterSet {
            options.append("--character-set-server=\(characterSet)")
        } else {
            copied += ["character_set_server", "collation_server"]
        }
        // The key is kept outside the directory that SQL can read.
        let file = "\(paths.directory)/mariadb.pem"
        if try CopyCertificate.write(RouterSystem.identity, to: file, ownedLike: paths.mariaDB) {
            options += ["--ssl-cert=\(file)", "--ssl-key=\(file)"]
        }
        return try await options + live.options(copying: copied)
    }

    /// Copies the accounts, and then each database as it is now or from its backup.
    func fill(from past: [BackupRestore]) async throws {
        for account in databases.accounts { try await create(account) }
        for name in names {
            context.log.progress("copying the database \(name)")
            if var restore = past.first(where: { $0.item == BackupItem(.database, name) }) {
                restore.into = name
                try await DatabaseRestore(restore: restore, context: context, otherServer: server).run()
            } else {
                try await load(name)
            }
        }
    }

    /// Views and triggers name the live account with its host, and the copy's containers log in from other addresses.
    private func create(_ account: StackDatabases.Account) async throws {
        let name = Quote.sqlString(account.name)
        let rows = try await live.query("SELECT authentication_string, host FROM mysql.user WHERE user = \(name)")
        guard let hash = rows.map({ $0.bytes(before: "\t") }).max() else { return }
        let reading: [String] = account.reads.map { "SELECT, SHOW VIEW ON \(Quote.sqlName(Escape.sqlPattern($0)))" }
        let writing: [String] = account.writes.map { "ALL ON \(Quote.sqlName(Escape.sqlPattern($0)))" }
        for host in (rows.compactMap { $0.bytes(after: "\t") } + ["%"]).unique {
            let user = "\(name)@\(Quote.sqlString(host))"
            let grants: String = (reading + writing).map { "GRANT \($0).* TO \(user);" }.joined()
            // The client must not print a failed statement, which has the password's hash.
            try await server.query(
                "CREATE USER \(user) IDENTIFIED BY PASSWORD \(Quote.sqlString(hash)); \(grants)",
                options: ["--loose-skip-print-query-on-error"]
            )
        }
    }

    private func load(_ name: String) async throws {
        let schema = "FROM information_schema.schemata WHERE schema_name = \(Quote.sqlString(name))"
        guard let collation = try await live.query("SELECT default_collation_name \(schema)").first else {
            throw JobFailure("the database \(name) does not exist; run `trivet apply`")
        }
        try await server.query("CREATE DATABASE \(Quote.sqlName(name)) COLLATE \(Quote.sqlString(collation))")
        let size = try await live.number(
            "SELECT COALESCE(SUM(data_length), 0) FROM information_schema.tables WHERE table_schema = \(Quote.sqlString(name))"
        )
        let progress = ByteProgress(context.log, verb: "of \(name) copied", total: size)
        let dump = DatabaseDump.command(name, socket: live.socket)
        try await server.restore(dump, of: name, into: name, log: context.log, progress: progress)
    }

    /// Returns the counters of the statements that change data.
    package func fingerprint() async throws -> String {
        let writes = "^Com_(insert|update|delete|replace|load|truncate|alter_table|drop_table|rename_table)"
        return try await server.query("SHOW GLOBAL STATUS WHERE Variable_name RLIKE \(Quote.sqlString(writes))")
            .joined(separator: " ")
    }
}

/// Lends a router's certificate to a copy's server, for applications that verify it.
enum CopyCertificate {
    /// Writes the certificate and its key into one file. Returns false if this host has none.
    static func write(_ files: [String], to path: String, ownedLike directory: String) throws -> Bool {
        let parts: [[UInt8]] = files.compactMap { HostFile.read($0) }
        guard parts.count == files.count, let owner = FileStatus(directory) else { return false }
        try HostFile.write(
            path,
            Array(parts.joined(separator: [10])),
            mode: "0600",
            owner: owner.owner,
            group: owner.group
        )
        return true
    }
}
