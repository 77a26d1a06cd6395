import Escaping

/// A table, sequence or view of a database that is being migrated.
package struct DatabaseTable: Sendable, Hashable {
    package enum Kind: String, Sendable {
        case table = "TABLE"
        case sequence = "SEQUENCE"
        case view = "VIEW"
    }

    package var name: String
    package var kind: Kind
    package var engine: String

    package static func query(of database: String) -> String {
        "SELECT table_name, table_type, engine FROM information_schema.tables WHERE table_schema = "
            + Quote.sqlString(database)
    }

    /// Parses a row of ``query(of:)``.
    package init?(row: [String]) {
        guard row.count == 3 else { return nil }
        name = row[0]
        kind = Kind(rawValue: row[1]) ?? .table
        engine = row[2]
    }

    /// Whether a Galera member can safely replicate the table. The name must also need no quotes, because MariaDB's
    /// replication filters have none.
    package var isReplicable: Bool {
        kind == .table && engine == "InnoDB" && name.utf8.allSatisfy { $0.isAlphanumeric || "_-".utf8.contains($0) }
    }

    package var dropStatement: String { "DROP \(kind.rawValue) IF EXISTS \(Quote.sqlName(name));" }
}
