import DataStores
import EngineTypes
import Estate
import Hosts
import Planning
import TestSupport
import Testing

@testable import Systems

@Suite(
    .serialized,
    .enabled(if: DatabaseContainer.isPossible, "needs root, and the servers that scripts/test fetches"),
    .patientTimeouts
)
struct PostgresDumpTests {
    private static let databases = "SELECT datname FROM pg_database WHERE NOT datistemplate ORDER BY 1"

    @Test func `a dump whose functions rely on the search path is tested, restored and undone, on any port`()
        async throws
    {
        try await DatabaseContainer.with(.postgres, options: ["-p", "5433"]) { server in
            try await server.sql(#"CREATE DATABASE app; CREATE DATABASE "a=b ""c'";"#, in: "postgres")
            try await server.sql(
                #"""
                CREATE EXTENSION cube; CREATE EXTENSION earthdistance;
                CREATE TABLE place (lat float8, lon float8, spot earth GENERATED ALWAYS AS (ll_to_earth(lat, lon)) STORED);
                INSERT INTO place VALUES (52.5, 13.4);
                CREATE TABLE upload (name text); INSERT INTO upload VALUES ('a.jpg');
                CREATE SCHEMA own; SET search_path = own;
                CREATE FUNCTION inner_one(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1';
                CREATE FUNCTION outer_one(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT inner_one($1)';
                CREATE TABLE checked (n int CHECK (outer_one(n) > 0), t text);
                INSERT INTO checked VALUES (1, E'\n\\connect template1\nDROP DATABASE app;'), (2, repeat('x', 1200000));
                ALTER DATABASE app SET work_mem = '5MB';
                """#
            )
            #expect(try await server.save().problem == nil)
            #expect(try await server.prove().words == "4 rows restored (tables: 3)")
            try await server.sql("UPDATE upload SET name = 'b.jpg'; CREATE TABLE later (n int); CREATE DATABASE other")

            let request = try await server.request()
            #expect(try await server.restore(request).problem == nil)
            let state = "SELECT name, to_regclass('later'), current_setting('work_mem') FROM upload"
            #expect(try await server.sql(state) == ["a.jpg||5MB"])
            #expect(try await server.sql(Self.databases) == [#"a=b "c'"#, "app", "other", "postgres"])

            #expect(try await server.restore(server.request(request.previousDump, into: "before-2")).problem == nil)
            #expect(try await server.sql(state) == ["b.jpg|later|5MB"])
        }
    }

    @Test func `a dump that does not load fails its test and changes nothing, and data without a good backup is kept`()
        async throws
    {
        try await DatabaseContainer.with(.postgres) { server in
            try await server.sql("CREATE DATABASE app", in: "postgres")
            try await server.sql(
                """
                CREATE FUNCTION key(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT $1';
                CREATE TABLE word (t text); CREATE UNIQUE INDEX ON word (key(t)); INSERT INTO word VALUES ('a'), ('A');
                """
            )
            #expect(try await server.save().problem == nil)
            let good = try await server.request()
            // The index now has duplicates, as after a change of the collation.
            try await server.sql(
                """
                CREATE OR REPLACE FUNCTION key(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT lower($1)';
                CREATE ROLE former LOGIN;
                """
            )
            #expect(try await server.save().problem == nil)
            #expect(try await server.prove().problem?.contains("could not create unique index") == true)
            try await server.sql("INSERT INTO word VALUES ('new'); DROP ROLE former")

            let failed = try await server.restore()
            #expect(failed.status == BackupCommands.Status.unchanged)
            #expect(failed.stage?.name == "loading")
            #expect(try await server.sql("SELECT count(*), to_regrole('former') FROM word") == ["3|"])
            #expect(try await server.sql(Self.databases) == ["app", "postgres"])

            let restored = try await server.restore(good)
            #expect(restored.problem == nil)
            #expect(restored.warnings?.first?.hasPrefix("the replaced data stays on the server") == true)
            #expect(try await server.sql(Self.databases).count == 4)
            #expect(try await server.sql("SELECT count(*) FROM word") == ["2"])
        }
    }

    @Test func `a restore neither fills the server's disk, nor replaces a database that cannot be backed up`()
        async throws
    {
        try await DatabaseContainer.with(.postgres) { server in
            try await server.sql("CREATE DATABASE app", in: "postgres")
            try await server.sql("CREATE TABLE page (n int); INSERT INTO page VALUES (1)")
            #expect(try await server.save().problem == nil)
            try await server.sql("ALTER DATABASE app ALLOW_CONNECTIONS false", in: "postgres")
            #expect(try await server.restore().words.contains("the database app refuses connections"))
            try await server.sql("ALTER DATABASE app ALLOW_CONNECTIONS true", in: "postgres")

            // When it is loaded, the first table takes most of the server's 300 MB, and the second one waits.
            try await server.sql(
                """
                CREATE FUNCTION grow(int) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT 1::text';
                CREATE UNLOGGED TABLE big (n int, t text GENERATED ALWAYS AS (grow(n)) STORED);
                ALTER TABLE big ALTER t SET STORAGE EXTERNAL; INSERT INTO big SELECT 0 FROM generate_series(1, 42);
                CREATE TABLE slow (n int, t text GENERATED ALWAYS AS (grow(n)) STORED); INSERT INTO slow VALUES (500);
                CREATE OR REPLACE FUNCTION grow(int) RETURNS text IMMUTABLE LANGUAGE sql
                    AS 'SELECT repeat(''x'', 5000000) FROM pg_sleep($1)';
                """
            )
            #expect(try await server.save().problem == nil)
            #expect(try await server.restore().words.contains("the load was stopped, because it had nearly used up"))
            #expect(try await server.sql("INSERT INTO page VALUES (2); \(Self.databases)") == ["app", "postgres"])
        }
    }

    @Test func `an extension that accepts only one database is restored under that name`() async throws {
        let options = ["-c", "shared_preload_libraries=pg_cron", "-c", "cron.database_name=app"]
        try await DatabaseContainer.with(.postgres, options: options) { server in
            try await server.sql("CREATE DATABASE app", in: "postgres")
            try await server.sql("CREATE EXTENSION pg_cron; CREATE TABLE page (n int); INSERT INTO page VALUES (1)")
            #expect(try await server.save().problem == nil)
            try await server.sql("UPDATE page SET n = 2")
            let record = try await server.restore()
            #expect(record.problem == nil)
            #expect(record.warnings?.first?.contains("can only create extension in database app") == true)
            #expect(try await server.sql("SELECT n FROM page") == ["1"])
            #expect(try await server.sql(Self.databases) == ["app", "postgres"])
        }
    }

    @Test func `an empty or much smaller dump is not saved, unless the operator accepts the smaller one`() async throws
    {
        try await DatabaseContainer.with(.postgres) { server in
            try await server.sql("CREATE DATABASE app", in: "postgres")
            #expect(try await server.save().problem?.contains("has no tables") == true)
            try await server.sql("CREATE TABLE page AS SELECT md5(n::text) FROM generate_series(1, 1000) AS n")
            #expect(try await server.save().problem == nil)
            try await server.sql("TRUNCATE page")
            #expect(try await server.save().problem?.contains("--accept-smaller") == true)
            #expect(try await server.repository.snapshots().count == 1)

            #expect(try await server.signal(DumpSignal.acceptSmaller(DatabaseContainer.item)))
            #expect(try await server.save().problem == nil)
            #expect(try await server.prove(rows: 1000).status == BackupCommands.Status.differs)
            try server.root.write(["image-is-broken": ""])
            #expect(try await server.prove().status == BackupCommands.Status.untested)
        }
    }

    @Test func `a restore keeps what is written until the services have stopped, and swaps only then`() async throws {
        try await DatabaseContainer.with(.postgres) { server in
            try await server.sql("CREATE DATABASE app", in: "postgres")
            try await server.sql("CREATE TABLE page (t text); INSERT INTO page VALUES ('saved')")
            #expect(try await server.save().problem == nil)
            var waiting = try await server.request()
            waiting.awaitsStop = true
            let request = waiting
            async let record = server.restore(request)
            let awaitLoad = #"until grep -q '"name":"loaded"' "$0"; do sleep 0.1; done"#
            try await Shell.check(Command("sh", ["-c", awaitLoad, server.root["log"]], timeout: 300))
            try await server.sql("UPDATE page SET t = 'last write'")
            #expect(try await server.signal(DumpSignal.proceed(request)))
            #expect(try await record.stage?.isSwapped == true)
            #expect(try await server.sql("SELECT t FROM page") == ["saved"])
            let previous = try await server.request(request.previousDump).snapshot
            let print = Command(BackupsSystem.program, ["dump", previous.id, "/\(previous.folder)"])
            #expect(try await server.repository.run(print).lines.contains("last write"))
        }
    }
}
