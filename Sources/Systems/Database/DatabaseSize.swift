import FoundationEssentials
package import Planning

/// The size of one database, as estimated by MariaDB.
package struct DatabaseSize: Sendable, Equatable, Codable {
    private static let query = """
        SET STATEMENT max_statement_time = 3 FOR
        SELECT JSON_OBJECT('name', schema_name, 'tables', COALESCE(n, 0), 'bytes', COALESCE(size, 0))
        FROM information_schema.schemata LEFT JOIN (
            SELECT BINARY table_schema AS db, COUNT(*) AS n, SUM(data_length + index_length) AS size
            FROM information_schema.tables
            WHERE table_schema NOT IN ('information_schema', 'performance_schema', 'mysql', 'sys') GROUP BY db
        ) AS sizes ON db = BINARY schema_name ORDER BY schema_name
        """

    package static let list = Command(
        "mariadb",
        [
            "--no-defaults", "--socket=\(DatabaseNames.socket)", "--user=root", "--default-character-set=utf8mb4",
            "--batch", "--raw", "--skip-column-names", "--execute", query,
        ],
        timeout: 4
    )

    package var name: String
    package var tables: Int
    /// The size of the rows and indexes.
    package var bytes: Int

    /// Reads the output of ``list``, and leaves out MariaDB's own databases.
    package static func parse(_ output: String) throws -> [DatabaseSize] {
        let all: [DatabaseSize] = try output.utf8.split(separator: UInt8(ascii: "\n")).map { line in
            try JSONDecoder().decode(DatabaseSize.self, from: Data(line))
        }
        return all.filter { !DatabaseNames.ownDatabases.contains($0.name) }
    }
}
