import Engines
import Escaping
import Hosts
import Planning

/// A MariaDB server on this host, reached as `root` through its socket.
package struct MariaDBServer: Sendable {
    let socket: String
    /// Whether the server has the estate's databases. A restore then gets no right to change any but its own.
    var isLive = false

    package init(socket: String, isLive: Bool = false) {
        self.socket = socket
        self.isLive = isLive
    }

    private func login(as user: String) -> [String] { ["--no-defaults", "--user=\(user)", "--socket=\(socket)"] }

    func client(of database: String, as user: String = "root", password: String? = nil) -> MariaDBClient {
        MariaDBClient(login: login(as: user), password: password, database: database)
    }

    /// Runs SQL statements, and returns the result rows. It has no timeout, because a statement such as
    /// `DROP DATABASE` can take very long.
    @discardableResult
    func query(_ statements: String, options: [String] = []) async throws -> [String] {
        let format = ["--binary-mode", "--batch", "--raw", "--skip-column-names", "--default-character-set=utf8mb4"]
        let (rows, errors) = (CollectedLines(), CollectedLines())
        let client = Command("mariadb", login(as: "root") + format + options)
        let status = try await Shell.write(to: client, onOutput: { rows.add($0) }, onError: { errors.add($0) }) {
            try await $0.write(statements)
        }
        try JobFailure.check(status, words: errors.text)
        return rows.all
    }

    func number(_ query: String) async throws -> Int {
        guard let number = try await self.query(query).last.flatMap({ Int($0) }) else {
            throw JobFailure("MariaDB did not respond with a number")
        }
        return number
    }

    /// Returns the options that give another server the same values of these variables.
    package func options(copying variables: [String]) async throws -> [String] {
        try await query(
            """
            SELECT CONCAT('--', LOWER(variable_name), '=', variable_value) FROM information_schema.global_variables
            WHERE variable_name IN (\(variables.map(Quote.sqlString).joined(separator: ", ")))
            """
        )
    }

    /// Returns the statements that give an account all privileges on one database, and some others.
    static func grants(to account: String, of database: String, and rights: [String]) -> String {
        let all: [String] = ["ALL ON \(Quote.sqlName(Escape.sqlPattern(database))).*"] + rights
        return all.map { "GRANT \($0) TO \(account);\n" }.joined()
    }

    /// Loads the output of a command that dumps the database `origin` of another server.
    func restore(_ dump: Command, of origin: String, into database: String, log: JobLog, progress: ByteProgress)
        async throws
    {
        try await restore(into: database, log: log) { input in
            var (filter, progress) = (DatabaseBackupFilter(database: origin), progress)
            let status = try await Shell.read(from: dump, onError: log.say) { bytes in
                try await input.write(filter.read(bytes))
                progress.add(bytes.count)
            }
            try JobFailure.check(status)
            try await input.write(filter.ending)
        }
    }

    /// Loads the backup that `body` writes. A view or a trigger that refers to something missing is skipped with a
    /// warning.
    func restore(into database: String, log: JobLog, _ body: (SQLSink) async throws -> Void) async throws {
        let warn: @Sendable (String) -> Void = { log.warn($0) }
        guard isLive else { return try await client(of: database).tolerating(.outdatedObjects, warn: warn).load(body) }
        // The account may keep the backup's definers, and refer to other databases from views, foreign keys and the
        // sequences in column defaults.
        let sequences = try await query(
            """
            SELECT CONCAT('INSERT ON `', REPLACE(table_schema, '`', '``'), '`.`', REPLACE(table_name, '`', '``'), '`')
            FROM information_schema.tables WHERE table_type = 'SEQUENCE' AND LOCATE(CHAR(10), table_name) = 0
            """
        )
        let rights = ["SELECT, SHOW VIEW, EXECUTE, REFERENCES, SET USER ON *.*"] + sequences
        let account = LoadingAccount(for: "restore", of: database, rights: rights, on: self)
        try await withCleanup {
            try await account.create()
            try await account.client.tolerating(.outdatedObjects, warn: warn).load(body)
        } cleanup: {
            try? await account.drop()
        }
    }
}
