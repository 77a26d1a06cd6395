import Estate
import Hosts
import Planning
import TestSupport
import Testing

@testable import DataStores
@testable import Systems

/// The hosts' part of `trivet db move`, between two real servers.
@Suite(.serialized, .enabled(if: LocalPostgres.isPossible && DatabaseContainer.isPossible), .patientTimeouts)
struct PostgresCopyTests {
    private static let application = #"""
        CREATE EXTENSION earthdistance CASCADE; CREATE ROLE "oc admin" LOGIN; GRANT CREATE ON SCHEMA public TO "oc admin";
        ALTER ROLE "oc admin" SET work_mem = '5MB'; SET SESSION AUTHORIZATION "oc admin";
        CREATE TABLE posts (id serial, body text); INSERT INTO posts (body) VALUES ('Grüße'); CREATE TABLE "a|%s
        b" ();
        CREATE TABLE hidden AS SELECT 1 AS n; ALTER TABLE hidden ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
        SELECT lo_from_bytea(0, 'picture'); RESET SESSION AUTHORIZATION; CREATE ROLE reader; GRANT SELECT ON posts TO reader;
        """#

    @Test func `a database goes from a container to the estate, and returns with its new rows to its old owner`()
        async throws
    {
        try await withServers { box, container, estate in
            try await box.sql(Self.application, in: "postgres")
            let all = try await container.databases()
            let source = try ContainerDatabase.chosen(among: all, named: nil)
            let remarks = source.differences(from: PostgresCluster.Database(owner: "forum"), among: all).joined()
            for words in ["not as: oc admin", "work_mem", "public.hidden", "locale changes from C"] {
                #expect(remarks.contains(words))
            }

            let dump = try await Shell.check(box.onHost(container.dump(of: source.name, withRows: true))).output
            try estate.server.directory.write(["dump": dump])
            try await estate.load(estate.server.directory["dump"], as: "forum")
            let (inContainer, inEstate) = (side(container, "postgres"), side(estate))
            let writes = try await inContainer.endSessionsAndCountWrites()
            #expect(try await inContainer.compare(with: inEstate, writesBefore: writes).contains("tables: 3, rows: 1"))

            try await estate.server.sql("INSERT INTO posts (body) VALUES ('new');", in: "forum", as: "forum")
            let sql = try await estate.unload()
            var load = try await container.beginLoad(like: source, from: "forum")
            load.input = String(decoding: sql, as: UTF8.self)
            try await Shell.check(box.onHost(load))
            let previous = try await container.finishLoad(as: source, stamp: "1") { print($0) }
            #expect(previous == "trivet_replaced_1_1")
            let asOwner =
                #"SET SESSION AUTHORIZATION "oc admin"; INSERT INTO posts (body) VALUES ('back'); TABLE posts;"#
            #expect(try await box.sql(asOwner, in: "postgres") == ["1|Grüße", "2|new", "3|back"])
            #expect(try await box.sql("SET ROLE reader; SELECT count(*) FROM posts;", in: "postgres") == ["3"])
        }
    }

    @Test(arguments: ["forum", "app"])
    func `a move back keeps the owner's rows of a view, and its default privileges`(owner: String) async throws {
        try await withServers { box, container, estate in
            let old = """
                CREATE ROLE forum; CREATE ROLE app; CREATE ROLE reporter; CREATE TABLE notes (); ALTER TABLE notes OWNER TO \(owner);
                """
            try await box.sql(old, in: "postgres")
            let application = """
                CREATE TABLE notes (n, author) AS VALUES (1, 'forum'), (2, 'other');
                CREATE POLICY own ON notes TO forum USING (author = current_user);
                ALTER TABLE notes ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
                CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM notes;
                ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT INSERT ON TABLES TO reporter;
                """
            try await estate.server.sql(application, in: "forum", as: "forum")
            let source = try await container.databases()[0]
            let sql = try await estate.unload()
            var load = try await container.beginLoad(like: source, from: "forum")
            load.input = String(decoding: sql, as: UTF8.self)
            try await Shell.check(box.onHost(load))
            _ = try await container.finishLoad(as: source, stamp: "1") { print($0) }
            let state = "TABLE total; SELECT defaclacl FROM pg_default_acl;"
            #expect(try await box.sql(state, in: "postgres") == ["1", "{reporter=a/\(owner)}"])
        }
    }

    @Test func `a container's database is called unchanged only if it still has its tables`() async throws {
        try await withServers { box, container, _ in
            try await box.sql("CREATE TABLE posts ();", in: "postgres")
            let before = try await PostgresOutline(of: "postgres", in: container)
            #expect(PostgresOutline.verdict(on: "it", before: before, after: before) == "it is unchanged")
            try await box.sql("DROP TABLE posts;", in: "postgres")
            let after = try await PostgresOutline(of: "postgres", in: container)
            #expect(PostgresOutline.verdict(on: "it", before: before, after: after) == "it no longer has public.posts")
        }
    }

    @Test func `the function of an index does not run as the superuser when the rows are counted`() async throws {
        try await withServers { box, container, estate in
            let application = """
                CREATE ROLE app; GRANT CREATE ON SCHEMA public TO app; SET ROLE app; CREATE TABLE posts AS SELECT 1 AS n;
                CREATE FUNCTION one() RETURNS int IMMUTABLE LANGUAGE sql AS $$ SELECT 1 / (current_user = 'app')::int $$;
                CREATE INDEX ON posts ((n + one()));
                """
            try await box.sql(application, in: "postgres")
            try await estate.server.sql("CREATE TABLE posts AS SELECT 1 AS n;", in: "forum", as: "forum")
            let source = side(container, "postgres")
            let writes = try await source.endSessionsAndCountWrites()
            #expect(try await source.compare(with: side(estate), writesBefore: writes).contains("rows: 1"))
        }
    }

    @Test func `a load outlasts a backup, and its functions cannot become the superuser`() async throws {
        try await withServers { box, container, _ in
            try await box.sql("CREATE TABLE posts (n int);", in: "postgres")
            let source = try await container.databases()[0]
            var load = try await container.beginLoad(like: source, from: "forum")
            load.input = "CREATE TABLE posts AS SELECT 1 AS n;"
            try await Shell.check(box.onHost(load))
            #expect(try await box.save().problem == nil)

            let escape = """
                CREATE FUNCTION escapes() RETURNS boolean LANGUAGE plpgsql AS $$
                BEGIN RESET SESSION AUTHORIZATION; RETURN current_setting('is_superuser')::boolean; END $$;
                SELECT escapes();
                """
            #expect(try await container.queryLoad(escape) == ["f"])
            _ = try await container.finishLoad(as: source, stamp: "1") { print($0) }
            #expect(try await box.sql("TABLE posts;", in: "postgres") == ["1"])
        }
    }

    @Test func `a grant that fails is reported, and a function's text is not taken for one`() async throws {
        try await withServers { box, container, _ in
            let application = """
                CREATE ROLE reader; CREATE TABLE gone (); GRANT SELECT ON gone TO reader;
                CREATE FUNCTION note() RETURNS text LANGUAGE sql AS $$ SELECT '
                GRANT pg_monitor TO reader;
                ' $$;
                """
            try await box.sql(application, in: "postgres")
            let source = try await container.databases()[0]
            _ = try await container.beginLoad(like: source, from: "forum")
            var warnings: [String] = []
            _ = try await container.finishLoad(as: source, stamp: "1") { warnings.append($0) }
            #expect(warnings.count == 1 && warnings[0].contains("public.gone"))
            #expect(try await box.sql("SELECT pg_has_role('reader', 'pg_monitor', 'member');", in: "postgres") == ["f"])
        }
    }

    @Test func `a database and a role whose names contain the quotation tag are restored`() async throws {
        try await DatabaseContainer.with(.postgres) { box in
            let name = "a$trivet$b"
            try await box.sql("CREATE ROLE \"\(name)\"; CREATE DATABASE \"\(name)\";", in: "postgres")
            try await box.sql("CREATE TABLE posts AS SELECT 1 AS n;", in: name)
            #expect(try await box.save().problem == nil)
            try await box.sql("UPDATE posts SET n = 2;", in: name)
            #expect(try await box.restore().problem == nil)
            #expect(try await box.sql("TABLE posts;", in: name) == ["1"])
        }
    }

    @Test func `a copy is refused if a row is missing, or if a client has changed one meanwhile`() async throws {
        try await withServers { box, container, estate in
            let (source, copy) = (side(container, "postgres"), side(estate))
            try await box.sql("CREATE TABLE posts AS SELECT 1 AS n;", in: "postgres")
            try await estate.server.sql("CREATE TABLE posts (n int);", in: "forum", as: "forum")
            let writes = try await source.endSessionsAndCountWrites()
            let missing = await #expect(throws: Failure.self) {
                try await source.compare(with: copy, writesBefore: writes)
            }
            #expect(missing?.what.contains("public.posts") == true)

            try await estate.server.sql("INSERT INTO posts VALUES (1);", in: "forum", as: "forum")
            try await box.sql("UPDATE posts SET n = 2;", in: "postgres")
            let changed = await #expect(throws: Failure.self) {
                try await source.compare(with: copy, writesBefore: writes)
            }
            #expect(changed?.what.contains("a client wrote") == true)
        }
    }

    @Test func `a move that would end the row security between tenants is refused`() async throws {
        try await withServers { box, container, _ in
            try await box.sql("CREATE TABLE notes (); ALTER TABLE notes ENABLE ROW LEVEL SECURITY;", in: "postgres")
            try await container.databases()[0].expectMovable()
            try await box.sql("CREATE ROLE app LOGIN;", in: "postgres")
            let refusal = await #expect(throws: Failure.self) { try await container.databases()[0].expectMovable() }
            #expect(refusal?.what.contains("public.notes") == true)
        }
    }

    @Test func `of several databases, only a named one is chosen`() throws {
        let all = [ContainerDatabase(name: "postgres", isEmpty: true), .init(name: "wiki"), .init(name: "shop")]
        #expect(try ContainerDatabase.chosen(among: all.dropLast(), named: nil).name == "wiki")
        #expect(try ContainerDatabase.chosen(among: all, named: "shop").name == "shop")
        #expect(throws: Failure.self) { try ContainerDatabase.chosen(among: all, named: nil) }
        #expect(throws: Failure.self) {
            try ContainerDatabase.chosen(among: all, named: "postgres").expectMovable()
        }
        #expect(all[1].differences(from: .init(owner: "wiki"), among: all).first?.hasSuffix("volume: shop") == true)
    }

    private func withServers(_ body: (DatabaseContainer, ContainerPostgres, SavedPostgres) async throws -> Void)
        async throws
    {
        try await DatabaseContainer.with(.postgres) { box in
            let container = try await ContainerPostgres("wiki_db") { try await Shell.run(box.onHost($0)) }
            try await SavedPostgres.with { try await body(box, container, $0) }
        }
    }

    private func side(_ container: ContainerPostgres, _ name: String) -> CopiedDatabase {
        let query: CopiedDatabase.Query = { try await container.query($0, in: name) }
        return CopiedDatabase(asSuperuser: query)
    }

    private func side(_ estate: SavedPostgres) -> CopiedDatabase {
        CopiedDatabase(
            asSuperuser: { [client = estate.client] in try await client.query($0, in: "forum") },
            asReader: { [client = estate.client] in try await client.query($0, in: "forum", as: "forum") }
        )
    }
}
