import Escaping
import Estate
package import Planning

/// Tables of one database take the place of another's, all of them in one step. Those that were there get a database of their
/// own, by which the same undoes it.
/// See docs/design/backups.md, "Restore and replace".
package struct DatabaseReplacement: Sendable, Equatable {
    package var database: String
    /// Whose tables come.
    package var other: String
    /// Where those go that are there now.
    package var aside: String
    /// The only one that is replaced; nil for all.
    package var table: String?

    /// How MariaDB names what was refused before anything had changed.
    package static let refusal = "45000"

    package init(database: String, other: String, aside: String, table: String? = nil) {
        self.database = database
        self.other = other
        self.aside = aside
        self.table = table
    }

    /// Each refusal comes before anything has changed. Prints whether something went aside.
    package var command: Command {
        let quoted = Quote.sqlName
        let text = Quote.sqlString
        // Names are compared to the letter, as MariaDB's files are.
        let both = { (column: String) in "BINARY \(column) IN (\(text(database)), \(text(other)))" }
        let only = { (column: String) in table.map { " AND BINARY \(column) = \(text($0))" } ?? "" }
        let tables = "information_schema.tables WHERE table_type <> 'VIEW'\(only("table_name"))"
        // Keys between tables that move together go with them; others would go on to point at what is aside.
        let tied =
            table.map { table in
                """
                (\(both("constraint_schema")) OR \(both("unique_constraint_schema")))
                    AND \(text(table)) IN (BINARY table_name, BINARY referenced_table_name)
                """
            } ?? "BINARY unique_constraint_schema = \(text(database)) AND BINARY constraint_schema <> \(text(database))"
        return DatabaseCommands.run(
            within: 300,
            Secret(
                """
                DELIMITER //
                BEGIN NOT ATOMIC
                    DECLARE why, moves LONGTEXT;
                    DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN \(Self.dropEmpty(aside)) RESIGNAL; END;
                    SET SESSION group_concat_max_len = 67108864, lock_wait_timeout = 60;
                    SET why = COALESCE(
                        (SELECT 'they were not restored to the end' FROM information_schema.schemata
                            WHERE schema_name = \(text(other)) AND schema_comment = \(Quote.sqlString(DatabaseNames.unfinished))),
                        (SELECT IF(COUNT(*), NULL, 'there are no such tables to take their place')
                            FROM \(tables) AND BINARY table_schema = \(text(other))),
                        (SELECT CONCAT('triggers cannot go to another database: ', GROUP_CONCAT(trigger_name SEPARATOR ', '))
                            FROM information_schema.triggers WHERE \(both("trigger_schema"))\(only("event_object_table"))),
                        (SELECT CONCAT('foreign keys tie it to other tables: ', GROUP_CONCAT(constraint_name SEPARATOR ', '))
                            FROM information_schema.referential_constraints WHERE \(tied)));
                    IF why IS NOT NULL THEN
                        SET why = LEFT(why, 128);
                        SIGNAL SQLSTATE \(Quote.sqlString(Self.refusal)) SET MESSAGE_TEXT = why;
                    END IF;
                    SELECT GROUP_CONCAT(
                            '`', table_schema, '`.`', REPLACE(table_name, '`', '``'), '` TO ',
                            IF(table_schema = \(text(other)), \(text(quoted(database))), \(text(quoted(aside)))),
                            '.`', REPLACE(table_name, '`', '``'), '`'
                            ORDER BY table_schema = \(text(other)) SEPARATOR ', '
                        ) INTO moves FROM \(tables) AND \(both("table_schema"));
                    CREATE DATABASE \(quoted(aside)) CHARACTER SET utf8mb4;
                    EXECUTE IMMEDIATE CONCAT('RENAME TABLE ', moves);
                    BEGIN
                        DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END;
                        \(Self.dropEmpty(other))
                        \(Self.dropEmpty(aside))
                    END;
                    SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name = \(text(aside));
                END //

                """
            )
        )
    }

    /// Prints 1 once it is done: all tables move in one statement.
    package var look: Command {
        let tables = "SELECT 1 FROM information_schema.tables WHERE table_schema = \(Quote.sqlString(aside))"
        return DatabaseCommands.run(Secret("SELECT EXISTS (\(tables));"))
    }

    /// The tables that would be missing.
    package var without: Command {
        let names = { (schema: String) in
            "SELECT table_name FROM information_schema.tables WHERE table_type <> 'VIEW' AND table_schema = \(schema)"
        }
        let text = Quote.sqlString
        return DatabaseCommands.run(Secret("\(names(text(database))) AND table_name NOT IN (\(names(text(other))))"))
    }

    /// A copy of what is there goes with its last table: its views would have none, and no backup could read them.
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
