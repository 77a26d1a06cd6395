import EngineTypes
import Escaping
import FoundationEssentials
package import Planning

/// Commands that restore and test database backups. Intermediate data goes into a temporary server without networking.
extension BackupCommands {
    /// Creates a database from a backup. An existing database with tables is never overwritten, unless it is left over
    /// from an unfinished restore.
    package static func restoreDatabase(_ restore: BackupRestore) -> Command {
        let name = Quote.sqlName(restore.into)
        let text = Quote.sqlString(restore.into)
        let origin = restore.item.name
        // Routines and events belong to the whole database, so skip them when restoring one table.
        let dumping = DatabaseLoad.dumping.filter { restore.table == nil || !["--routines", "--events"].contains($0) }
        let pattern = Escape.sqlPattern(origin)
        return call(
            "restore_database",
            dumping + ["--", origin] + (restore.table.map { [$0] } ?? []),
            values: [
                "SNAPSHOT": restore.snapshot.id,
                "FILE": restore.snapshot.folder,
                "COUNT": """
                SELECT COUNT(*) FROM information_schema.tables JOIN information_schema.schemata ON schema_name = table_schema
                WHERE schema_name = \(text) AND schema_comment <> \(Quote.sqlString(DatabaseNames.unfinished))
                """,
                "DROP": """
                SET @left = (SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name = \(text) AND schema_comment = \(Quote.sqlString(DatabaseNames.unfinished)));
                SET @drop = IF(@left, \(Quote.sqlString("DROP DATABASE \(name)")), 'DO 0');
                EXECUTE IMMEDIATE @drop
                """,
                "CREATE": """
                CREATE DATABASE IF NOT EXISTS \(name) CHARACTER SET utf8mb4; ALTER DATABASE \(name) COMMENT \(Quote.sqlString(DatabaseNames.unfinished))
                """,
                "FINISH":
                    "ALTER DATABASE \(name) COMMENT \(Quote.sqlString(restore.into == origin ? "" : DatabaseNames.copy))",
                "LOAD": load(restore.into, ["--user=root", "--socket=\(DatabaseNames.socket)"]),
                "MARK": DatabaseLoad.mark,
                "UNTIL": restore.until.map { "\(Int($0.timeIntervalSince1970))" } ?? "",
                "SINCE": "\(Int(restore.snapshot.time.timeIntervalSince1970))",
                "NAME": origin,
                "ONLY": "\(pattern).%",
                "TABLE": restore.table ?? "",
                "TABLE_QUESTION": restore.table.map(existenceQuery) ?? "",
                "ORIGIN": "CREATE DATABASE \(Quote.sqlName(origin)) CHARACTER SET utf8mb4",
                "FILL": load(origin, temporaryServerLogin),
            ]
        )
    }

    /// Tests the latest backup of a database by restoring it into a temporary server.
    ///
    /// - Parameter rows: the row count of the previous test. The test fails if fewer than half as many are restored.
    package static func prove(database name: String, rows: Int?) -> Command {
        call(
            "prove_database",
            ["\(BackupItem(.database, name))", rows.map(String.init) ?? ""],
            values: [
                "FILE": "\(name).sql",
                "LOAD": load("proof", temporaryServerLogin),
                "MARK": DatabaseLoad.mark,
                "COUNT": """
                SET SESSION group_concat_max_len = 67108864;
                SELECT CONCAT('SELECT SUM(n) FROM (SELECT 0 AS n', COALESCE(GROUP_CONCAT(CONCAT(
                    ' UNION ALL SELECT COUNT(*) FROM `proof`.`', REPLACE(table_name, '`', '``'), '`') SEPARATOR ''), ''),
                    ') AS counted') INTO @count
                FROM information_schema.tables WHERE table_type = 'BASE TABLE' AND table_schema = 'proof';
                PREPARE one FROM @count; EXECUTE one
                """,
            ]
        )
    }

    /// The client options for logging in to the temporary server.
    private static let temporaryServerLogin = ["--user=root", "--socket=/var/lib/trivet/proof/socket"]

    private static func load(_ name: String, _ login: [String]) -> String {
        let options =
            ["--no-defaults"] + login + ["--binary-mode", "--local-infile=0", "--max-allowed-packet=256M", name]
        return DatabaseLoad.backupScript(into: Command("mariadb", options))
    }

    private static func existenceQuery(of table: String) -> String {
        """
        SELECT 1 FROM information_schema.tables WHERE table_type <> 'VIEW' AND table_name = \(Quote.sqlString(table)) \
        AND table_schema NOT IN (\(ownDatabases))
        """
    }
}
