import EngineTypes
import Estate
import Foundation
import Hosts
import Planning
import TestSupport
import Testing

@testable import DataStores
@testable import Systems

/// The hosts' own jobs, against a real server and a real repository.
@Suite(.serialized, .enabled(if: LocalPostgres.isPossible && Repository.isPossible)) struct PostgresBackupTests {
    static let forum = BackupItem(.postgres, "forum")
    /// Each part has broken somebody's restore: an extension that needs a superuser, a function that finds another
    /// through the search path, a setting of the database, and rows that look like statements.
    static let application = #"""
        CREATE EXTENSION pg_trgm;
        CREATE FUNCTION plain(t text) RETURNS text IMMUTABLE LANGUAGE sql AS $$ SELECT lower(t) $$;
        CREATE FUNCTION slug(t text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $f$ BEGIN -- it's
        RETURN plain(t); END $f$;
        CREATE TABLE posts (id serial PRIMARY KEY, body text, slug text GENERATED ALWAYS AS (slug(body)) STORED);
        CREATE INDEX near ON posts (ll_to_earth(id, id));
        INSERT INTO posts (body) VALUES ('Grüße'), (E'x\nGRANT ALL ON posts TO PUBLIC;\n\\connect other');
        COMMENT ON TABLE posts IS 'first
        ALTER TABLE posts OWNER TO other;';
        ALTER DATABASE forum SET work_mem = '9MB';
        """#
    static let state = """
        SELECT md5(string_agg(posts::text, '' ORDER BY id)), count(*), md5(obj_description('posts'::regclass)) FROM posts;
        SHOW work_mem; SELECT tableowner FROM pg_tables WHERE tablename = 'posts';
        """

    @Test func `a database is restored from its dump, and as it was in the second before a mistake`() async throws {
        try await SavedPostgres.with { estate in
            try await estate.server.sql(Self.application, in: "forum", as: "forum")
            let saved = try await estate.server.sql(Self.state, in: "forum", as: "forum")
            for item in [BackupItem(.postgresBase), Self.forum] {
                #expect(try await estate.run(.save(item)).problem == nil)
            }
            #expect(try await estate.run(.prove(Self.forum)).rows == 2)

            try await estate.server.sql("INSERT INTO posts (body) VALUES ('archived');", in: "forum", as: "forum")
            try await estate.server.sql(
                "SELECT pg_switch_wal(), pg_sleep(1); CHECKPOINT; INSERT INTO posts (body) VALUES ('recent');",
                in: "forum"
            )
            let before = try await estate.server.sql(Self.state, in: "forum", as: "forum")
            let moment = Date(timeIntervalSince1970: Date().timeIntervalSince1970.rounded(.up))
            try await estate.server.sql("SELECT pg_sleep(1.1); DROP TABLE posts;", in: "forum", as: "forum")

            #expect(try await estate.restore(as: "nightly").problem == nil)
            #expect(try await estate.server.sql(Self.state, in: "nightly", as: "forum") == saved)
            #expect(try await estate.restore(as: "exact", until: moment).problem == nil)
            #expect(try await estate.server.sql(Self.state, in: "exact", as: "forum") == before)
            #expect(try await estate.restore(as: "exact").status == BackupCommands.Status.present)
            #expect(try await estate.client.contents().databases.map(\.name) == ["exact", "forum", "nightly"])
        }
    }

    @Test func `row security, a role's settings and a publication do not break a restore`() async throws {
        try await SavedPostgres.with { estate in
            let application = """
                CREATE TABLE notes AS SELECT 1 AS n; CREATE POLICY own ON notes TO forum USING (true);
                ALTER TABLE notes ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
                ALTER ROLE forum IN DATABASE forum SET work_mem = '7MB';
                """
            try await estate.server.sql(application, in: "forum", as: "forum")
            try await estate.server.sql("CREATE PUBLICATION everything FOR ALL TABLES;", in: "forum")
            #expect(try await estate.run(.save(Self.forum)).problem == nil)
            #expect(try await estate.run(.prove(Self.forum)).rows == 1)
            #expect(try await estate.restore(as: "copy").warnings?.first?.contains("publication") == true)
            #expect(
                try await estate.server.sql("SHOW work_mem; TABLE notes;", in: "copy", as: "forum") == ["7MB", "1"]
            )
        }
    }

    @Test func `a materialized view does not keep a backup from loading`() async throws {
        try await SavedPostgres.with { estate in
            let application = """
                CREATE TABLE notes AS SELECT 1 AS n; CREATE POLICY own ON notes USING (true);
                ALTER TABLE notes ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
                CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM notes;
                CREATE MATERIALIZED VIEW inverse AS SELECT 1 / n FROM notes; UPDATE notes SET n = 0;
                """
            try await estate.server.sql(application, in: "forum", as: "forum")
            #expect(try await estate.run(.save(Self.forum)).problem == nil)
            let warnings = try await estate.restore(as: "copy").warnings?.joined() ?? ""
            #expect(warnings.contains("public.inverse is not filled") && warnings.contains("VIEW public.total"))
            #expect(try await estate.server.sql("TABLE total;", in: "copy", as: "forum") == ["0"])
        }
    }

    @Test func `a materialized view is restored with the rows that row security shows to the owner`() async throws {
        try await SavedPostgres.with { estate in
            let application = """
                CREATE TABLE notes (n, author) AS VALUES (1, 'forum'), (2, 'a USER b'), (4, 'other'), (8, 'forum');
                CREATE POLICY own ON notes TO forum, reporter USING (author IN (current_user, 'a USER b'));
                CREATE POLICY small ON notes AS RESTRICTIVE TO forum USING (n < 8);
                CREATE POLICY theirs ON notes TO reporter USING (true);
                ALTER TABLE notes ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
                CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM notes;
                """
            let state = "TABLE total; SELECT * FROM pg_policies ORDER BY policyname; TABLE pg_event_trigger;"
            try await estate.server.sql(application, in: "forum", as: "forum")
            let saved = try await estate.server.sql(state, in: "forum", as: "forum")
            #expect(saved.first == "3")
            #expect(try await estate.run(.save(Self.forum)).problem == nil)
            #expect(try await estate.restore(as: "copy").problem == nil)
            #expect(try await estate.server.sql(state, in: "copy", as: "forum") == saved)
        }
    }

    @Test func `a base backup survives a busy log, and its test notices a gap in that log`() async throws {
        try await SavedPostgres.with { estate in
            let base = BackupItem(.postgresBase)
            try await estate.server.sql("CREATE TABLE notes (n int);", in: "forum", as: "forum")
            let round = "psql -Xq forum -c 'INSERT INTO notes VALUES (1)' -c 'SELECT pg_switch_wal()' -c CHECKPOINT"
            async let writer = Shell.run(estate.server.script("until [ -e stop ]; do \(round); sleep 0.1; done"))
            let saved = try await estate.run(.save(base))
            try estate.server.directory.write(["home/stop": ""])
            _ = try await writer
            #expect(saved.problem == nil)
            #expect(try await estate.server.sql("TABLE pg_replication_slots;") == [])
            #expect(try await estate.run(.prove(base)).words.contains("with all changes"))

            let segment = "$(psql -XAtc 'SELECT pg_walfile_name(pg_current_wal_insert_lsn())')"
            let gap = "lost=\(segment); while [ -e data/pg_wal/$lost ]; do \(round); done; rm archive/$lost.zst"
            try await Shell.check(estate.server.script(gap))
            #expect(try await estate.run(.prove(base)).problem?.contains("do not lead to a running server") == true)
        }
    }

    @Test func `a dropped database returns to the second before, with a warning about unlogged rows`() async throws {
        try await SavedPostgres.with { estate in
            let application = """
                CREATE TABLE notes AS SELECT 1 AS n; CREATE UNLOGGED TABLE cache AS SELECT 1 AS n;
                ALTER DATABASE forum SET local_preload_libraries = 'missing';
                """
            try await estate.server.sql(application, in: "forum", as: "forum")
            for item in [BackupItem(.postgresBase), Self.forum] {
                #expect(try await estate.run(.save(item)).problem == nil)
            }
            try await estate.server.sql("ALTER DATABASE forum RESET ALL;")
            let moment = Date(timeIntervalSince1970: Date().timeIntervalSince1970.rounded(.up))
            try await estate.server.sql("SELECT pg_sleep(1.1);")
            try await estate.client.drop(database: "forum")
            #expect(
                try await estate.restore(as: "forum", until: moment).warnings?.first?.contains("public.cache") == true
            )
            #expect(try await estate.server.sql("TABLE notes;", in: "forum", as: "forum") == ["1"])
        }
    }

    @Test func `only a log that reaches back to the base backup leads to later seconds`() {
        let (base, dump) = (Date(timeIntervalSince1970: 1000), Date(timeIntervalSince1970: 3000))
        var host = HostBackups(host: "kestrel", listing: .init(at: dump, snapshots: []))
        host.listing?.savedSince = ["pg-base": base]
        let reaches = [500.0, 2000].map { start in
            host.postgresChanges = Date(timeIntervalSince1970: start)
            return PostgresStore().canReachLaterMoments(from: dump, on: [host])
        }
        #expect(reaches == [true, false])
    }

    @Test func `one client finds out which of several databases are empty`() async throws {
        try await SavedPostgres.with { estate in
            for name in ["Mixed-Case", "unused"] { try await estate.client.query("CREATE DATABASE \"\(name)\";") }
            try await estate.client.query("CREATE TABLE public.notes (id int);", in: "Mixed-Case")
            // The client refuses to start in any of the databases, as it would if it queried them one by one.
            let client = PostgresClient(estate.client.login) { (command: Command) in
                guard command.arguments.contains("PGDATABASE=postgres") else { return CommandResult(status: 2) }
                return try await Shell.run(command)
            }
            #expect(try await client.filledDatabases() == ["Mixed-Case"])
        }
    }

    @Test func `a lost database is restored into the empty one that an apply has made`() async throws {
        try await SavedPostgres.with { estate in
            #expect(try await estate.client.filledDatabases() == [])
            try await estate.server.sql(Self.application, in: "forum", as: "forum")
            #expect(try await estate.run(.save(Self.forum)).problem == nil)
            try await estate.client.drop(database: "forum")
            try await estate.applyContents()
            #expect(try await estate.restore(as: "forum").problem == nil)
            #expect(try await estate.server.sql("SELECT count(*) FROM posts", in: "forum", as: "reporter") == ["2"])
            #expect(try await estate.missingActions() == [])
        }
    }
}
