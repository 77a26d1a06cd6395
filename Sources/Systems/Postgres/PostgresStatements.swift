import Escaping

/// The SQL with which the superuser reads and changes databases and roles.
package enum PostgresStatements {
    /// Returns ``PostgresContents`` as JSON. Names are sorted by their bytes, as in Swift.
    static let contents = """
        SELECT jsonb_build_object('extensions', '{}'::jsonb, 'outdatedExtensions', '{}'::jsonb,
          'databases', ARRAY(SELECT jsonb_build_object('name', datname, 'owner', pg_get_userbyid(datdba),
            'allowsConnections', datallowconn AND datconnlimit <> -2, 'bytes', coalesce(pg_database_size(d.oid), 0),
            'clients', ARRAY(SELECT DISTINCT CASE grantee WHEN 0 THEN 'public' ELSE pg_get_userbyid(grantee) END
              FROM aclexplode(coalesce(datacl, acldefault('d', datdba)))
              WHERE privilege_type = 'CONNECT' AND grantee <> datdba ORDER BY 1),
            'writers', ARRAY(SELECT pg_get_userbyid(setrole) FROM pg_db_role_setting
              WHERE setdatabase = d.oid AND setrole <> 0 AND 'role=' || pg_get_userbyid(datdba) = ANY (setconfig) ORDER BY 1))
            FROM pg_database d WHERE datname NOT IN ('postgres', 'template0', 'template1') ORDER BY datname),
          'roles', ARRAY(SELECT jsonb_build_object('name', rolname, 'mayLogIn', rolcanlogin,
            'connections', nullif(rolconnlimit, -1),
            'groups', ARRAY(SELECT DISTINCT pg_get_userbyid(roleid) FROM pg_auth_members WHERE member = r.oid ORDER BY 1))
            FROM pg_roles r WHERE rolname !~ '^(pg_|\(PostgresNames.loadingPrefix))'
            AND rolname NOT IN ('postgres', \(Quote.postgresString(PostgresNames.loaders))) ORDER BY rolname));
        """

    /// The tables of the application, without those of PostgreSQL and its extensions.
    package static let ownTables = """
        FROM pg_class c WHERE relkind IN ('r', 'p') AND relpersistence <> 't'
        AND relnamespace NOT IN ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)
        AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
        """

    /// Returns the tables' names as a JSON array, because a name can contain a line break.
    static let tables = "SELECT to_jsonb(ARRAY(SELECT oid::regclass::text \(ownTables) ORDER BY 1));"
    /// Returns `true` if the database has nothing but extensions.
    package static let isEmpty = """
        SELECT to_jsonb(NOT EXISTS (SELECT FROM pg_largeobject_metadata) AND NOT EXISTS (
          SELECT tableoid, oid FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm', 'S', 'f') AND relpersistence <> 't'
          UNION SELECT tableoid, oid FROM pg_proc WHERE oid >= 16384
          EXCEPT SELECT classid, objid FROM pg_depend WHERE deptype = 'e'));
        """
    /// Prints one number for each table.
    static let rowCounts =
        "SET statement_timeout = 0; SELECT format('SELECT count(*) FROM ONLY %s', oid::regclass) \(ownTables) \\gexec"
    static let unloggedTables = "SELECT oid::regclass \(ownTables) AND relpersistence = 'u' ORDER BY 1;"
    static let emptyCommit = "SELECT pg_logical_emit_message(true, 'trivet', '');"
    /// Prints the names of the applications' databases that accept connections.
    static let openDatabases = """
        SELECT to_jsonb(ARRAY(SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2
          AND datname NOT IN ('postgres', 'template0', 'template1') ORDER BY datname));
        """
    /// Prints the names of all extensions under `all`, and those of ``outdatedExtensions`` under `outdated`.
    static let extensions = """
        SELECT jsonb_build_object('all', ARRAY(SELECT extname FROM pg_extension), 'outdated', ARRAY(\(outdatedQuery)));
        """
    /// Lists the extensions that only the superuser can update, and whose packages have a newer version.
    static let outdatedExtensions = outdatedQuery + ";"
    private static let outdatedQuery = """
        SELECT extname FROM pg_extension JOIN pg_available_extensions ON name = extname
        WHERE CASE WHEN extowner = 10 AND extversion <> default_version THEN EXISTS (SELECT FROM pg_extension_update_paths(extname)
          WHERE source = extversion AND target = default_version AND path IS NOT NULL) END ORDER BY pg_extension.oid
        """
    /// Rebuilds the indexes whose order comes from a library, such as ICU, and records that library's version.
    static let renewCollations = """
        SELECT format('REINDEX INDEX %s', indexrelid::regclass) FROM pg_index JOIN pg_class c ON c.oid = indexrelid
        WHERE relkind = 'i' AND EXISTS (SELECT FROM pg_collation WHERE oid = ANY (indcollation) AND collversion <> '') \\gexec
        SELECT format('ALTER COLLATION %s REFRESH VERSION', oid::regcollation) FROM pg_collation
        WHERE oid >= 16384 AND collversion <> pg_collation_actual_version(oid) \\gexec
        """
    /// Lets applications turn their own triggers and foreign keys off, as some do in their migrations.
    private static let allowReplicationRole = "GRANT SET ON PARAMETER session_replication_role TO PUBLIC;"

    static func role(_ role: PostgresContents.Role, present: PostgresContents.Role?) -> String {
        let name = Quote.postgresName(role.name)
        let surplus = (present?.groups ?? []).filter { !role.groups.contains($0) }
        let missing = role.groups.filter { present?.groups.contains($0) != true }
        let options = "LOGIN CONNECTION LIMIT \(role.connections ?? -1)"
        let statements: [String] =
            ["\(present == nil ? "CREATE" : "ALTER") ROLE \(name) \(options);", allowReplicationRole]
            + surplus.map { "REVOKE \(Quote.postgresName($0)) FROM \(name);" }
            + missing.map { "GRANT \(Quote.postgresName($0)) TO \(name);" }
        return statements.joined(separator: "\n")
    }

    package static func id(of database: String) -> String {
        "SELECT oid FROM pg_database WHERE datname = \(Quote.postgresString(database));"
    }

    /// Creates a database that nobody can connect to until ``access(to:_:present:)`` has run.
    static func create(_ database: String, owner: String) -> String {
        "CREATE DATABASE \(Quote.postgresName(database)) OWNER \(Quote.postgresName(owner)) TEMPLATE template0 ALLOW_CONNECTIONS false;"
    }

    static func access(to database: String, _ wanted: PostgresCluster.Database, present: PostgresContents.Database?)
        -> String
    {
        let name = Quote.postgresName(database)
        let former = (present?.clients ?? []).filter { $0 != "public" }.map(Quote.postgresName)
        var statements = [
            "BEGIN;", "REVOKE ALL ON DATABASE \(name) FROM \((["PUBLIC"] + former).joined(separator: ", ")) CASCADE;",
        ]
        statements += former.map { "ALTER ROLE \($0) IN DATABASE \(name) RESET role;" }
        statements += (wanted.readers + wanted.writers).map {
            "GRANT CONNECT ON DATABASE \(name) TO \(Quote.postgresName($0));"
        }
        // The tables that a writer creates must belong to the owner, or the application could not use them.
        statements += wanted.writers.map {
            "ALTER ROLE \(Quote.postgresName($0)) IN DATABASE \(name) SET role = \(Quote.postgresString(wanted.owner));"
        }
        let eviction = """
            SELECT pg_terminate_backend(pid) FROM pg_stat_activity
            WHERE datname = \(Quote.postgresString(database)) AND NOT has_database_privilege(usesysid, datid, 'CONNECT');
            """
        statements += ["ALTER DATABASE \(name) ALLOW_CONNECTIONS true;", "COMMIT;", eviction]
        return statements.joined(separator: "\n")
    }

    /// Gives a database and everything in it to a new owner. It must run in that database.
    ///
    /// REASSIGN OWNED also takes the old owner's other databases, so these are given back.
    static func reassign(_ database: PostgresContents.Database, to owner: String, among all: PostgresContents) -> String
    {
        let (old, new) = (Quote.postgresName(database.owner), Quote.postgresName(owner))
        guard database.owner != PostgresNames.superuser else {
            return "ALTER DATABASE \(Quote.postgresName(database.name)) OWNER TO \(new);"
        }
        let others = all.databases.filter { $0.owner == database.owner && $0.name != database.name }
        let returns = others.map { "ALTER DATABASE \(Quote.postgresName($0.name)) OWNER TO \(old);" }
        return (["BEGIN;", "REASSIGN OWNED BY \(old) TO \(new);"] + returns + ["COMMIT;"]).joined(separator: "\n")
    }

    static func addExtension(_ name: String) -> String {
        "SET search_path = public; CREATE EXTENSION IF NOT EXISTS \(Quote.postgresName(name)) CASCADE;"
    }

    static func updateExtension(_ name: String) -> String { "ALTER EXTENSION \(Quote.postgresName(name)) UPDATE;" }

    static func rename(_ pairs: [(from: String, to: String)]) -> String {
        let renames = pairs.map {
            "ALTER DATABASE \(Quote.postgresName($0.from)) RENAME TO \(Quote.postgresName($0.to));"
        }
        return (["BEGIN;"] + renames + ["COMMIT;"]).joined(separator: "\n")
    }

    static func endSessions(in databases: [String]) -> String {
        let names = databases.map(Quote.postgresString).joined(separator: ", ")
        return "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname IN (\(names));"
    }

    /// A restore to an earlier second stops at the next commit. That of the drop comes after the files are deleted.
    ///
    /// The database of an unfinished load takes the role of the same name with it.
    static func drop(database: String) -> String {
        let name = Quote.postgresName(database)
        let role = database.hasBytePrefix(PostgresNames.loadingPrefix) ? " DROP ROLE IF EXISTS \(name);" : ""
        return "\(emptyCommit) DROP DATABASE IF EXISTS \(name) WITH (FORCE);\(role)"
    }

    static func drop(role: String, among all: PostgresContents) -> String {
        let name = Quote.postgresName(role)
        let revocations = all.databases.filter { $0.clients.contains(role) }.map {
            "REVOKE ALL ON DATABASE \(Quote.postgresName($0.name)) FROM \(name);"
        }
        return (["BEGIN;"] + revocations + ["DROP ROLE \(name);", "COMMIT;"]).joined(separator: "\n")
    }
}
