import Escaping
import Planning
import Systems

/// The source or the target of a copy between two PostgreSQL servers.
package struct CopiedDatabase: Sendable {
    package typealias Query = @Sendable (String) async throws -> [String]

    /// A session reports its writes at the latest when it ends.
    private static let writes = """
        SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid();
        SELECT pg_sleep(1);
        SELECT coalesce(sum(n_tup_ins + n_tup_upd + n_tup_del), 0) FROM pg_stat_user_tables;
        """
    /// Prints the number of rows and the name of each table. Row security may hide rows on one side, so those tables
    /// only have to exist.
    private static let rows = """
        SET search_path = pg_catalog, pg_temp; SET statement_timeout = 0;
        SELECT format('SELECT count(*), to_jsonb(%L::text) FROM ONLY %1$s WHERE %L', oid::regclass, NOT relforcerowsecurity)
        \(PostgresStatements.ownTables) \\gexec
        SELECT count(*), 'the large objects' FROM pg_largeobject_metadata;
        """

    private let asSuperuser: Query
    private let asReader: Query

    /// - Parameter asReader: runs the statements that read the tables, and with that the functions in their indexes.
    package init(asSuperuser: @escaping Query, asReader: @escaping Query) {
        self.asSuperuser = asSuperuser
        self.asReader = asReader
    }

    /// Returns a text that changes whenever a row is written.
    package func endSessionsAndCountWrites() async throws -> String { try await asSuperuser(Self.writes).last ?? "" }

    /// Throws unless a copy has all rows of this database, and otherwise describes the result.
    package func compare(with copy: CopiedDatabase, writesBefore: String) async throws -> String {
        async let copied = copy.asReader(Self.rows)
        let own = try await asReader(Self.rows)
        let differing = Set(own).symmetricDifference(try await copied).compactMap { $0.bytes(after: "|")?.visible }
        let next = "stop the database's other clients, such as global services and other stacks, and try again"
        guard try await endSessionsAndCountWrites() == writesBefore else {
            throw Failure(
                .refused,
                "the copy was discarded, because a client wrote to the database meanwhile",
                next: next
            )
        }
        guard differing.isEmpty else {
            let what = "the copy was discarded, because it differs in \(Set(differing).sorted().abridged)"
            throw Failure(.refused, what, next: next)
        }
        let total = own.dropLast().compactMap { Int($0.bytes(before: "|").prefix(15)) }.reduce(0, &+)
        return "both databases show the same numbers of rows (tables: \(own.count - 1), rows: \(total))"
    }
}
