import Escaping

/// Moves tables to another database in one statement, which moves all of them or none.
package struct TableMove: Sendable {
    private let database: String
    private let aside: String
    private let other: String?
    private let names: [String]?

    /// - Parameters:
    ///   - other: a database whose tables take their place.
    ///   - names: the tables to move, or nil for all.
    package init(
        from database: String,
        to aside: String,
        replacedFrom other: String? = nil,
        only names: [String]? = nil
    ) {
        self.database = database
        self.aside = aside
        self.other = other
        self.names = names
    }

    /// The server lists the tables itself, right before it moves them. It gives up on a locked table before a client
    /// does, so that nothing moves after a reported failure.
    package var statements: String {
        let text = Quote.sqlString
        let isIncoming = other.map { "table_schema = \(text($0))" } ?? "FALSE"
        let sources: String = [database, other ?? database].map(text).joined(separator: ", ")
        let chosen: String? = names?.map(text).joined(separator: ", ")
        let isChosen = chosen.map { "BINARY table_name IN (\($0))" } ?? "TRUE"
        return """
            SET SESSION group_concat_max_len = 67108864, lock_wait_timeout = 60;
            SELECT CONCAT('RENAME TABLE ', GROUP_CONCAT(
                    '`', REPLACE(table_schema, '`', '``'), '`.`', REPLACE(table_name, '`', '``'), '` TO ',
                    IF(\(isIncoming), \(text(Quote.sqlName(database))), \(text(Quote.sqlName(aside)))),
                    '.`', REPLACE(table_name, '`', '``'), '`'
                    ORDER BY IF(\(isIncoming), 1, 0) SEPARATOR ', '
                )) INTO @moves FROM information_schema.tables
                WHERE table_type <> 'VIEW' AND BINARY table_schema IN (\(sources)) AND \(isChosen);
            PREPARE moves FROM @moves; EXECUTE moves;
            """
    }

    /// An SQL condition for the foreign keys of other databases, which would follow the tables of this one.
    package static func isForeignKey(into database: String) -> String {
        let name = Quote.sqlString(database)
        return "BINARY unique_constraint_schema = \(name) AND BINARY constraint_schema <> \(name)"
    }
}
