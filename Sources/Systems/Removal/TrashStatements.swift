import Escaping

/// The SQL of ``DatabaseTrash``.
enum TrashStatements {
    /// Prints `KIND IN_USE NAME COMMENT` for each object. Applications can write comments, so texts are hexadecimal.
    static func listing(_ engine: DatabaseTrash.Engine) -> String { engine == .mariadb ? mariaDB : postgres }

    /// A grant on a column also has a row in `tables_priv`.
    private static let mariaDB = """
        SELECT CONCAT_WS(' ', 'database', EXISTS (SELECT 1 FROM information_schema.schema_privileges
            WHERE BINARY schema_name = REPLACE(CAST(table_schema AS BINARY), CHAR(92), ''))
            OR EXISTS (SELECT 1 FROM mysql.tables_priv WHERE CAST(db AS BINARY) = CAST(schema_name AS BINARY))
            OR EXISTS (SELECT 1 FROM mysql.procs_priv WHERE CAST(db AS BINARY) = CAST(schema_name AS BINARY)),
          HEX(schema_name), HEX(schema_comment)) FROM information_schema.schemata;
        SELECT CONCAT_WS(' ', 'user', 1, HEX(user)) FROM mysql.user WHERE host = '%';

        """

    /// A dump contains the database's comment. A mark ends with the object ID, so that it does not count in a copy.
    private static let postgres = """
        SELECT concat_ws(' ', 'database', ((r.rolcanlogin AND r.rolname <> \(Quote.postgresString(PostgresNames.restoredOwner)))
            OR EXISTS (SELECT 1 FROM aclexplode(d.datacl) a JOIN pg_roles g ON g.oid = a.grantee
              WHERE g.rolcanlogin AND NOT g.rolsuper AND g.rolname <> \(Quote.postgresString(PostgresNames.restoredOwner))))::int,
          \(hex("datname")), \(hex("CASE WHEN note LIKE ('% ' || d.oid::text) THEN note END")))
        FROM pg_database d JOIN pg_roles r ON r.oid = datdba, shobj_description(d.oid, 'pg_database') AS note
        WHERE NOT pg_is_in_recovery();
        SELECT concat_ws(' ', 'user', rolcanlogin::int, \(hex("rolname")),
          \(hex("shobj_description(oid, 'pg_authid')")))
        FROM pg_roles WHERE NOT pg_is_in_recovery();
        """

    private static func hex(_ value: String) -> String { "encode(convert_to((\(value))::text, 'UTF8'), 'hex')" }

    static func put(_ object: DatabaseTrash.Object, _ mark: DatabaseTrash.Mark) -> String {
        guard object.engine == .postgres else {
            if object.isUser { return DatabaseStatements.drop(user: object.name, place: "%") }
            return "ALTER DATABASE \(Quote.sqlName(object.name)) COMMENT \(Quote.sqlString(mark.comment));\n"
        }
        let comment: String = Quote.postgresString(mark.comment)
        guard object.isUser else {
            let statement = "format('COMMENT ON DATABASE %I IS %L', datname, concat_ws(' ', \(comment), oid))"
            return "SELECT \(statement) FROM pg_database WHERE datname = \(Quote.postgresString(object.name)) \\gexec"
        }
        let role: String = Quote.postgresName(object.name)
        return "BEGIN; ALTER ROLE \(role) NOLOGIN; COMMENT ON ROLE \(role) IS \(comment); COMMIT;"
    }

    static func takeOut(_ object: DatabaseTrash.Object) -> String {
        guard object.engine == .postgres else { return "ALTER DATABASE \(Quote.sqlName(object.name)) COMMENT '';\n" }
        return "COMMENT ON \(object.isUser ? "ROLE" : "DATABASE") \(Quote.postgresName(object.name)) IS NULL;"
    }
}
