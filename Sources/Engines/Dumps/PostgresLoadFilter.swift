import Escaping

/// Prepares the SQL of `pg_dump` or `pg_dumpall` to be run in a new database, by that database's owner. It performs no
/// I/O.
///
/// The old server's roles and the database's old name do not exist there. The filter is a convenience, and protects
/// nothing: the role's privileges and psql's restricted mode do.
package struct PostgresLoadFilter {
    private enum Part {
        case betweenStatements
        case statement(isCopy: Bool)
        /// A statement that is collected, because it may have to change.
        case adapted([UInt8])
        case rows
    }

    /// The schema of the functions `add_extension` and `build`, which the adapted dump calls.
    package static let helperSchema = "trivet_load"
    private static let indexStarts = ["CREATE INDEX ", "CREATE UNIQUE INDEX "]
    private static let refreshStart = "REFRESH MATERIALIZED VIEW "
    /// The statements about replication and event triggers, most of which need a superuser.
    private static let dispensableStarts = ["CREATE ", "ALTER ", "COMMENT ON "].flatMap { verb in
        ["EVENT TRIGGER ", "PUBLICATION ", "SUBSCRIPTION "].map { verb + $0 }
    }
    private static let adaptedStarts =
        dispensableStarts + indexStarts + [
            "ALTER ", "COMMENT ON ", "CREATE DATABASE ", "CREATE EXTENSION ", "CREATE ROLE ", "CREATE SCHEMA ", "DROP ",
            "GRANT ", refreshStart, "REVOKE ", "SELECT pg_catalog.set_config(", "SET ",
            "UPDATE pg_catalog.pg_database ",
        ]
    private static let serverStarts = [
        "ALTER ROLE ", "COMMENT ON DATABASE ", "COMMENT ON ROLE ", "CREATE DATABASE ", "CREATE ROLE ", "DROP DATABASE ",
        "DROP ROLE ", "SET SESSION AUTHORIZATION ", "SET default_tablespace ", "SET transaction_timeout ",
        "UPDATE pg_catalog.pg_database ",
    ]
    private static let privilegeStarts = [
        "ALTER DEFAULT PRIVILEGES ", "COMMENT ON EXTENSION ", "COMMENT ON SCHEMA ", "GRANT ", "REVOKE ",
    ]

    /// The statements that `pg_dump` and `pg_dumpall` put before the last extension.
    private static let openingStarts = [
        "ALTER ", "COMMENT ", "CREATE COLLATION ", "CREATE DATABASE ", "CREATE EXTENSION ", "CREATE ROLE ",
        "CREATE SCHEMA ",
        "DROP ", "GRANT ", "REVOKE ", "SELECT PG_CATALOG.SET_CONFIG(", "SET ", "UPDATE PG_CATALOG.",
    ]

    private var splitter = DumpLine.Splitter()
    private var lexer = PostgresLexer()
    private var part = Part.betweenStatements
    private var output: [UInt8] = []
    private var unfinishedDumps = 0
    private var hasStatement = false
    private var isAtStart = true
    /// The argument of the latest `\connect`.
    private var connection = ""
    /// The start of the statements with the settings that the old owner has in the database.
    private var ownerSettingStart: String?
    /// The databases in which the dump creates something.
    private var filled: Set<String> = []

    /// The spellings of the role for which the session stands in.
    private let ownerNames: [String]

    /// The SQL that has yet to be inserted before the dump's first object.
    private var prelude: String

    /// - Parameters:
    ///   - owner: the database's later owner, if another role runs the SQL.
    ///   - prelude: SQL to run after the dump's extensions, and before its other objects.
    package init(owner: String? = nil, prelude: String = "") {
        ownerNames = owner.map { [$0, Quote.postgresName($0)] } ?? []
        self.prelude = prelude
    }

    /// Reads the next part of the dump, and returns the bytes to pass on.
    package mutating func read(_ bytes: [UInt8]) -> [UInt8] {
        for line in splitter.split(bytes) { read(line) }
        defer { output = [] }
        return output
    }

    /// Returns the last bytes to pass on.
    package mutating func finish() -> [UInt8] {
        let rest = read([UInt8(ascii: "\n")])
        if case .betweenStatements = part { return rest + prelude.utf8 }
        guard case .adapted(let statement) = part else { return rest }
        return rest + statement
    }

    /// Whether the dump fills more than one database. Loading must then stop.
    package var hasSeveralDatabases: Bool { filled.count > 1 }

    /// The reason why the input, now that it has ended, must not be taken for a whole and correct dump.
    package var defect: String? {
        if case .rows = part { return "the dump ends in the middle of a table" }
        if unfinishedDumps > 0 { return "the dump ends before its last line, so it is incomplete" }
        if lexer.userWatch.hasDoubtfulRows {
            return "the file's rows may depend on `current_user`, which is a temporary role during a load; "
                + "run the file with `psql` as the database's user, or load a dump from `pg_dump`"
        }
        return hasStatement ? nil : "the dump has no SQL statement"
    }

    private mutating func read(_ line: DumpLine) {
        var line = line
        // psql skips a byte order mark only in its first line, and the load puts its own lines before the dump.
        if isAtStart, line.starts(with: "\u{feff}") { line = DumpLine(bytes: line.bytes.dropFirst(3), isStart: true) }
        isAtStart = false
        if case .betweenStatements = part {
            if line.starts(withAnyOf: ["-- PostgreSQL database dump", "-- PostgreSQL database cluster dump"]) {
                unfinishedDumps += line.contains("dump complete") ? -1 : 1
                lexer.userWatch.isInDump = unfinishedDumps > 0
            }
            let code = lexer.readGap(in: line.bytes)
            output += line.bytes.dropLast(code.count)
            line = DumpLine(bytes: code, isStart: line.isStart && code.count == line.bytes.count)
            guard !code.isEmpty, begin(with: line) else { return }
        }
        switch part {
        case .rows:
            output += line.bytes
            if line.equals("\\.") || line.equals("\\.\r") { part = .betweenStatements }
        case .adapted(let start):
            lexer.read(line.bytes)
            part = lexer.isBetweenStatements && line.isEnd ? .betweenStatements : .adapted(start + line.bytes)
            if case .betweenStatements = part { adapt(start + line.bytes) }
        case .statement(let isCopy):
            lexer.read(line.bytes)
            output += line.bytes
            guard lexer.isBetweenStatements, line.isEnd else { return }
            part = isCopy && Self.text(of: line.bytes).uppercased().containsBytes("STDIN") ? .rows : .betweenStatements
        case .betweenStatements: output += line.bytes
        }
    }

    /// Handles the first line of a statement, and returns whether it is passed on.
    private mutating func begin(with line: DumpLine) -> Bool {
        if line.starts(with: "\\connect ") { connection = Self.text(of: line.bytes) }
        if line.starts(withAnyOf: ["\\connect ", "\\restrict ", "\\unrestrict ", "\\encoding "]) { return false }
        hasStatement = true
        if !prelude.isEmpty, !Self.isOpening(line.bytes) {
            output += prelude.utf8
            prelude = ""
        }
        let start = Self.text(of: line.bytes.prefix(17)).uppercased()
        if line.starts(withAnyOf: Self.adaptedStarts) || start == "CREATE EXTENSION " {
            part = .adapted([])
        } else {
            if start.hasBytePrefix("CREATE ") { filled.insert(connection) }
            part = .statement(isCopy: start.hasBytePrefix("COPY "))
        }
        return true
    }

    /// Whether the dump's own extensions may still follow the statement that starts with these bytes.
    private static func isOpening(_ bytes: ArraySlice<UInt8>) -> Bool {
        let words = text(of: bytes.prefix(200)).uppercased().splitBytes(atAnyOf: " \t\r\n")
        let start = words.joined(separator: " ") + " "
        guard ["BEGIN", "START TRANSACTION", "COMMIT", "RESET "].contains(where: start.hasBytePrefix) else {
            return openingStarts.contains(where: start.hasBytePrefix)
        }
        let next = (start.bytes(after: ";") ?? "").trimmingBytePrefix(" ")
        return next.isEmpty || (openingStarts + ["--", "/*"]).contains(where: next.hasBytePrefix)
    }

    private mutating func adapt(_ bytes: [UInt8]) {
        let trimmed = bytes.reversed().drop { $0 <= UInt8(ascii: " ") }.reversed()
        let statement = Self.text(of: ArraySlice(trimmed))
        if statement.hasBytePrefix("ALTER DATABASE "), Self.changesOwner(statement) {
            ownerSettingStart = statement.bytes(after: " OWNER TO ").map { "ALTER ROLE \($0.dropLast()) IN DATABASE " }
        }
        output += (adapted(statement) + "\n").unicodeScalars.map { UInt8(truncatingIfNeeded: $0.value) }
    }

    private func adapted(_ statement: String) -> String {
        let starts = { (prefixes: [String]) in prefixes.contains(where: statement.hasBytePrefix) }
        if let ownerSettingStart, starts([ownerSettingStart]) {
            return Self.setting(in: statement, of: "ROLE SESSION_USER IN DATABASE")
        }
        if starts(Self.serverStarts) || Self.changesOwner(statement) { return "" }
        if starts(Self.dispensableStarts) {
            return Self.attempt(
                Self.literal(statement),
                otherwise: "RAISE WARNING 'a statement was left out: %', SQLERRM"
            )
        }
        if starts(Self.indexStarts + [Self.refreshStart]) { return Self.building(statement) }
        // `pg_dump --clean` first drops what the new database does not have.
        if filled.isEmpty, starts(["DROP "]) || (starts(["ALTER "]) && statement.containsBytes(" DROP ")) { return "" }
        if starts(["ALTER DATABASE "]) { return Self.setting(in: statement, of: "DATABASE") }
        if starts(Self.privilegeStarts) {
            let isAboutDatabase = starts(["GRANT ", "REVOKE "]) && statement.containsBytes(" ON DATABASE ")
            let isMembership = starts(["GRANT "]) && !statement.containsBytes(" ON ")
            guard !isAboutDatabase, !isMembership else { return "" }
            return Self.attempt(Self.literal(namingSession(in: statement)), otherwise: "NULL")
        }
        if let match = statement.wholeMatch(
            of: /CREATE EXTENSION IF NOT EXISTS "?([\w-]+)"? WITH SCHEMA "?([^"';]+)"?;/
        ) {
            let arguments = [match.1, match.2].map { Quote.postgresString(String($0)) }.joined(separator: ", ")
            let asSuperuser = "PERFORM \(Self.helperSchema).add_extension(\(arguments))"
            return Self.attempt(Self.literal(statement), otherwise: asSuperuser) + PostgresDump.fullSearchPath
        }
        if let fallback = Self.addingExtension(writtenAs: statement) {
            return Self.attempt(Self.literal(statement), otherwise: fallback)
        }
        if statement == PostgresDump.emptySearchPath || statement == "CREATE SCHEMA public;" {
            return PostgresDump.fullSearchPath
        }
        return starts(["CREATE SCHEMA "]) ? "\(statement)\n\(PostgresDump.fullSearchPath)" : statement
    }

    /// Returns the call that creates an extension as the superuser, for the spellings that `pg_dump` does not use.
    private static func addingExtension(writtenAs statement: String) -> String? {
        guard statement.bytes(after: ";") == "" else { return nil }
        let fillers = ["if", "not", "exists", "with", "schema", "cascade"]
        let words = statement.splitBytes(atAnyOf: " \t\r\n;").filter { !fillers.contains($0.lowercased()) }
        guard (3...4).contains(words.count), words[0].lowercased() == "create", words[1].lowercased() == "extension"
        else { return nil }
        let names = words.dropFirst(2).map { (word: String) -> String in
            Quote.postgresString(word.hasBytePrefix("\"") ? word.replacingBytes("\"", with: "") : word.lowercased())
        }
        let schema = names.count == 2 ? names[1] : "pg_catalog.current_schema()"
        return "PERFORM \(helperSchema).add_extension(\(names[0]), \(schema))"
    }

    /// Gives the session the privileges that a statement gives to the owner, or takes from it.
    private func namingSession(in statement: String) -> String {
        guard !statement.hasBytePrefix("COMMENT ") else { return statement }
        var statement = statement
        for name in ownerNames {
            for form in [" FOR ROLE % ", " TO %;", " FROM %;"] {
                let (old, new) = (form.replacingBytes("%", with: name), form.replacingBytes("%", with: "SESSION_USER"))
                statement = statement.replacingBytes(old, with: new)
            }
        }
        return statement
    }

    /// A materialized view has only derived rows, so an error in its query must not keep a backup from loading.
    private static func building(_ statement: String) -> String {
        guard !statement.containsBytes(" CONCURRENTLY ") else { return statement }
        let call = "\(helperSchema).build(\(literal(statement)))"
        guard let view = statement.bytes(after: refreshStart) else { return "SELECT \(call);" }
        let errors =
            "syntax_error_or_access_rule_violation OR data_exception OR object_not_in_prerequisite_state OR plpgsql_error"
        let warning =
            "RAISE WARNING 'the materialized view % is not filled: %', \(literal(String(view.dropLast()))), SQLERRM"
        return "DO $trivet_do$ BEGIN PERFORM \(call); EXCEPTION WHEN \(errors) THEN \(warning); END $trivet_do$;"
    }

    private static func changesOwner(_ statement: String) -> Bool {
        guard statement.hasBytePrefix("ALTER "), let role = statement.bytes(after: " OWNER TO ") else { return false }
        return role.wholeMatch(of: /("([^"]|"")+"|[^\s"'(),;]+);/) != nil
    }

    /// Keeps a setting of the database under its new name, and drops its other properties.
    private static func setting(in statement: String, of subject: String) -> String {
        guard let setting = statement.bytes(after: " SET ") else { return "" }
        let rewritten =
            "pg_catalog.format('ALTER \(subject) %I SET ', pg_catalog.current_database()) || \(literal(setting))"
        return attempt(rewritten, otherwise: "RAISE WARNING 'a setting of the database was left out: %', SQLERRM")
    }

    /// Returns a block that runs a statement, and does something else if that names an unknown role or needs more rights.
    private static func attempt(_ expression: String, otherwise: String) -> String {
        "DO $trivet_do$ BEGIN EXECUTE \(expression); "
            + "EXCEPTION WHEN undefined_object OR insufficient_privilege THEN \(otherwise); END $trivet_do$;"
    }

    private static func literal(_ text: String) -> String { "$trivet_sql$\(text)$trivet_sql$" }

    /// Maps each byte to the character of the same number, because a dump may be in any encoding.
    private static func text(of bytes: ArraySlice<UInt8>) -> String {
        String(String.UnicodeScalarView(bytes.map { Unicode.Scalar($0) }))
    }
}
