import FoundationEssentials
import Hosts
import Planning
import Testing

extension EndToEnd.Backups {
    private static let ownRepository = "/srv/trivet/volumes/site_pages/repo"
    private static let restic = "/etc/trivet/backup/restic"

    @Test func `backups go on past a broken view, a stale lock and a failing host, and warn of the estate's own disks`()
        async throws
    {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            do {
                try await saveOnOwnDisks(lab)
                try await saveBrokenView(lab)
                try await savePastStaleLock(lab)
                try await retryOnAnotherHost(lab)
            } catch {
                try? await removeObstacles(lab)
                throw error
            }
            try await removeObstacles(lab)
        }
    }

    private func removeObstacles(_ lab: TestLab) async throws {
        try await lab.onAll("rm -f /usr/local/bin/mariadb-dump")
        try await lab.say("DROP DATABASE IF EXISTS stats; DROP DATABASE IF EXISTS stats_then", on: "merlin")
        try await lab.on("merlin", "rm -rf \(Self.ownRepository)").expect(0)
    }

    private func saveOnOwnDisks(_ lab: TestLab) async throws {
        let warning = "would not survive the loss of the estate"
        try lab.write(
            "trivet.yaml",
            try lab.read("trivet.yaml") + "\nbackup: { to: \(Self.ownRepository), drill: off }\n"
        )
        try await lab.trivet("check").expect(0).says(warning)
        try await lab.trivet("backup", "init", "--yes").expect(0)
        try await lab.trivet("backup", "run").expect(0)
        try await lab.trivet("backup").expect(0).says(warning)
        try await lab.trivet("status").says(warning)
        let files = try await lab.on("merlin", "\(Self.restic) ls --tag volume/site_pages latest").expect(0).lines
        #expect(files.filter { $0.hasPrefix("/backup/repo") } == ["/backup/repo"])
    }

    private func saveBrokenView(_ lab: TestLab) async throws {
        let schema = """
            CREATE DATABASE stats; USE stats;
            CREATE TABLE hit (id INT PRIMARY KEY, page TEXT, old INT); INSERT INTO hit VALUES (1, 'home', 0);
            CREATE VIEW report AS SELECT page, old FROM hit;
            ALTER TABLE hit DROP COLUMN old
            """
        let warning = "the view report no longer works"
        try await lab.say(schema, on: "merlin")
        try await lab.trivet("backup", "run", "stats").expect(0).says(warning)
        try await lab.trivet("backup").expect(0).says(warning)
        try await lab.trivet("db", "dump", "stats").expect(0).says(warning, "'home'", "-- Dump completed")

        // The rollback of an update replays changes in the same way.
        try await lab.say("ALTER VIEW stats.report AS SELECT page FROM stats.hit; DO SLEEP(1.1)", on: "merlin")
        let moment = try await lab.on("merlin", "date +%s").expect(0).lines[0]
        try await lab.trivet("restore", "stats", "--at", "@\(moment)", "--as", "stats_then", "--yes").expect(0)
        #expect(try await lab.ask("SELECT page FROM stats_then.report", on: "osprey") == "home")
        try await lab.say("DROP DATABASE stats_then", on: "merlin")
    }

    /// The lock is left on a host that does not make the backups.
    private func savePastStaleLock(_ lab: TestLab) async throws {
        let saver = try await statsRow(lab)
        let other = try #require(lab.names.first { !saver.contains($0) })
        // restic keeps its exclusive lock while it waits for the new password. Opening the pipe waits for that moment.
        let script = """
            rm -f /run/never && mkfifo /run/never || exit
            \(Self.restic) key passwd --new-password-file /run/never > /dev/null 2>&1 &
            exec 3> /run/never
            kill -KILL $!
            wait
            ls \(Self.ownRepository)/locks | grep .
            """
        try await lab.on(other, script).expect(0)
        try await lab.trivet("backup", "run", "stats", timeout: 120).expect(0).says("1 saved")
    }

    private func retryOnAnotherHost(_ lab: TestLab) async throws {
        let program = "/usr/local/bin/mariadb-dump"
        try await lab.onAll(
            #"printf '#!/bin/sh\necho the disk is damaged >&2; exit 2\n' > \#(program) && chmod +x \#(program)"#
        )
        try await lab.trivet("backup", "run", "stats").expect(1).says("the disk is damaged")
        try await lab.onAll("rm \(program)")
        try await lab.trivet("backup").expect(1).says("the disk is damaged; the last good backup is from")
        let failedHost = try await statsRow(lab).last
        try await eventually("the backup is retried", within: .seconds(200), every: .seconds(3)) {
            let row = try await statsRow(lab)
            return !row.contains("failed") && !row.contains("%")
        }
        #expect(try await statsRow(lab).last != failedHost)
    }

    /// The words of the database's row in `trivet backup`. The last one is the host of its latest attempt.
    private func statsRow(_ lab: TestLab) async throws -> [String] {
        let lines = try await lab.trivet("backup").lines
        return try #require(lines.first { $0.hasPrefix("db/stats ") }).split(separator: " ").map(String.init)
    }
}
