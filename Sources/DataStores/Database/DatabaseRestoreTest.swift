import Escaping
import Planning
import Systems

/// Tests the latest backup of a database by loading it into a temporary server and counting its rows.
struct DatabaseRestoreTest {
    private static let rowCount = """
        SET SESSION group_concat_max_len = 67108864;
        SELECT CONCAT('SELECT SUM(n) FROM (SELECT 0 AS n', COALESCE(GROUP_CONCAT(CONCAT(
            ' UNION ALL SELECT COUNT(*) FROM `', REPLACE(table_name, '`', '``'), '`') SEPARATOR ''), ''),
            ') AS counted') INTO @count
        FROM information_schema.tables WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema = DATABASE();
        PREPARE one FROM @count; EXECUTE one
        """

    let item: BackupItem
    let context: JobContext

    /// - Parameter previous: the row count of the previous test.
    func run(rows previous: Int?) async throws {
        let file = try await SavedFile("\(item.name).sql", of: .latest(item), in: context)
        let backup = DatabaseBackup(origin: item.name, file: file)
        try await TemporaryMariaDB.with(room: file.size * 2, in: context) { temporary in
            try await temporary.serve { server in
                // The database keeps its name, because a column's default names its sequence with the database.
                let name = Quote.sqlName(item.name)
                try await server.query("CREATE DATABASE \(name) CHARACTER SET utf8mb4")
                try await backup.load(into: item.name, on: server, log: quietLog)
                let rows = try await server.number("USE \(name);\n\(Self.rowCount)")
                try context.log.confirm(rows: rows, previous: previous)
            }
        }
    }

    /// Hides warnings about views. Even in a good backup, a view may need a user or a database that the server lacks.
    private var quietLog: JobLog {
        JobLog { [say = context.log.say] line in
            if !line.hasBytePrefix("\(BackupRecord.warningPrefix)the view ") { say(line) }
        }
    }
}
