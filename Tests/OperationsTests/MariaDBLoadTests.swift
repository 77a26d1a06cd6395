import Escaping
import Estate
import Glibc
import Hosts
import Planning
import Synchronization
import Systems
import TestSupport
import Testing
import Workspace

@testable import DataStores
@testable import Operations

@Suite(.serialized, .enabled(if: geteuid() == 0, "needs root"), .patientTimeouts) struct `Loading SQL into a database` {
    @Test func `a dump replaces its own tables, other SQL runs once, and no file stays behind`() async throws {
        try await LoadedForum.with { forum in
            let failure = try await forum.load("gzip < dump", form: .gzip)
            #expect(failure == nil)
            #expect(try await forum.load("echo 'UPDATE visit SET id = id + 1'") == nil)
            #expect(try await forum.rows() == ["1", "10"])
            #expect(try await forum.shell("ls load") == ["forum.stage.lock"])
        }
    }

    @Test func `a load waits for another command's lock instead of discarding its input`() async throws {
        try await LoadedForum.with { forum async throws in
            var busy = forum
            busy.lock = "trivet apply"
            #expect(try await busy.load("cat dump") == nil)
            #expect(try await forum.rows() == ["1", "9"])
        }
    }

    @Test func `input that is cut off, empty or rejected changes nothing`() async throws {
        try await LoadedForum.with { forum in
            let cut = "sed '/^-- Dumping data/,$d' dump"
            let errors =
                [
                    try await forum.load(cut): "is an incomplete dump",
                    try await forum.load("\(cut) | gzip", form: .gzip): "is an incomplete dump",
                    try await forum.load("iconv -t UTF-16 dump"): "is not UTF-8 text",
                    try await forum.load("gzip < dump | head -c -20", form: .gzip): "is damaged",
                    try await forum.load("sed 's/ENGINE=InnoDB/COLLATE=missing/' dump"): "rejected the SQL in a trial",
                    try await forum.load("echo 'DROP TABLE post; INSERT INTO visit VALUES (9);'"):
                        "rejected the SQL in a trial",
                ] as KeyValuePairs<Failure?, String>
            for (failure, text) in errors {
                #expect(failure?.what.contains(text) == true, "\(failure?.description ?? text)")
                #expect(failure?.what.hasSuffix("forum was not changed") == true)
            }
            let listener = FakeOperator(hear: { #expect($0.contains("nothing was loaded")) })
            #expect(try await forum.load("true", operator: listener) == nil)
            let impatient = FakeOperator(pressedControlC: { true })
            #expect(try await forum.load("cat dump", operator: impatient)?.kind == .interrupted)
            #expect(try await forum.rows() == ["1", "2", "9"])
            #expect(try await forum.shell("ls load") == ["forum.stage.lock"])
        }
    }

    @Test func `another server's dump is loaded, unless it fails after its first table`() async throws {
        let port = Int.random(in: 10_000..<11_000)
        try await LoadedForum.with(options: ["--skip-networking=0", "--bind-address=127.0.0.1", "--port=\(port)"]) {
            forum in
            let old = """
                CREATE DATABASE old; GRANT ALL ON old.* TO mover IDENTIFIED BY 'word'; USE old;
                CREATE TABLE post SELECT 5 AS id; CREATE TABLE gone (id INT); CREATE VIEW v AS SELECT id FROM gone; DROP TABLE gone
                """
            try await forum.run(old)
            let address = try DatabaseSource("mysql://mover@127.0.0.1:\(port)/old?tls=off")
            let source = DatabaseLoading.Source.server(address, password: Secret("word"))
            #expect(try await forum.load(source)?.what.contains("could not be read") == true)
            #expect(try await forum.rows() == ["1", "2", "9"])
            try await forum.run("DROP VIEW old.v")
            #expect(try await forum.load(source) == nil)
            #expect(try await forum.rows() == ["5", "9"])
            try await forum.run(
                "CREATE TABLE old.price WITH SYSTEM VERSIONING SELECT 1 AS n; UPDATE old.price SET n = 2"
            )
            #expect(try await forum.load(source) == nil)
            #expect(try await forum.run("SELECT n FROM price FOR SYSTEM_TIME ALL ORDER BY n") == ["1", "2"])
        }
    }

    @Test func `SQL that fails only in the real database gets its dropped tables back, and other tables keep new rows`()
        async throws
    {
        try await LoadedForum.with(options: ["--server-id=7"]) { forum in
            let failing = "INSERT INTO visit VALUES (10); INSERT INTO visit VALUES (16 - @@server_id);"
            let failure = try await forum.load("cat dump; echo '\(failing)'")
            #expect(failure?.what.contains("the tables that it dropped are back") == true)
            #expect(failure?.words?.contains("Duplicate entry") == true)
            #expect(try await forum.rows() == ["1", "2", "9", "10"])
            #expect(try await forum.shell("zcat load/forum-before-*.sql.gz | grep -c 'CREATE TABLE'") == ["2"])
        }
    }

    @Test func `a load as root may name a definer, but not another database, even if its own is empty`() async throws {
        try await LoadedForum.with { forum in
            try await forum.run("DROP TABLE post, visit; CREATE DATABASE other; CREATE TABLE other.post SELECT 4 AS id")
            for sql in [
                "/*!50000 drop Database if exists other */;", "CREATE DATABASE IF NOT EXISTS other; USE other;",
            ] {
                let failure = try await forum.load("echo '\(sql)'; cat dump", asRoot: true)
                #expect(failure?.words?.contains("Access denied") == true)
            }
            let view = "echo 'CREATE DEFINER = root@localhost VIEW v AS SELECT id FROM post;'"
            #expect(try await forum.load("cat dump; \(view)", asRoot: true) == nil)
            #expect(try await forum.run("SELECT id FROM v; SELECT id FROM other.post") == ["1", "4"])
        }
    }

    @Test func `SQL that removes its own database or changes its user's password is refused`() async throws {
        try await LoadedForum.with { forum in
            let dropped = try await forum.load("echo '  drop database if exists forum;'")
            #expect(dropped?.words?.contains("drops the database forum") == true)
            let locked = try await forum.load(#"echo "SET PASSWORD = PASSWORD('new');""#)
            #expect(locked?.words?.contains("changes the password of forum") == true)
            #expect(try await forum.rows() == ["1", "2", "9"])
        }
    }

    @Test func `the previous data stays on the host if a successful load has removed a table`() async throws {
        try await LoadedForum.with { forum in
            let failure = try await forum.load(
                "echo 'DROP DATABASE forum; CREATE DATABASE forum; USE forum;'; cat dump"
            )
            #expect(failure == nil)
            #expect(try await forum.shell("zcat load/forum-before-*.sql.gz | grep -c 'CREATE TABLE'") == ["2"])
        }
    }

    @Test func `a load as root cannot reach a database that its trial did not have`() async throws {
        try await LoadedForum.with { forum in
            try await forum.run("CREATE DATABASE other; CREATE TABLE other.kept SELECT 4 AS id")
            let sql = """
                SELECT IFNULL(MAX(CONCAT('DROP TABLE ', table_schema, '.kept')), 'DO 0') INTO @statement
                FROM information_schema.tables WHERE table_name = 'kept'; EXECUTE IMMEDIATE @statement;
                """
            let failure = try await forum.load("echo \"\(sql)\"", asRoot: true)
            #expect(failure?.words?.contains("DROP command denied") == true)
            #expect(try await forum.run("SELECT id FROM other.kept; \(LoadedForum.loaders)") == ["4"])
        }
    }

    @Test func `objects without a definer belong to the database's user after a load as root`() async throws {
        try await LoadedForum.with { forum in
            try await forum.run("CREATE DATABASE other; CREATE TABLE other.log (id INT)")
            let sql = """
                CREATE FUNCTION f() RETURNS TEXT CHARSET utf8mb4 DETERMINISTIC RETURN 'grü''ße';
                CREATE VIEW v AS SELECT MAX(id), f() FROM post;
                CREATE TRIGGER IF NOT EXISTS plus BEFORE INSERT ON post FOR EACH ROW SET NEW.id = NEW.id + 1;
                CREATE DEFINER = root@localhost TRIGGER twice BEFORE INSERT ON post FOR EACH ROW SET NEW.id = NEW.id * 2;
                CREATE TRIGGER outside AFTER DELETE ON post FOR EACH ROW INSERT INTO other.log VALUES (1);
                CREATE EVENT daily ON SCHEDULE EVERY 1 DAY DO DELETE FROM other.log;
                """
            #expect(try await forum.load("echo \"\(sql)\"", asRoot: true) == nil)
            let found = try await forum.run(
                "INSERT INTO post VALUES (3); SELECT * FROM v; SELECT definer FROM mysql.event; \(LoadedForum.loaders)"
            )
            #expect(found == ["8\tgrü'ße", "forum@%"])
            #expect(try await forum.server.run("DELETE FROM forum.post").errors.contains("INSERT command denied"))
        }
    }

    @Test func `objects whose definer does not exist belong to the database's user after a load as root`() async throws
    {
        try await LoadedForum.with { forum in
            // A dump creates a stand-in for each view, and then the real views in the order of their names.
            let sql = """
                CREATE VIEW w AS SELECT 1 AS id;
                CREATE DEFINER = gone@localhost VIEW v AS SELECT id FROM w;
                CREATE OR REPLACE DEFINER = gone@localhost VIEW w AS SELECT MAX(id) AS id FROM post;
                CREATE DEFINER = gone@localhost TRIGGER plus BEFORE INSERT ON post FOR EACH ROW SET NEW.id = NEW.id + 1;
                """
            let failure = try await forum.load("echo '\(sql)'", asRoot: true)
            #expect(failure == nil)
            #expect(
                try await forum.run("INSERT INTO post VALUES (3); SELECT * FROM v; \(LoadedForum.loaders)") == ["4"]
            )
        }
    }

    @Test func `the temporary account stays locked for as long as a broken view belongs to it`() async throws {
        try await LoadedForum.with { forum in
            let sql = "CREATE TABLE gone (id INT); CREATE VIEW v AS SELECT id FROM gone; DROP TABLE gone;"
            let failure = try await forum.load("echo '\(sql)'", asRoot: true)
            #expect(failure == nil)
            let state = """
                SELECT JSON_VALUE(priv, '$.access'), JSON_EXTRACT(priv, '$.account_locked') FROM mysql.global_priv
                WHERE user LIKE 'trivet%'
                """
            #expect(try await forum.run(state) == ["0\ttrue"])
            #expect(try await forum.load("echo 'CREATE TABLE gone SELECT 5 AS id;'", asRoot: true) == nil)
            #expect(try await forum.run("SELECT id FROM v; \(LoadedForum.loaders)") == ["5"])
        }
    }

    @Test func `a successful load names the other objects that it has removed, and keeps the previous data`()
        async throws
    {
        try await LoadedForum.with { forum in
            let objects = """
                DROP TABLE visit; CREATE PROCEDURE p() DO 0; CREATE VIEW v AS SELECT 1;
                CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DO 0
                """
            try await forum.run(objects)
            let heard = Mutex<[String]>([])
            let listener = FakeOperator(hear: { line in heard.withLock { $0 += line.splitBytes(at: "\n") } })
            let script = "echo 'DROP DATABASE forum; CREATE DATABASE forum; USE forum;'; cat dump"
            #expect(try await forum.load(script, operator: listener) == nil)
            let lines = heard.withLock { $0 }
            for object in ["procedure p", "view v", "event e"] {
                #expect(lines.contains("warning: the SQL removed the \(object)"))
            }
            #expect(try await forum.shell("zcat load/forum-before-*.sql.gz | grep -c '^CREATE.* PROCEDURE'") == ["1"])
        }
    }

    @Test(arguments: [false, true])
    func `a load without a trial leaves the password and the database in place`(isDirect: Bool) async throws {
        try await LoadedForum.with { forum in
            let account = try await forum.run("DROP TABLE post, visit; SHOW CREATE USER forum")
            for (rest, succeeds) in [("", true), ("SELEC 1;", false), ("drop database forum;", false)] {
                let script = "echo \"SET PASSWORD = PASSWORD('new'); \(rest)\""
                let failure = try await forum.load(script, isDirect: isDirect)
                #expect((failure == nil) == succeeds)
                #expect(try await forum.run("SHOW CREATE USER forum") == account)
            }
        }
    }

    @Test func `SQL that names no character set is read as UTF-8`() async throws {
        try await LoadedForum.with { forum in
            try await forum.run("CREATE TABLE word (text VARCHAR(5) PRIMARY KEY) CHARACTER SET utf8mb4")
            #expect(try await forum.load(#"echo "INSERT INTO word VALUES ('grüße')""#) == nil)
            #expect(try await forum.run("SELECT HEX(text) FROM word") == ["6772C3BCC39F65"])
        }
    }

    @Test(arguments: [
        "  drop table post;", "CREATE OR REPLACE TABLE post (id INT);",
        "DROP DATABASE forum; CREATE DATABASE forum; USE forum; CREATE TABLE post (id INT);",
        "EXECUTE IMMEDIATE IF(@@server_id = 7, 'DROP DATABASE forum', 'DO 0');",
        "EXECUTE IMMEDIATE CONCAT('DR', 'OP TABLE po', 'st'); CREATE TABLE post (id INT);",
    ])
    func `a table comes back however it was dropped, with the rows that were written during the trial`(dropping: String)
        async throws
    {
        try await LoadedForum.with(options: ["--server-id=7"]) { forum in
            let objects = """
                CREATE DEFINER = forum FUNCTION f() RETURNS INT DETERMINISTIC RETURN 7;
                CREATE DEFINER = forum VIEW v AS SELECT id, f() FROM post;
                CREATE DEFINER = forum TRIGGER twice BEFORE INSERT ON post FOR EACH ROW SET NEW.id = 2 * NEW.id
                """
            try await forum.run(objects)
            let job = forum.job()
            let sql = "\(dropping) \(LoadedForum.failingOutsideTrial)"
            #expect(try await job.fault(of: .prepare(.input(.plain)), sql: sql) == nil)
            try await forum.run("INSERT INTO post VALUES (2)")
            #expect(try await job.fault(of: .commit) == .undone)
            let rows = try await forum.run("INSERT INTO post VALUES (3); SELECT id FROM v; SELECT id FROM visit")
            #expect(rows == ["1", "2", "4", "6", "9"])
        }
    }

    @Test func `a failed load names what it could not put back, and restores nothing as root`() async throws {
        try await LoadedForum.with(options: ["--server-id=7"]) { forum in
            try await forum.run("CREATE TRIGGER audit BEFORE INSERT ON post FOR EACH ROW SET NEW.id = 1")
            let failure = try await forum.load(
                "echo 'DROP TABLE post; /* ; DROP TABLE visit */ ALTER TABLE visit ADD note INT; \(LoadedForum.failingOutsideTrial)'"
            )
            #expect(failure?.what.contains("not all that it dropped or altered could be put back") == true)
            #expect(failure?.words?.contains("the trigger audit is missing") == true)
            #expect(failure?.words?.contains("the table visit was altered") == true)
            #expect(try await forum.rows() == ["1", "2", "9"])
        }
    }

    @Test func `a dump that fails halfway leaves no file`() async throws {
        try await LoadedForum.with { forum async throws in
            let stage = LoadStage(of: forum.job())
            let file = forum.job().previousData
            let failure = await #expect(throws: JobFailure.self) {
                try await stage.locked(isNew: true) {
                    try await stage.store(in: file) { try await $0.pass(outputOf: Command("seq", ["x"])) }
                }
            }
            #expect(failure?.words.contains("seq: invalid") == true)
            #expect(try await forum.shell("ls load") == ["forum.stage.lock"])
        }
    }

    @Test func `a temporary server ends with the process that has started it`() async throws {
        try await LoadedForum.with { forum in
            let temporary = try TemporaryMariaDB(in: forum.server.directory["own"], ownedLike: forum.server.socket)
            try await temporary.install()
            let ping = "mariadb --no-defaults --socket=own/socket -e 'DO 0' 2> /dev/null"
            try await forum.shell(
                "\(temporary.dependentCommand()) > /dev/null 2>&1 & until \(ping); do sleep 0.1; done"
            )
            #expect(try await forum.shell("sleep 1; \(ping) || echo ended") == ["ended"])
        }
    }

    @Test func `input that ends together with Ctrl-C does not count as complete`() async throws {
        let descriptor = unsafe open("/dev/null", O_RDONLY | O_CLOEXEC)
        defer { close(descriptor) }
        let report = LoadReport(total: nil, line: FakeOperator().makeProgressLine())
        var answers = [false]
        let input = LoadInput(descriptor: descriptor)
        let outcome = await Result.of { try await input.next(report, stopping: { answers.popLast() ?? true }) }
        #expect(throws: CancellationError.self) { try outcome.get() }
    }

    /// SIGTERM cancels the job. The signal itself would also reach the jobs of other tests.
    @Test func `a load that is stopped while it receives SQL leaves no file`() async throws {
        let directory = try ScratchDirectory()
        var load = MariaDBLoad(database: "forum", owner: "forum", login: [], asRoot: false)
        load.directory = directory["load"]
        load.action = .prepare(.input(.plain))
        let (reading, began) = AsyncStream<Void>.makeStream()
        let read: @Sendable () async throws -> [UInt8]? = {
            began.finish()
            try await Task.sleep(for: .seconds(60))
            return nil
        }
        let job = Task<MariaDBLoad.Reply, any Error> { [load] in
            defer { began.finish() }
            return try await load.run(in: HostJobContext<MariaDBLoad.Event>(read: read))
        }
        for await _ in reading {}
        #expect(HostFile.exists(directory["load/forum.stage"]))
        job.cancel()
        let fault = await #expect(throws: MariaDBLoad.Fault.self) { try await job.value }
        #expect(fault?.reason == .unprepared)
        #expect(!HostFile.exists(directory["load/forum.stage"]))
    }

    @Test func `the check before a swap names a trigger, and changes nothing`() async throws {
        try await LoadedForum.with { forum in
            let check = DatabaseReplacement(database: "forum", other: "copy", aside: "aside").check.input ?? ""
            try await forum.run("CREATE DATABASE copy; CREATE TABLE copy.post (id INT PRIMARY KEY)")
            #expect(try await forum.run(check).isEmpty)
            try await forum.run("CREATE TRIGGER audit BEFORE INSERT ON post FOR EACH ROW SET NEW.id = 1")
            #expect(try await forum.run(check) == ["triggers cannot go to another database: audit"])
            #expect(try await forum.rows() == ["1", "2", "9"])
        }
    }

    @Test func `a transfer that is cut off never runs its last statement, and only its own load can commit`()
        async throws
    {
        try await LoadedForum.with { forum async throws in
            let job = forum.job()
            let half = "DELETE FROM post WHERE id = 1"
            for action in [MariaDBLoad.Action.prepare(.input(.plain)), .direct(.input(.plain))] {
                #expect(try await job.fault(of: action, sql: half, isCutOff: true) == .cutOff)
            }
            #expect(try await job.fault(of: .prepare(.input(.plain)), sql: half) == nil)
            #expect(try await forum.job().fault(of: .commit) == .busy)
            #expect(try await job.fault(of: .discard) == nil)
            #expect(try await forum.rows() == ["1", "2", "9"])
            #expect(try await forum.shell("ls load") == ["forum.stage.lock"])
        }
    }
}
