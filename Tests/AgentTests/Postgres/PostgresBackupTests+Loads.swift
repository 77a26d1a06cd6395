import EngineTypes
import Estate
import Foundation
import Hosts
import Planning
import Synchronization
import TestSupport
import Testing

@testable import DataStores
@testable import Systems

/// Loads dumps and hand-written SQL into a new database, and swaps it in.
extension PostgresBackupTests {
    @Test func `the owner's policies apply to the later statements of a written file`() async throws {
        try await SavedPostgres.with { estate in
            let written = """
                create table notes (n int); create policy own on notes to forum using (true);
                alter table notes enable row level security, force row level security;
                insert into notes values (1); create materialized view total as select sum(n) from notes;

                """
            try estate.server.directory.write(["dump": written])
            try await estate.load(estate.server.directory["dump"], as: "loaded")
            let state = "TABLE total; SELECT roles FROM pg_policies;"
            #expect(try await estate.server.sql(state, in: "loaded", as: "forum") == ["1", "{forum}"])
        }
    }

    @Test(arguments: [
        "pg_dump --clean --create old", "psql -qc 'DROP INDEX near' old && pg_dump --inserts old",
        "pg_dump -Fc old | gzip", "pg_dump -Ft old", "pg_dumpall --exclude-database=forum",
        "pg_dump --encoding=LATIN1 --clean old | zstd",
    ])
    func `another server's dump loads under the estate's owner`(dump: String) async throws {
        try await SavedPostgres.with { estate in
            try await estate.server.sql("CREATE ROLE legacy; CREATE DATABASE old OWNER legacy;")
            let setup =
                "CREATE EXTENSION earthdistance CASCADE; SET ROLE legacy; \(Self.application.replacing("DATABASE forum", with: "DATABASE old"))"
            try await estate.server.sql(setup + "GRANT SELECT ON posts TO legacy;", in: "old")
            let file = "\(estate.server.home)/dump"
            try await Shell.check(estate.server.script("\(dump) > \(file)"))
            let original = try await estate.server.sql(Self.state, in: "old")
            try await estate.server.sql("DROP DATABASE old; DROP ROLE legacy;")
            try await estate.load(file, as: "loaded")
            let loaded = try await estate.server.sql(Self.state, in: "loaded", as: "forum")
            #expect(loaded.first == original.first && loaded.last == "forum")
        }
    }

    @Test func `a dump whose transfer is cut off between two statements is not loaded`() async throws {
        try await SavedPostgres.with { estate async throws in
            var transfer = PostgresTransfer(from: .input, to: .estate(like: "forum", name: "loaded"), on: "kestrel")
            transfer.installation = estate.installation
            let first = Mutex<[UInt8]?>(Array("CREATE TABLE t ();\n".utf8))
            let job = HostJobContext<Int>(read: {
                guard let bytes = first.withLock({ $0.take() }) else { throw HostJobInput.CutOff() }
                return bytes
            })
            let cutOff = transfer
            await #expect(throws: HostJobInput.CutOff.self) { _ = try await cutOff.run(in: job) }
            #expect(try await estate.client.contents().databases.map(\.name) == ["forum"])
        }
    }

    @Test func `the cause of a failed transfer is told from the program's message`() {
        let causes: [String: PostgresFault.Cause] = [
            "pg_dump: error: aborting because of server version mismatch": .newerServer,
            "pg_restore: error: unsupported version (1.17) in file header": .newerArchive,
            "ERROR:  Trivet cannot install the extension file_fdw": .unavailableExtension,
            #"ERROR:  extension "postgis" is not available"#: .missingExtension,
            #"ERROR:  role "legacy" does not exist"#: .missingRole, "ERROR:  syntax error": .other,
        ]
        for (words, cause) in causes { #expect(PostgresFault(words: words).cause == cause) }
    }

    @Test func `a bad dump leaves nothing behind, and runs no program`() async throws {
        try await SavedPostgres.with { estate in
            let mark = "\(estate.server.home)/mark"
            let dumps = [
                "-- PostgreSQL database dump\nCREATE TABLE t (n int);\n": "is incomplete",
                "CREATE TABLE t (n int);\nCOPY t FROM stdin;\n1\n": "",
                "\\connect a\nCREATE TABLE a ();\n\\connect b\nCREATE TABLE b ();\n": "several databases",
                "SELECT 1; \\! touch \(mark)\n": "restricted",
                "RESET ROLE; COPY (SELECT) TO PROGRAM 'touch \(mark)';\n": "COPY",
                "CREATE EXTENSION IF NOT EXISTS file_fdw WITH SCHEMA public;\n": "cannot install the extension",
                "CREATE TYPE mine AS ();\nCREATE EXTENSION IF NOT EXISTS amcheck WITH SCHEMA public;\n":
                    "must come before",
                // PostgreSQL 15 notices that membership only after a role has changed.
                "alter role current_user password 'x';\nset role pg_database_owner; create type mine as (); reset role;\nCREATE EXTENSION IF NOT EXISTS amcheck WITH SCHEMA public;\n":
                    "must come before",
                "create table t (n int, who name default current_user);\ninsert into t values (1);\n": "current_user",
                "": "no SQL",
            ]
            for (dump, cause) in dumps {
                try estate.server.directory.write(["dump": dump])
                let failure = await #expect(throws: JobFailure.self) {
                    try await estate.load(estate.server.directory["dump"], as: "loaded")
                }
                #expect(cause.isEmpty || failure?.words.contains(cause) == true, "\(dump): \(failure?.words ?? "")")
            }
            #expect(try await estate.client.contents().databases.map(\.name) == ["forum"])
            #expect(!HostFile.exists(mark))
        }
    }

    @Test func `no statement of a dump reaches the live database or its owner`() async throws {
        try await SavedPostgres.with { estate in
            try await estate.server.sql("CREATE TABLE notes AS SELECT 1 AS n;", in: "forum", as: "forum")
            let statements = [
                "drop database if exists forum;", "  /**/ DROP DATABASE forum WITH (FORCE);",
                "SELECT 1; Drop Database forum;", "alter database forum set default_transaction_read_only = on;",
                "alter role forum set statement_timeout = 1;", "set role forum;",
                "alter database forum connection limit 0;",
            ]
            for statement in statements {
                try estate.server.directory.write(["dump": "CREATE TABLE t ();\n\(statement)\n"])
                await #expect(throws: JobFailure.self, "\(statement)") {
                    try await estate.load(estate.server.directory["dump"], as: "loaded")
                }
            }
            #expect(try await estate.server.sql("TABLE notes;", in: "forum", as: "forum") == ["1"])
            let remains = "TABLE pg_db_role_setting; SELECT rolname FROM pg_roles WHERE rolname ~ 'loading';"
            #expect(try await estate.server.sql(remains) == [])
        }
    }

    @Test func `a database is called unchanged only if it is still there with its tables`() async throws {
        try await SavedPostgres.with { estate in
            try await estate.server.sql("CREATE TABLE notes (n int);", in: "forum", as: "forum")
            let before = try await PostgresOutline(of: "forum", by: estate.client)
            let steps = [
                ("INSERT INTO notes VALUES (1); CREATE TABLE more ();", "forum", "forum is unchanged"),
                ("DROP TABLE notes;", "forum", "forum no longer has public.notes"),
                ("DROP DATABASE forum WITH (FORCE);", "postgres", "forum no longer exists"),
                ("CREATE DATABASE forum;", "postgres", "another database now has the name forum"),
            ]
            for (sql, database, verdict) in steps {
                try await estate.server.sql(sql, in: database)
                let after = try await PostgresOutline(of: "forum", by: estate.client)
                #expect(PostgresOutline.verdict(on: "forum", before: before, after: after) == verdict)
            }
            #expect(PostgresOutline.verdict(on: "forum", before: before, after: nil).contains("could not check"))
        }
    }

    @Test func `a load leaves the owner the privileges and policies that the dump gives it`() async throws {
        try await SavedPostgres.with { estate in
            let application = """
                CREATE TABLE log (n int); REVOKE DELETE ON log FROM forum; GRANT INSERT ON log TO reporter;
                ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT INSERT ON TABLES TO reporter WITH GRANT OPTION;
                ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC;
                CREATE POLICY own ON log AS RESTRICTIVE TO CURRENT_USER USING (n > 0);

                """
            let state = """
                SELECT ARRAY(SELECT unnest(relacl)::text ORDER BY 1) FROM pg_class WHERE relname = 'log';
                SELECT defaclrole::regrole, defaclnamespace, defaclacl FROM pg_default_acl ORDER BY 2;
                SELECT roles FROM pg_policies;
                """
            try await estate.server.sql(application, in: "forum", as: "forum")
            let original = try await estate.server.sql(state, in: "forum")
            try estate.server.directory.write(["written": application.replacing("; ", with: ";\n")])
            try await Shell.check(estate.server.script("pg_dump forum > dumped"))
            for (name, file) in [
                "written": estate.server.directory["written"], "dumped": "\(estate.server.home)/dumped",
            ] {
                try await estate.load(file, as: name)
                #expect(try await estate.server.sql(state, in: name) == original, "\(name)")
            }
            #expect(try await estate.missingActions() == [])
        }
    }

    @Test func `a listed extension that needs the superuser is created before the dump's functions`() async throws {
        try await SavedPostgres.with { estate in
            var estate = estate
            estate.spec.databases[0].extensions = ["amcheck"]
            try estate.server.directory.write(["dump": "create function mine() returns int return 1;\n"])
            try await estate.load(estate.server.directory["dump"], as: "loaded")
            let order =
                "SELECT e.oid < p.oid FROM pg_extension e, pg_proc p WHERE extname = 'amcheck' AND proname = 'mine';"
            #expect(try await estate.server.sql(order, in: "loaded") == ["t"])
        }
    }

    @Test func `a database with more tables than one transaction can lock gets its owner`() async throws {
        try await SavedPostgres.with { estate in
            let tables = (1...4000).map { "CREATE TABLE t\($0) (id serial PRIMARY KEY, body text);\n" }
            try estate.server.directory.write(["dump": tables.joined()])
            try await estate.load(estate.server.directory["dump"], as: "loaded")
            let owners = "SELECT DISTINCT relowner::regrole FROM pg_class WHERE relnamespace = 'public'::regnamespace;"
            #expect(try await estate.server.sql(owners, in: "loaded") == ["forum"])
        }
    }

    @Test func `the role of a killed load is dropped with its database`() async throws {
        try await SavedPostgres.with { estate in
            let role = LoadingRole(PostgresNames.loadingPrefix + "killed")
            try await estate.client.query(role.creation)
            try await estate.client.provide(role.name, as: PostgresCluster.Database(owner: role.name))
            try await estate.client.drop(database: role.name)
            #expect(try await estate.server.sql("SELECT rolname FROM pg_roles WHERE rolname ~ 'loading';") == [])
        }
    }

    @Test func `a listed extension goes into the schema that a written file names`() async throws {
        try await SavedPostgres.with { estate in
            var estate = estate
            estate.spec.databases[0].extensions = ["amcheck"]
            let written = """
                /* The tools
                   have their own schema. */
                BEGIN;
                  create schema tools;
                  create extension if not exists amcheck with schema tools;
                  create table notes ();
                COMMIT;

                """
            try estate.server.directory.write(["dump": written])
            try await estate.load(estate.server.directory["dump"], as: "loaded")
            let place = "SELECT extnamespace::regnamespace FROM pg_extension WHERE extname = 'amcheck';"
            #expect(try await estate.server.sql(place, in: "loaded") == ["tools"])
        }
    }

    @Test func `a materialized view that depends on the current user is left unfilled, and named`() async throws {
        try await SavedPostgres.with { estate in
            let application = """
                CREATE TABLE notes (n int, author name DEFAULT current_user); INSERT INTO notes VALUES (1);
                CREATE FUNCTION me() RETURNS name LANGUAGE plpgsql AS $$ BEGIN RETURN user; END $$;
                CREATE FUNCTION mine(who name) RETURNS boolean LANGUAGE sql AS $$ SELECT who = me() $$;
                CREATE VIEW own AS SELECT n FROM notes WHERE mine(author);
                CREATE MATERIALIZED VIEW direct AS SELECT n FROM notes WHERE author = current_user;
                CREATE MATERIALIZED VIEW indirect AS TABLE own;
                CREATE MATERIALIZED VIEW plain AS SELECT n AS "user", 'current_user' AS word FROM notes;
                """
            try await estate.server.sql(application, in: "forum", as: "forum")
            #expect(try await estate.run(.save(Self.forum)).problem == nil)
            let warnings = try await estate.restore(as: "copy").warnings?.joined() ?? ""
            for name in ["direct", "indirect"] { #expect(warnings.contains("public.\(name) is not filled")) }
            let state = "SELECT matviewname FROM pg_matviews WHERE ispopulated; TABLE notes;"
            #expect(try await estate.server.sql(state, in: "copy", as: "forum") == ["plain", "1|forum"])
        }
    }

    @Test func `databases swap their names although clients keep connecting`() async throws {
        try await SavedPostgres.with { estate in
            try await estate.client.provide("copy", as: PostgresCluster.Database(owner: "forum"))
            let clients = """
                for n in 1 2 3; do until [ -e stop ]; do psql -XAt -U forum -c "SELECT pg_sleep(30), 'private'" || true; done & done; wait
                """
            async let load = Shell.run(estate.server.script(clients))
            var sessions: [PostgresActivity] = []
            while sessions.count(where: { $0.statement != nil }) < 3 {
                sessions = try await estate.client.value(of: PostgresActivity.query)
            }
            #expect(sessions.first?.statement == "SELECT pg_sleep(?), ?")
            try await estate.client.rename([("forum", "aside"), ("copy", "forum")])
            #expect(try await estate.client.contents().databases.map(\.name) == ["aside", "forum"])
            try estate.server.directory.write(["home/stop": ""])
            try await estate.client.rename([("forum", "gone")])
            _ = try await load
            let figures: PostgresFigures = try await estate.client.value(of: PostgresFigures.query)
            #expect(figures.sizes.keys.sorted() == ["aside", "gone"] && !figures.archiveFails)
        }
    }
}
