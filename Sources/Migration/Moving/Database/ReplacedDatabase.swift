import DataStores
import Engines
import Escaping
import FoundationEssentials
import Hosts
import Operations
import Planning

/// Protects the database on a move's target while a dump replaces it.
///
/// Its tables move to a database with a timestamped name. Unlike a dump, that is atomic, so it also keeps the rows that
/// somebody has written at the last moment. Triggers, views and stored programs cannot move, and are saved in a file.
struct ReplacedDatabase: Sendable {
    private let sql: MoveSQL
    private let database: String
    private let aside: String

    private var context: MoveContext { sql.context }
    private var side: MoveSide { context.request.target }
    private var place: String { context.title(of: side) }
    private var schemaFile: String { "\(context.home)_\(aside).sql" }
    private var triggersFile: String { "\(context.home)_\(aside).triggers.sql" }

    init(sql: MoveSQL, database: String) async throws {
        let taken = try await sql.rows("SHOW DATABASES", on: sql.context.request.target).compactMap(\.first)
        let stem = LocalTime.replaced(String(database.prefix(32)), at: Date())
        var name = stem
        var number = 1
        while taken.contains(name) {
            number += 1
            name = "\(stem)_\(number)"
        }
        self.sql = sql
        self.database = database
        aside = name
    }

    /// Sets the tables aside, and runs `load`. If that fails, it puts the database back as it was.
    func replace(by load: () async throws -> Void) async throws {
        let tables = try await tables(of: database)
        guard !tables.isEmpty else { return try await load() }
        // Putting the tables back needs the same login as loading.
        guard try side != .estate || HostFile.exists(sql.login(of: database)) else {
            throw Failure(
                .refused,
                "the user of \(database) does not exist yet, so nothing was loaded",
                next: "trivet apply"
            )
        }
        try await refuseForeignKeys()
        try await save(["--routines", "--events", "--add-drop-database", "--databases", database], in: schemaFile)
        try await save(["--no-create-info", "--", database], in: triggersFile)
        let isDisposable = sql.disposableDatabases.contains(database)
        if !isDisposable {
            context.say("setting the tables of \(database) in \(place) aside, in the database \(aside)")
        }
        do {
            try await setAside(tables)
            try await load()
        } catch {
            throw await putBack(after: Failure.of(error, while: "loading \(database)"))
        }
        if isDisposable { return try await discard() }
        context.say("the previous tables of \(database) are kept in the database \(aside) in \(place)")
        context.say("its previous views, triggers and stored programs are in \(context.request.host):\(schemaFile)")
    }

    /// Moves some tables out of the database, instead of dropping them.
    func keep(_ tables: [DatabaseTable]) async throws {
        try await setAside(tables)
        let names = tables.map(\.name).joined(separator: ", ")
        context.say("only \(place) had these tables of \(database), which are now in the database \(aside): \(names)")
    }

    private func tables(of name: String) async throws -> [DatabaseTable] {
        try await sql.tables(of: name, on: side).filter { $0.kind != .view }
    }

    /// A foreign key would follow its table into the other database.
    private func refuseForeignKeys() async throws {
        let query = """
            SELECT CONCAT(constraint_schema, '.', table_name) FROM information_schema.referential_constraints
            WHERE \(TableMove.isForeignKey(into: database))
            """
        let table = try await sql.value(query, on: side)
        guard !table.isEmpty else { return }
        throw Failure(
            .refused,
            "\(database) in \(place) was not replaced, because the table \(table) has a foreign key to it",
            next: "drop that foreign key, then \(MoveContext.again)"
        )
    }

    private func save(_ options: [String], in file: String) async throws {
        let common = ["--no-data", "--single-transaction", "--default-character-set=utf8mb4"]
        // The old server is not trusted, so the size of the file is limited.
        let writing = Command("sh", ["-ec", #"umask 077; head -c 1G > "$0"; sync "$0""#, file])
        try await context.check(
            MoveContext.pipeline([sql.dump(common + options, on: side), writing]),
            "saving the definitions of \(database) in \(place) failed, so it was not replaced",
            next: "fix the error, then \(MoveContext.again)"
        )
    }

    private func setAside(_ tables: [DatabaseTable]) async throws {
        let creation = "CREATE DATABASE \(Quote.sqlName(aside)) CHARACTER SET utf8mb4;"
        let dropping = try await triggerDrops(of: tables)
        try await run(creation + dropping + TableMove(from: database, to: aside, only: tables.map(\.name)).statements)
    }

    private func triggerDrops(of tables: [DatabaseTable]) async throws -> String {
        let query = """
            SELECT trigger_name, event_object_table FROM information_schema.triggers
            WHERE BINARY trigger_schema = \(Quote.sqlString(database))
            """
        let names = Set(tables.map(\.name))
        let triggers = try await sql.rows(query, on: side).filter { $0.count == 2 && names.contains($0[1]) }
        return triggers.map { "DROP TRIGGER \(Quote.sqlName(database)).\(Quote.sqlName($0[0]));" }.joined()
    }

    /// Restores the database, and returns the error for the operator.
    private func putBack(after cause: Failure) async -> Failure {
        var failure = cause
        do {
            let kept = try await tables(of: aside)
            var schemaError: (any Error)?
            if !kept.isEmpty {
                // A definition that does not load must not keep the tables away.
                do { try await load(schemaFile) } catch { schemaError = error }
                let emptied = try await tables(of: database).map(\.dropStatement).joined()
                try await run("USE \(Quote.sqlName(database)); SET foreign_key_checks = 0; \(emptied)")
                try await run(TableMove(from: aside, to: database).statements)
            }
            let dropping = try await triggerDrops(of: tables(of: database))
            try await run(dropping)
            try await load(triggersFile, options: [database])
            if let schemaError { throw schemaError }
            try await discard()
            failure.what += "; its previous data is in place"
        } catch {
            failure.what += "; putting its previous data back failed too"
            let advice = "Its tables are in \(database) or \(aside), and its definitions in \(schemaFile) on this host."
            failure.words = [cause.words ?? "", Failure.of(error).words ?? "", advice].joined(separator: "\n")
        }
        return failure
    }

    /// The definitions may have come from the old server, so the estate loads them with the rights of the database's owner.
    private func load(_ file: String, options: [String] = []) async throws {
        var edits: [DumpEditor.Edit] = []
        if side == .estate { edits = [.definer(try await DumpTransfer(sql: sql, database: database).definer())] }
        let client = try sql.contentClient(of: database, on: side, options: options)
        try await context.load(Command("cat", [file]), editing: edits, by: client, "loading \(file) in \(place) failed")
    }

    private func discard() async throws {
        try await run("DROP DATABASE IF EXISTS \(Quote.sqlName(aside))")
        try await context.check(Command("rm", ["-f", schemaFile, triggersFile]), "removing \(schemaFile) failed")
    }

    /// The server gives up on a locked table before the client does, so no statement runs after its reported failure.
    private func run(_ statements: String) async throws {
        try await sql.rows("SET lock_wait_timeout = 60; \(statements)", on: side, timeout: MoveSQL.longTimeout)
    }
}
