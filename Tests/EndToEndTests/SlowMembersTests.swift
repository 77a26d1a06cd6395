import Hosts
import Planning
import Testing

/// Slow members stay, and frozen ones are removed.
extension EndToEnd.DatabaseFailures {
    @Test func `a slow change to a table without a key is named, and stops neither a member nor its catching up`()
        async throws
    {
        let lab = try await Labs.database()
        try await lab.prepareLedger(on: "kestrel")
        try await lab.makeKeylessTable(slowFor: 100)
        try await lab.trivet("db", "status").says("forum.log, about", "ADD PRIMARY KEY")
        try await lab.on("osprey", "systemctl stop mariadb").expect(0)
        try await lab.say("DELETE FROM forum.log WHERE at % 2 = 0", on: "kestrel")
        try await lab.statusComesToSay("database writes are waiting for \"DELETE FROM forum.log")
        try await lab.on(
            "osprey",
            "echo MYSQLD_OPTS=--wsrep-sst-donor=kestrel > /run/trivet/database.env; systemctl start --no-block mariadb"
        ).expect(0)
        try await lab.statusComesToSay("MariaDB on osprey is catching up, and is applying \"DELETE FROM forum.log")
        let before = try await lab.serverProcesses()
        try await lab.fillQueues(from: "kestrel")
        try await lab.statusComesToSay("The large table forum.log has no primary key")
        try await lab.trivet("apply", "--yes", timeout: 600).expect(0)
        try await lab.becomesSynced(within: .seconds(600))
        #expect(try await lab.serverProcesses() == before)
        try await lab.say("DROP TABLE forum.log", on: "kestrel")
    }

    @Test func `a frozen member that holds up all writes is removed, and comes back`() async throws {
        let lab = try await Labs.database()
        try await lab.prepareLedger(on: "merlin")
        // Galera cannot take a lock away from a session that it does not replicate.
        try await lab.runInBackground(
            "echo 'SET wsrep_on = OFF; LOCK TABLES forum.ledger WRITE; DO SLEEP(150);'",
            on: "merlin"
        )
        try await eventually("the table is locked", within: .seconds(20)) {
            try await lab.ask("SHOW PROCESSLIST", on: "merlin").contains("User sleep")
        }
        try await lab.fillQueues(from: "kestrel")
        try await eventually("all writes are done", within: .seconds(90), every: .seconds(1)) {
            try await lab.ask("SELECT count(*) FROM forum.ledger", on: "kestrel") == "600"
        }
        try await lab.becomesSynced(within: .seconds(120))
        try await lab.trivet("events").says("database taken out")
    }
}

extension TestLab {
    /// Makes a table of which the other members need about so many seconds to delete every second row. They read an eighth of the
    /// square of its rows for that, so a trial with a small table tells the size that this machine needs.
    fileprivate func makeKeylessTable(slowFor seconds: Double) async throws {
        func fill(_ rows: Int) async throws {
            try await say(
                "USE forum; CREATE OR REPLACE TABLE log (at INT, line CHAR(32)); INSERT INTO log SELECT seq, MD5(seq) FROM seq_1_to_\(rows)",
                on: "kestrel"
            )
            try await awaitRows(rows)
        }
        let trialRows = 10_000
        try await fill(trialRows)
        try await say("DELETE FROM forum.log WHERE at % 2 = 0", on: "kestrel")
        let trial = try await awaitRows(trialRows / 2) / Duration.seconds(1)
        // The half that remains must still count as large.
        try await fill(max(24_000, Int(Double(trialRows) * (seconds / trial).squareRoot())))
    }

    @discardableResult
    private func awaitRows(_ rows: Int) async throws -> Duration {
        try await eventually("osprey has \(rows) rows", within: .seconds(120)) {
            let count = "mariadb --no-defaults -BN --socket=/run/mysqld/mysqld.sock -e 'SELECT count(*) FROM forum.log'"
            return try await on("osprey", count).lines == ["\(rows)"]
        }
    }

    /// Writes more rows than a member's queue holds, so that a member that is behind makes the others wait.
    fileprivate func fillQueues(from host: String) async throws {
        try await runInBackground("seq -f 'REPLACE INTO forum.ledger VALUES (%g);' 600", on: host)
    }

    /// - Parameter source: a shell command that prints SQL.
    fileprivate func runInBackground(_ source: String, on host: String) async throws {
        let client = "mariadb --no-defaults --socket=/run/mysqld/mysqld.sock"
        try await on(host, "\(source) | setsid \(client) > /dev/null 2>&1 &").expect(0)
    }

    fileprivate func statusComesToSay(_ text: String) async throws {
        try await eventually("the status says: \(text)", within: .seconds(90), every: .seconds(1)) {
            try await trivet("status").words.contains(text)
        } orSaying: {
            (try? await trivet("status").words) ?? ""
        }
    }

    fileprivate func serverProcesses() async throws -> [String] {
        var processes: [String] = []
        for host in names { processes += try await on(host, "systemctl show --property=MainPID mariadb").lines }
        return processes
    }
}
