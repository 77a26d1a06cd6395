import Engines
import Escaping
import Planning

/// A temporary account that loads foreign SQL in place of `root`, and can change only one database.
struct LoadingAccount: Sendable {
    private let user: String
    private let password = (0..<4).map { _ in String(UInt64.random(in: 0 ... .max), radix: 36) }.joined()
    private let database: String
    private let rights: [String]
    private let server: MariaDBServer

    private var account: String { "\(Quote.sqlString(user))@localhost" }

    /// The name is the same each time, so that a load takes over the account and the objects that a killed one has left.
    ///
    /// - Parameter rights: the privileges outside the database, such as `SELECT ON *.*`.
    init(for purpose: String, of database: String, rights: [String], on server: MariaDBServer) {
        user = "trivet_\(purpose)_\(Digest.sha256(database).prefix(12))"
        self.database = database
        self.rights = rights
        self.server = server
    }

    var client: MariaDBClient { server.client(of: database, as: user, password: password) }

    /// Creates the account, or resets it after SQL that may have changed its password.
    func create() async throws {
        let hash = Quote.sqlString(Digest.nativePassword(password))
        let grants = MariaDBServer.grants(to: account, of: database, and: rights)
        try await server.query("CREATE OR REPLACE USER \(account) IDENTIFIED BY PASSWORD \(hash);\n\(grants)")
    }

    func drop() async throws { try await server.query("DROP USER IF EXISTS \(account)") }

    /// Gives the account's objects to the database's user, and drops it. If an object still depends on it, it stays
    /// without a login and without rights on other databases.
    func retire(inFavourOf target: LoadTarget, notes: LoadNotes) async {
        do {
            try await handOver(to: target, notes: notes)
            try await drop()
        } catch {
            let revoking: [String] = rights.map { "REVOKE \($0) FROM \(account);" }
            _ = try? await server.query("ALTER USER \(account) ACCOUNT LOCK; \(revoking.joined())")
            notes.warn(
                "the SQL left objects that could not be given to the user \(target.owner), so the account \(user) stays; "
                    + "repair or drop its broken views and triggers, and the next load with --root removes it"
            )
        }
    }

    /// An object without a `DEFINER` belongs to the account that has created it, and works only while that exists. An
    /// object whose definer exists only on the dump's server would never work. The account itself creates each one
    /// again, so that root never runs foreign SQL.
    private func handOver(to target: LoadTarget, notes: LoadNotes) async throws {
        let definers: [String] = try await target.missingDefiners() + ["\(user)@localhost"]
        var objects = try await target.objects(dependingOn: definers)
        if !objects.isEmpty { try await create() }
        // A view can only be created again after the views that it reads.
        while !objects.isEmpty {
            var statements: [UInt8] = []
            for object in objects {
                if let sql = try? await redefinition(of: object, from: definers, to: target.account) {
                    statements += sql
                }
            }
            try await client.tolerating(.anything) { notes.add($0) }.load { try await $0.write(statements) }
            let left = try await target.objects(dependingOn: definers)
            guard left.count < objects.count else { throw JobFailure("") }
            objects = left
        }
    }

    /// Returns SQL that creates an object again in its own SQL mode and character set, and for `owner` if it belonged
    /// to one of `definers`.
    private func redefinition(of object: DatabaseObject, from definers: [String], to owner: String) async throws
        -> [UInt8]
    {
        let mode = Quote.sqlString(object.kind.hasBytePrefix("package") ? "ORACLE" : "")
        let showing = "SHOW CREATE \(object.kind) \(Quote.sqlName(object.name))"
        var fields = try await client.row(of: "SET sql_mode = \(mode), character_set_results = binary; \(showing)")
        guard fields.count >= 4 else { return [] }
        // Only an event has a time zone, and a view has no SQL mode either.
        if object.kind == "view" { fields.insert([], at: 1) }
        if object.kind != "event" { fields.insert(ArraySlice("SYSTEM".utf8), at: 2) }
        guard fields.count >= 6 else { return [] }
        var text = Array(fields[3].dropFirst("CREATE ".utf8.count))
        if let definer = Definer(in: text[...]), definers.contains(definer.name) { text = definer.replaced(by: owner) }
        // The client has escaped the text as an SQL string needs it, except for its quotes.
        text.replace(Array("'".utf8), with: Array("''".utf8))
        let value = { (index: Int) in Quote.sqlString(String(decoding: fields[index], as: UTF8.self)) }
        // A trigger's text keeps `IF NOT EXISTS`, which contradicts `OR REPLACE`.
        let ending = #"""
            ';
            SET @text = CONCAT('CREATE OR REPLACE ', REGEXP_REPLACE(@text, '(?i)^(\\S+ TRIGGER)\\s+IF\\s+NOT\\s+EXISTS', '\\1'));
            SET sql_mode = \#(value(1)), time_zone = \#(value(2));
            SET character_set_client = \#(value(4)), collation_connection = \#(value(5));
            EXECUTE IMMEDIATE @text;

            """#
        let opening = Array("SET NAMES binary, sql_mode = '';\nSET @text = '".utf8)
        return opening + text + Array(ending.utf8)
    }
}
