import Escaping
import Estate
import Planning
import Systems

/// Atomically replaces the tables of one database with those of another. The old tables move to a new database, so that
/// a second replacement can undo the first.
/// See docs/internals/backups.md, "Restore and replace".
package struct DatabaseReplacement: Sendable, Equatable {
    var database: String
    /// The database that provides the new tables.
    var other: String
    /// The database that receives the old tables.
    var aside: String
    /// The only table to replace, or nil to replace all tables.
    var table: String?

    /// The SQLSTATE that signals that the replacement was refused before anything changed.
    static let refusal = "45000"

    package init(database: String, other: String, aside: String, table: String? = nil) {
        self.database = database
        self.other = other
        self.aside = aside
        self.table = table
    }

    /// Runs all checks and then replaces the tables. The command prints 1 if old tables were moved to ``aside``.
    var command: Command {
        let move = TableMove(from: database, to: aside, replacedFrom: other, only: table.map { [$0] })
        return DatabaseCommands.run(
            within: DatabaseCommands.longWorkTimeout,
            Secret(
                """
                DELIMITER //
                BEGIN NOT ATOMIC
                    DECLARE why LONGTEXT;
                    DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN \(Self.dropEmpty(aside)) RESIGNAL; END;
                    SET SESSION lock_wait_timeout = 60;
                    SET why = \(obstacle);
                    IF why IS NOT NULL THEN
                        SET why = LEFT(why, 128);
                        SIGNAL SQLSTATE \(Quote.sqlString(Self.refusal)) SET MESSAGE_TEXT = why;
                    END IF;
                    CREATE DATABASE \(Quote.sqlName(aside)) CHARACTER SET utf8mb4;
                    \(move.statements)
                    \(ending)
                END //

                """
            )
        )
    }

    /// Drops the databases that are left without tables, and prints 1 if ``aside`` stays.
    private var ending: String {
        """
        BEGIN
            DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END;
            \(Self.dropEmpty(other))
            \(Self.dropEmpty(aside))
        END;
        SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name = \(Quote.sqlString(aside));
        """
    }

    /// The same as input for a client, after a ``StepwiseSwap``.
    var tidying: String { "DELIMITER //\nBEGIN NOT ATOMIC\n\(ending)\nEND //\n" }

    /// An SQL condition for the database whose comment records an unfinished ``StepwiseSwap`` of ``database``.
    var isUnfinishedSwap: String {
        let start = Quote.sqlString("\(DatabaseNames.swapping)/\(database)/")
        return """
            BINARY schema_name IN (SELECT BINARY swap.schema_name FROM information_schema.schemata AS swap
                WHERE \(DatabaseNames.isSwapRecord) AND LOCATE(BINARY \(start), swap.schema_comment) = 1)
            """
    }

    /// Prints the reason why ``command`` would be refused, or nothing. It changes nothing.
    var check: Command {
        DatabaseCommands.run(
            within: 300,
            Secret("SELECT why FROM (SELECT \(obstacle) AS why) AS found WHERE why IS NOT NULL;")
        )
    }

    private var tables: String {
        "information_schema.tables WHERE table_type <> 'VIEW'\(andIsChosenTable("table_name"))"
    }

    /// An SQL expression for the reason why the tables cannot be replaced. It is NULL if they can.
    private var obstacle: String {
        let text = Quote.sqlString
        return """
            COALESCE(
                (SELECT 'an earlier replacement has not finished' FROM information_schema.schemata
                    WHERE \(isUnfinishedSwap) LIMIT 1),
                (SELECT 'they were not restored to the end' FROM information_schema.schemata
                    WHERE schema_name = \(text(other)) AND schema_comment = \(Quote.sqlString(DatabaseNames.unfinished))),
                (SELECT IF(COUNT(*), NULL, 'there are no such tables to take their place')
                    FROM \(tables) AND BINARY table_schema = \(text(other))),
                (SELECT CONCAT('triggers cannot go to another database: ', GROUP_CONCAT(trigger_name SEPARATOR ', '))
                    FROM information_schema.triggers WHERE \(isEitherDatabase("trigger_schema"))\(andIsChosenTable("event_object_table"))),
                (SELECT CONCAT('foreign keys tie it to other tables: ', GROUP_CONCAT(constraint_name SEPARATOR ', '))
                    FROM information_schema.referential_constraints WHERE \(isBlockingForeignKey)))
            """
    }

    /// Returns an SQL condition that matches both databases. It compares bytes, as MariaDB does for its file names.
    private func isEitherDatabase(_ column: String) -> String {
        "BINARY \(column) IN (\(Quote.sqlString(database)), \(Quote.sqlString(other)))"
    }

    /// Returns an `AND` clause that matches the chosen table, or an empty string if all tables are replaced.
    private func andIsChosenTable(_ column: String) -> String {
        table.map { " AND BINARY \(column) = \(Quote.sqlString($0))" } ?? ""
    }

    /// An SQL condition for foreign keys that would still point at a table after it is set aside.
    /// Keys between tables that move together are harmless.
    private var isBlockingForeignKey: String {
        let text = Quote.sqlString
        guard let table else { return TableMove.isForeignKey(into: database) }
        return """
            (\(isEitherDatabase("constraint_schema")) OR \(isEitherDatabase("unique_constraint_schema")))
                AND \(text(table)) IN (BINARY table_name, BINARY referenced_table_name)
            """
    }

    /// Prints 1 if the replacement has happened. One moved table proves it, unless a ``StepwiseSwap`` is unfinished.
    var look: Command {
        let tables = "SELECT 1 FROM information_schema.tables WHERE table_schema = \(Quote.sqlString(aside))"
        let unfinished = "SELECT 1 FROM information_schema.schemata WHERE \(isUnfinishedSwap)"
        return DatabaseCommands.run(Secret("SELECT EXISTS (\(tables)) AND NOT EXISTS (\(unfinished));"))
    }

    /// Lists the tables that the database has now and its replacement lacks.
    var without: Command {
        let names = { (schema: String) in
            "SELECT table_name FROM information_schema.tables WHERE table_type <> 'VIEW' AND table_schema = \(schema)"
        }
        let text = Quote.sqlString
        return DatabaseCommands.run(Secret("\(names(text(database))) AND table_name NOT IN (\(names(text(other))))"))
    }

    /// Returns SQL that drops a database if it is empty. A restored copy is dropped as soon as it has no tables,
    /// because its remaining views would be broken and no backup could read them.
    private static func dropEmpty(_ name: String) -> String {
        let text = Quote.sqlString(name)
        return """
            IF NOT EXISTS (SELECT 1 FROM information_schema.tables WHERE table_type <> 'VIEW' AND table_schema = \(text))
                AND (EXISTS (SELECT 1 FROM information_schema.schemata
                        WHERE schema_name = \(text) AND schema_comment = \(Quote.sqlString(DatabaseNames.copy)))
                    OR NOT EXISTS (SELECT 1 FROM information_schema.views WHERE table_schema = \(text))
                    AND NOT EXISTS (SELECT 1 FROM information_schema.routines WHERE routine_schema = \(text))
                    AND NOT EXISTS (SELECT 1 FROM information_schema.events WHERE event_schema = \(text)))
            THEN DROP DATABASE IF EXISTS \(Quote.sqlName(name)); END IF;
            """
    }
}
