import Planning
package import Systems

/// A database of the PostgreSQL server in a stack's container, with everything about it that a move cannot keep.
package struct ContainerDatabase: Sendable, Codable {
    static let query = """
        SELECT jsonb_build_object('name', datname, 'encoding', pg_encoding_to_char(encoding),
          'collation', datcollate, 'characterTypes', datctype, 'isEmpty', (\(PostgresStatements.isEmpty.dropLast())),
          'owner', pg_get_userbyid(coalesce(
            (SELECT relowner \(PostgresStatements.ownTables) GROUP BY 1 ORDER BY count(*) DESC, 1 LIMIT 1), datdba)),
          'logins', ARRAY(SELECT rolname FROM pg_roles WHERE rolcanlogin ORDER BY 1),
          'roleSettings', ARRAY(SELECT DISTINCT split_part(unnest(setconfig), '=', 1) FROM pg_db_role_setting WHERE setdatabase = 0),
          'guardedTables', ARRAY(SELECT oid::regclass::text \(PostgresStatements.ownTables) AND relforcerowsecurity ORDER BY 1),
          'exposedTables', ARRAY(SELECT oid::regclass::text \(PostgresStatements.ownTables) AND relrowsecurity AND NOT relforcerowsecurity
            AND EXISTS (SELECT FROM pg_roles r WHERE rolcanlogin AND NOT rolbypassrls AND NOT pg_has_role(r.oid, relowner, 'USAGE'))
            ORDER BY 1))
        FROM pg_database WHERE datname = current_database();
        """

    package var name: String
    var isEmpty = false
    /// The role that owns most of the tables.
    var owner = "postgres"
    var encoding = "UTF8"
    var collation = "C.UTF-8"
    var characterTypes = "C.UTF-8"
    /// The server's roles that may log in.
    var logins: [String] = []
    /// The names of the settings that roles have in all databases. A database's dump does not have them.
    var roleSettings: [String] = []
    /// The tables whose row security binds their owner too, unless that is a superuser.
    var guardedTables: [String] = []
    /// The tables whose row security binds another user, but would not bind that user as their owner.
    var exposedTables: [String] = []

    /// Chooses the database of a move: the named one, or else the only one with data.
    package static func chosen(among all: [Self], named name: String?) throws -> Self {
        if let name {
            guard let named = all.first(where: { $0.name == name }) else {
                throw Failure.unknown("the container has no database", [name], among: all.map(\.name.visible))
            }
            return named
        }
        let filled = all.filter { !$0.isEmpty }
        let own = all.filter { $0.name != "postgres" }
        let candidates = [filled, own, all].first { !$0.isEmpty } ?? []
        guard let chosen = candidates.first, candidates.count == 1 else {
            let what = "the container has several databases: \(candidates.map(\.name.visible).abridged)"
            throw Failure(.invalid, what, next: "choose one with --name NAME")
        }
        return chosen
    }

    /// Refuses a database that must not move to the estate's server as it is.
    package func expectMovable() throws {
        guard !isEmpty else {
            let next = "if the application has no data yet, just deploy its stack"
            throw Failure(.refused, "the container's database \(name.visible) is empty", next: next)
        }
        guard !exposedTables.isEmpty else { return }
        throw Failure(
            .refused,
            "the application would own its tables, and so bypass the row security of \(exposedTables.map(\.visible).abridged)",
            next: "run `ALTER TABLE NAME FORCE ROW LEVEL SECURITY` for each, or keep the database in its stack"
        )
    }

    /// Describes what will be different for the application on the estate's server.
    ///
    /// - Parameter all: the container's databases.
    package func differences(from target: PostgresCluster.Database, among all: [Self]) -> [String] {
        let strangers = logins.filter { !([target.owner] + target.writers + target.readers).contains($0) }
        let lists: [(names: [String], remark: String)] = [
            (
                all.filter { !$0.isEmpty && $0.name != name }.map(\.name),
                "these databases stay in the container's volume"
            ),
            (strangers, "the application must log in as \(target.owner), and not as"),
            (roleSettings, "the users' own settings do not move"),
            (guardedTables, "without a superuser, row security hides rows of"),
        ]
        let hasSameLocale = ["c.utf-8", "c.utf8"].contains(collation.lowercased())
        let locale = "the locale changes from \(collation) to C.UTF-8, which sorts `B` before `a`"
        let remarks = lists.filter { !$0.names.isEmpty }.map { "\($0.remark): \($0.names.abridged)" }
        return (remarks + (hasSameLocale ? [] : [locale])).map(\.visible)
    }
}
