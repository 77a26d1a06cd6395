import Escaping
import Planning
import TestSupport
import Testing

@testable import Migration
@testable import Operations

@Suite(.serialized) struct `Following an old database` {
    @Test func `sequences and MyISAM tables are never replicated, and arrive at the end`() async throws {
        try await DatabasePair.with { pair in
            try await pair.run("CREATE SEQUENCE early NOCACHE; CREATE VIEW gone AS SELECT 1", on: pair.old)
            try await pair.run("CREATE DATABASE shop", on: pair.estate)
            try await pair.move.follow()
            let changes = """
                DO NEXTVAL(early); CREATE SEQUENCE late; DO NEXTVAL(late); DROP VIEW gone; DROP DATABASE IF EXISTS shop;
                CREATE TABLE log (n INT) ENGINE=MyISAM; INSERT INTO log VALUES (7); INSERT INTO post VALUES (2)
                """
            try await pair.run(changes, on: pair.old)
            try await DatabaseReplica(sql: pair.move.sql, database: "forum", side: .estate).catchUp(stallSeconds: 60)
            let early = "SHOW TABLES LIKE 'l%'; SELECT next_not_cached_value FROM early; SELECT MAX(id) FROM post"
            #expect(try await pair.run(early, on: pair.estate) == ["1", "2"])

            try await pair.move.stopFollowing()
            let late = """
                SELECT NEXTVAL(early), NEXTVAL(late), n FROM log; SELECT cache_size FROM late;
                SELECT DISTINCT engine FROM information_schema.tables WHERE table_schema = 'forum';
                SHOW DATABASES LIKE 'shop'; SHOW ALL SLAVES STATUS
                """
            #expect(try await pair.run(late, on: pair.estate) == ["2\t1001\t7", "0", "InnoDB", "shop"])
        }
    }

    @Test func `a table whose history would be lost is refused before anything is copied`() async throws {
        try await DatabasePair.with { pair in
            try await pair.run("CREATE TABLE price (id INT PRIMARY KEY) WITH SYSTEM VERSIONING", on: pair.old)
            let failure = await #expect(throws: Failure.self) { try await pair.move.follow() }
            #expect(failure?.what.contains("system-versioned table price") == true)
            #expect(try await pair.run("SHOW TABLES; SHOW ALL SLAVES STATUS", on: pair.estate) == [])
        }
    }

    @Test func `a new table is loaded before the outage, and different rows stop the move`() async throws {
        try await DatabasePair.with { pair in
            try await pair.move.copy()
            try await pair.run("CREATE TABLE tag (id INT PRIMARY KEY); INSERT INTO tag VALUES (5)", on: pair.old)
            try await pair.move.prepareOutage()
            #expect(try await pair.run("SELECT id FROM tag; DELETE FROM post", on: pair.estate) == ["5"])
            try await pair.move.prepareOutage()
            await #expect(throws: Failure.self) { try await pair.move.refuseWhileReplicating() }

            let failure = await #expect(throws: Failure.self) { try await pair.move.finalSync() }
            #expect(failure?.what == "the table forum.post differs between the old server and the estate")
            try await pair.move.refuseWhileReplicating()
        }
    }

    @Test func `a second database is loaded again at the end, in both directions`() async throws {
        try await DatabasePair.with { pair in
            try await pair.run("CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY)", on: pair.old)
            try await pair.run("CREATE DATABASE shop; GRANT ALL ON shop.* TO forum", on: pair.estate)
            var move = pair.move
            move.sql.context.request.plan.databases = ["forum", "shop"]
            move.sql.context.request.owners["shop"] = "forum"
            let rows = "SELECT MAX(id) FROM post; SELECT MAX(id) FROM shop.item"
            for (id, source, target) in [(2, pair.old, pair.estate), (3, pair.estate, pair.old)] {
                move.sql.context.request.isBack = id == 3
                try await move.copy()
                try await pair.run("INSERT INTO post VALUES (\(id)); INSERT INTO shop.item VALUES (\(id))", on: source)
                try await move.prepareOutage()
                #expect(try await move.finalSync().keys.sorted() == ["forum", "shop"])
                #expect(try await pair.run(rows, on: target) == ["\(id)", "\(id)"])
            }
        }
    }

    @Test func `every account that may write is found, however it got that right`() async throws {
        try await DatabasePair.with { pair in
            let grants = """
                GRANT INSERT ON forum.post TO logger@localhost IDENTIFIED BY 'gust';
                GRANT UPDATE (id) ON forum.post TO fixer@'10.%'; GRANT DELETE ON `for%`.* TO pruner;
                CREATE ROLE editing; GRANT INSERT ON forum.* TO editing; CREATE USER editor; GRANT editing TO editor;
                GRANT SELECT ON forum.* TO viewer; GRANT ALL ON *.* TO admin
                """
            try await pair.run(
                "SET sql_mode = ''; SET GLOBAL sql_mode = 'NO_ENGINE_SUBSTITUTION'; \(grants)",
                on: pair.old
            )
            let found = try await pair.inventory()
            let writers = ["editor@%", "fixer@10.%", "forum@localhost", "logger@localhost", "pruner@%"]
            #expect(found.writers(of: "forum") == writers)
            #expect(found.logins(in: ["logger gust forum"]).map(\.account) == ["logger@localhost"])
            #expect(found.userSettings["sql_mode"] == "NO_ENGINE_SUBSTITUTION")
        }
    }

    @Test func `writes with the server ID of another old Galera member arrive`() async throws {
        try await DatabasePair.with { pair in
            // This client makes the old server claim that it is a Galera member.
            let client = #"""
                case "$*" in *--socket=* | *' -e '*) exec /usr/bin/mariadb "$@" ;; esac
                sed "s/SHOW VARIABLES LIKE 'wsrep_on'/SELECT 'ON'/" | /usr/bin/mariadb "$@"
                """#
            try pair.replace("mariadb", with: client)
            try await pair.move.follow()
            try await pair.run("SET server_id = 1; INSERT INTO post VALUES (2)", on: pair.old)
            try await pair.move.stopFollowing()
            #expect(try await pair.run("SELECT MAX(id), @@global.server_id FROM post", on: pair.estate) == ["2\t1"])

            try pair.files.write(["old.sh": (pair.files.text("old.sh") ?? "") + "\ndb_is_galera() { true; }; \"$@\""])
            #expect(try await pair.call("db_logs_changes") == "1\n0\n", "a Galera member needs log_slave_updates")
        }
    }

    @Test func `events stay disabled while the database is away, also in a copy that comes back`() async throws {
        try await DatabasePair.with { pair in
            for (name, state) in ["a": "ENABLE", "b": "DISABLE", "c": "DISABLE ON SLAVE"] {
                let event = "CREATE DEFINER = forum@localhost EVENT \(name) ON SCHEDULE EVERY 1 DAY \(state) DO DO 0"
                try await pair.run(event, on: pair.old)
            }
            let query = "SELECT status FROM information_schema.events WHERE definer LIKE 'forum@%' ORDER BY event_name"
            let paused = ["SLAVESIDE_DISABLED", "DISABLED", "SLAVESIDE_DISABLED"]
            _ = try await DumpTransfer(sql: pair.move.sql, database: "forum").loadForReplication()
            for _ in 1...2 { try await pair.call("accounts", "LOCK") }
            #expect(try await pair.run(query, on: pair.old) == paused)
            let leftovers = try await pair.call("finish_databases")
            #expect(leftovers.contains("ALTER EVENT `forum`.`a` ENABLE"))
            #expect(leftovers.contains("ALTER USER 'forum'@'localhost' ACCOUNT UNLOCK"))

            var back = pair.move.sql
            back.context.request.isBack = true
            _ = try await DumpTransfer(sql: back, database: "forum").loadForReplication()
            #expect(try await pair.run(query, on: pair.old) == paused)
            try await pair.call("accounts", "UNLOCK")
            #expect(try await pair.run(query, on: pair.old) == ["ENABLED", "DISABLED", "SLAVESIDE_DISABLED"])
        }
    }

    @Test func `a refused root is reported, and Debian's maintenance account stands in for it`() async throws {
        try await DatabasePair.with { pair in
            let login = try #require(pair.files.text(".my.cnf"))
            try pair.files.write([".my.cnf": login + "password = wrong\n"])
            #expect(try await pair.inventory().accessProblem?.contains("/root/.my.cnf") == true)

            try pair.files.write(["etc/mysql/debian.cnf": login])
            #expect(try await pair.inventory().logins(in: ["forum word"]).map(\.account) == ["forum@localhost"])
            #expect(try await pair.call("dump", "forum").contains("CREATE TABLE `post`"))
        }
    }

    @Test func `a dump is loaded with the rights of its own database alone`() async throws {
        try await DatabasePair.with { pair in
            try pair.replace("ssh", with: #"cat "$HOME/dump""#)
            let honest = try await load("CREATE DEFINER=`root`@`localhost` VIEW v AS SELECT 1;", into: pair)
            #expect(honest == BinaryLogPosition(file: "log.000001", offset: "4"))
            let definer = "SELECT definer FROM information_schema.views WHERE table_schema = 'forum'"
            #expect(try await pair.run(definer, on: pair.estate) == ["forum@%"])

            let refusals = [
                "GRANT ALL ON *.* TO intruder IDENTIFIED BY 'a';": "Access denied",
                "CREATE TABLE t (a TEXT); LOAD DATA LOCAL INFILE '\(pair.files["forum.cnf"])' INTO TABLE t;":
                    "local infile",
                "CREATE TABLE t SELECT * FROM mysql.global_priv;": "denied",
                "CREATE  DEFINER=root@localhost VIEW v AS SELECT 1;": "Access denied",
                "\\! touch \(pair.files["marker"])": "Unknown command",
            ]
            for (statement, words) in refusals {
                let failure = await #expect(throws: Failure.self) { try await load(statement, into: pair) }
                #expect(failure?.words?.contains(words) == true, "\(statement)")
            }
            let smuggled =
                #"MASTER_LOG_FILE='\', MASTER_LOG_POS=1 MASTER_LOG_FILE='; DROP USER forum; -- ', MASTER_LOG_POS=1"#
            let failure = await #expect(throws: Failure.self) { try await load("", at: smuggled, into: pair) }
            #expect(failure?.what.contains("no valid position") == true)
        }
    }

    private func load(
        _ statements: String,
        at position: String = "MASTER_LOG_FILE='log.000001', MASTER_LOG_POS=4",
        into pair: DatabasePair
    ) async throws -> BinaryLogPosition {
        let start = "-- CHANGE MASTER TO \(position);\nDROP DATABASE IF EXISTS forum; CREATE DATABASE forum; USE forum;"
        try pair.files.write(["dump": "\(start)\n\(statements)\n"])
        return try await DumpTransfer(sql: pair.move.sql, database: "forum").loadForReplication()
    }

    @Test func `an old Galera cluster is refused if its writes would be skipped`() async throws {
        var context = MoveContext(request: MoveRequest(action: .follow, app: "forum", server: "old"))
        context.execute = { command in
            let input = command.input ?? ""
            if input.hasBytePrefix("SET GLOBAL") { return CommandResult(status: 1) }
            return CommandResult(status: 0, output: input.containsBytes("wsrep_on") ? "wsrep_on\tON\n" : "1\n")
        }
        let serverID = ReplicaServerID(sql: MoveSQL(context: context))
        let failure = await #expect(throws: Failure.self) { try await serverID.claim() }
        #expect(failure?.next?.contains("server_id=2") == true)
    }

    @Test func `rows that a second member lacks are found`() async throws {
        var request = MoveRequest(action: .follow, app: "forum", server: "old")
        request.owners = ["forum": "forum"]
        var context = MoveContext(request: request)
        context.execute = { command in
            let sum = command.description.containsBytes("--host=merlin") ? 0 : 7
            let isAboutMembers = command.input?.containsBytes("WSREP_INCOMING") == true
            let output = isAboutMembers ? "kestrel:3307,merlin:3307\tkestrel:3307" : "forum.log\t\(sum)"
            return CommandResult(status: 0, output: output)
        }
        let table = try #require(DatabaseTable(row: ["log", "BASE TABLE", "InnoDB"]))
        let comparison = try await TableComparison(sql: MoveSQL(context: context), database: "forum")
        let failure = try await comparison.compare([table]).difference
        #expect(failure?.what == "the table forum.log differs between the database member at merlin and the estate")
    }

    @Test func `fixes leave the databases alone that stay on the old server`() throws {
        let all = ["guest", "station"]
        #expect(try OldDatabase.databasesToCheck(all, declared: ["station"], toFix: true, login: "old") == ["station"])
        #expect(try OldDatabase.databasesToCheck(all, declared: [], toFix: false, login: "old") == all)
        #expect(throws: Failure.self) { try OldDatabase.databasesToCheck(all, declared: [], toFix: true, login: "old") }
    }
}
