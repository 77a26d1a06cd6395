import Escaping

/// The move of one table to another database. Galera blocks all commits while a statement renames or drops tables, so
/// many tables take several statements.
struct TableRename: Sendable, Equatable {
    /// The most tables that one statement renames so that a swap is atomic. That takes under two seconds.
    static let mostAtOnce = 300
    /// The tables in each statement of a longer series.
    static let batchSize = 100

    let table: String
    let origin: String
    let destination: String

    /// Returns a statement that moves all of the tables or none. It gives up on a locked table before a client does.
    static func statement(_ renames: [TableRename]) -> String {
        let clauses: [String] = renames.map { (rename: TableRename) -> String in
            let table = Quote.sqlName(rename.table)
            return "\(Quote.sqlName(rename.origin)).\(table) TO \(Quote.sqlName(rename.destination)).\(table)"
        }
        return "SET SESSION lock_wait_timeout = 60;\nRENAME TABLE \(clauses.joined(separator: ", "));\n"
    }

    static func batches(of names: [String], size: Int = TableRename.batchSize) -> [[String]] {
        stride(from: 0, to: names.count, by: size).map { (start: Int) -> [String] in
            Array(names[start..<min(start + size, names.count)])
        }
    }

    /// A query that prints a JSON array with the name of each table of a database.
    static func listing(of database: String) -> String {
        """
        SELECT JSON_ARRAY(table_name) FROM information_schema.tables
        WHERE table_schema = \(Quote.sqlString(database)) AND table_type <> 'VIEW';
        """
    }
}
