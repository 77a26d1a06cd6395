import Engines
import Escaping
import Hosts
import Planning
import Systems

/// Creates a database from a backup. An existing database with tables is never overwritten, unless it is left over from
/// an unfinished restore. A single table or a point in time takes a detour through a temporary server.
struct DatabaseRestore {
    let restore: BackupRestore
    let context: JobContext
    /// The server that gets the database, if it is not the estate's.
    var otherServer: MariaDBServer?

    private var destination: MariaDBServer { otherServer ?? live }
    private var origin: String { restore.item.name }
    private var live: MariaDBServer { MariaDBServer(socket: context.places.databaseSocket, isLive: true) }

    func run() async throws {
        try await clearTarget()
        let file = try await SavedFile(restore.snapshot.folder, of: .id(restore.snapshot.id), in: context)
        let backup = DatabaseBackup(origin: origin, file: file)
        let size: Int = file.size
        let isDirect = restore.until == nil && restore.table == nil
        try context.requireRoom(size * (isDirect ? 2 : 6), in: context.places.databaseFiles)
        guard !isDirect else { return try await restoreDirectly(backup) }

        let replay = try await BinaryLogReplay(restore, from: live, in: context)
        try await TemporaryMariaDB.with(room: size * 4 + (replay?.size ?? 0), in: context) { temporary in
            try await replay?.copyLogs(to: temporary)
            try await temporary.serve(options: replay?.serverOptions ?? []) { server in
                try await server.query("CREATE DATABASE \(Quote.sqlName(origin)) CHARACTER SET utf8mb4")
                try await createDefiners(on: server)
                let skippedViews = try await backup.load(
                    into: origin,
                    on: server,
                    settingPosition: true,
                    log: context.log
                )
                if replay != nil { context.log.progress("replaying the changes since the backup") }
                try await replay?.run(on: server, of: temporary, skippedViews: skippedViews)
                try await copy(from: server, size: size)
            }
        }
    }

    private func restoreDirectly(_ backup: DatabaseBackup) async throws {
        try await createTarget {
            for view in try await backup.load(into: restore.into, on: destination, log: context.log) {
                context.log.warn(
                    "the view \(view.visible) was not restored, because it did not work when the backup was made"
                )
            }
        }
    }

    /// Fails if the target has tables, and drops it if an unfinished restore has left it behind.
    private func clearTarget() async throws {
        // An interrupted swap may have taken all tables out of the target, or out of the database that it replaces.
        let server: MariaDBServer = destination
        let swaps: [Replacement] = try await StepwiseSwap.allUnfinished { try await server.query($0) }
        guard !swaps.contains(where: { [$0.name, $0.other, $0.aside].contains(restore.into) }) else {
            throw JobFailure(BackupCommands.Status.present)
        }
        let target = "schema_name = \(Quote.sqlString(restore.into))"
        let isLeftover = "schema_comment = \(Quote.sqlString(DatabaseNames.unfinished))"
        let tables = "information_schema.tables JOIN information_schema.schemata ON schema_name = table_schema"
        guard try await destination.number("SELECT COUNT(*) FROM \(tables) WHERE \(target) AND NOT \(isLeftover)") == 0
        else {
            throw JobFailure(BackupCommands.Status.present)
        }
        if try await destination.number(
            "SELECT COUNT(*) FROM information_schema.schemata WHERE \(target) AND \(isLeftover)"
        )
            > 0
        {
            try await destination.query("DROP DATABASE \(Quote.sqlName(restore.into))")
        }
    }

    /// Creates the target, and keeps it marked as unfinished until `fill` has succeeded.
    private func createTarget(_ fill: () async throws -> Void) async throws {
        let name = Quote.sqlName(restore.into)
        let unfinished = "COMMENT \(Quote.sqlString(DatabaseNames.unfinished))"
        try await destination.query(
            "CREATE DATABASE IF NOT EXISTS \(name) CHARACTER SET utf8mb4; ALTER DATABASE \(name) \(unfinished)"
        )
        try await fill()
        let comment = restore.into == origin ? "" : DatabaseNames.copy
        try await destination.query("ALTER DATABASE \(name) COMMENT \(Quote.sqlString(comment))")
    }

    /// Creates the estate's accounts, locked. Without its definer a view may not load, and MariaDB dumps it in a form
    /// that does not load under another database name.
    private func createDefiners(on server: MariaDBServer) async throws {
        let statements = try await live.query(
            """
            SELECT CONCAT('CREATE USER IF NOT EXISTS ', account, ' ACCOUNT LOCK; GRANT SELECT, EXECUTE ON *.* TO ', account, ';')
            FROM (SELECT CONCAT(QUOTE(user), '@', QUOTE(host)) AS account FROM mysql.user WHERE is_role = 'N') AS accounts
            """
        )
        try await server.query(statements.joined(separator: "\n"))
    }

    /// Copies the database or the table from the temporary server.
    ///
    /// - Parameter size: the size of the backup, which the copy does not exceed by much.
    private func copy(from server: MariaDBServer, size: Int) async throws {
        let dump = try await dumpCommand(on: server)
        // The detour can take hours, in which an application may have created its tables.
        try await clearTarget()
        try await createTarget {
            let progress = ByteProgress(context.log, verb: "copied to the database servers", total: size)
            try await destination.restore(dump, of: origin, into: restore.into, log: context.log, progress: progress)
        }
    }

    /// A table is read from a server, because cutting it out of the dump's text could be misled by application data.
    private func dumpCommand(on server: MariaDBServer) async throws -> Command {
        guard let table = restore.table else { return DatabaseDump.command(origin, socket: server.socket) }
        let matches = """
            SELECT COUNT(*) FROM information_schema.tables WHERE table_type <> 'VIEW' \
            AND table_schema = \(Quote.sqlString(origin)) AND table_name = \(Quote.sqlString(table))
            """
        guard try await server.number(matches) > 0 else {
            throw JobFailure(BackupCommands.Status.missing, "the backup has no table \(table.visible)")
        }
        // Routines and events belong to the whole database.
        let options = ["--skip-routines", "--skip-events"]
        return DatabaseDump.command([table], of: origin, socket: server.socket, options: options)
    }
}
