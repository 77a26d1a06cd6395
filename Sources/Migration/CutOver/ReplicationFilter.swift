import Escaping

/// Limits replication to the InnoDB tables that were dumped. Everything else is copied when the replication ends.
///
/// A replicated write to a sequence can hang a Galera cluster, and one to a MyISAM table reaches only one member. The
/// filter lists what is allowed, so that it also excludes objects that are created later.
package struct ReplicationFilter: Sendable, Equatable {
    package let database: String
    package let tables: Set<String>

    package init(database: String, allowing tables: some Sequence<DatabaseTable>) {
        self.database = database
        self.tables = Set(tables.filter(\.isReplicable).map(\.name))
    }

    /// Reads the filter from the fields of `SHOW SLAVE STATUS`. Returns nil for a replica of the whole database, as
    /// earlier versions of Trivet created it.
    package init?(database: String, status: [String: String]) {
        self.database = database
        let names = (status["Replicate_Do_Table"] ?? "").splitBytes(at: ",")
        tables = Set(names.map { $0.trimmingBytePrefix("\(database).") })
        guard status["Replicate_Wild_Do_Table"] == unmatchedPattern else { return nil }
    }

    /// Without any pattern, MariaDB would replicate `DROP DATABASE` for every database, and an empty list of tables
    /// would allow all tables.
    private var unmatchedPattern: String { "\(database).trivet-no-table" }
    private var qualifiedNames: [String] { tables.sorted().map { "\(database).\($0)" } }

    /// The SQL that sets the filter on the stopped replication connection, which is named after the database.
    package var statements: String {
        """
        SET default_master_connection = \(Quote.sqlString(database));
        SET GLOBAL replicate_wild_do_table = \(Quote.sqlString(unmatchedPattern));
        SET GLOBAL replicate_do_table = \(Quote.sqlString(qualifiedNames.joined(separator: ",")));
        """
    }

    /// The option file that restores the filter when the server restarts.
    package var optionFile: String {
        "[mysqld]\n\(database).replicate_wild_do_table=\(unmatchedPattern)\n"
            + qualifiedNames.map { "\(database).replicate_do_table=\($0)\n" }.joined()
    }

    /// Returns the objects of the source that replication has not kept current.
    package func omitted(from source: [DatabaseTable]) -> [DatabaseTable] {
        source.filter { !$0.isReplicable || !tables.contains($0.name) }
    }
}
