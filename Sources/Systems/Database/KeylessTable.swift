import Escaping
import FoundationEssentials
package import Planning

/// A table without a primary key. To apply an `UPDATE` or a `DELETE`, other members scan it once per changed row.
package struct KeylessTable: Sendable, Equatable, Codable {
    private struct Row: Decodable {
        var database: String
        var table: String
        var rows: Int
        var autoIncrement: String?
        var columns: [String]
    }

    /// The row count from which one statement on a table without a primary key can block all writes for ten seconds.
    private static let largeRowCount = 10_000

    package static let list = DatabaseCommands.call("list_keyless", timeout: 150, queryTimeout: 120)

    package let database: String
    package let table: String
    /// InnoDB's estimate of the row count.
    package let rows: Int
    /// The SQL statements that add a primary key.
    package let remedy: String

    package var name: String { "\(database).\(table)" }

    /// Reads the output of ``list``, in which the largest table comes first.
    package static func parse(_ result: CommandResult) throws -> [KeylessTable] {
        guard result.succeeded else {
            throw Failure(.refused, "MariaDB did not list its tables", words: Failure.tail(result.errors))
        }
        return try result.output.utf8.split(separator: UInt8(ascii: "\n")).map { line in
            let row = try JSONDecoder().decode(Row.self, from: Data(line))
            return KeylessTable(database: row.database, table: row.table, rows: row.rows, remedy: remedy(for: row))
        }
    }

    /// Returns a warning for `trivet status` if any of the tables is large.
    package static func warning(about tables: [KeylessTable]) -> String? {
        let large = tables.filter { $0.rows >= largeRowCount }
        guard !large.isEmpty else { return nil }
        let names =
            large.prefix(3).map(\.name).joined(separator: ", ")
            + (large.count > 3 ? " and \(large.count - 3) more" : "")
        let subject = large.count == 1 ? "The large table \(names) has" : "The large tables \(names) have"
        return "\(subject) no primary key, so one UPDATE or DELETE can hold up the writes of all databases."
            + " `trivet db status` shows how to add a key."
    }

    /// Returns the SQL that adds a primary key. Each member numbers the rows itself and may store them in a different
    /// order, so the rows are sorted to get the same numbers everywhere. The key is added in a second statement,
    /// because InnoDB ignores `ORDER BY` once there is a primary key.
    private static func remedy(for row: Row) -> String {
        let alter = "ALTER TABLE \(Quote.sqlName(row.database)).\(Quote.sqlName(row.table))"
        if let column = row.autoIncrement { return "\(alter) ADD PRIMARY KEY (\(Quote.sqlName(column)));" }
        let order = row.columns.map(Quote.sqlName).joined(separator: ", ")
        return
            "\(alter) ADD trivet_id BIGINT AUTO_INCREMENT INVISIBLE, ADD KEY trivet_id (trivet_id), ORDER BY \(order);"
            + " \(alter) ADD PRIMARY KEY (trivet_id), DROP KEY trivet_id;"
    }
}
