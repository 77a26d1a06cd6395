import Estate
import FoundationEssentials
import Hosts
import Planning
import TestSupport
import Testing

@testable import Migration

@Suite(.patientTimeouts) struct `The other writers of a site` {
    private var sample: ApacheServerSample

    init() {
        sample = ApacheServerSample()
        sample.addDatabase()
        sample["file", "/var/www/a/config.php"] = ApacheServerSample.login
        sample["host", "users"] = "tower:1001:1001\nadmin:1000:1000"
        sample["host", "operator"] = "admin"
        sample["host", "zone"] = "UTC"
    }

    private func withLogger(_ sample: ApacheServerSample) -> ApacheServerSample {
        var sample = sample
        let hash = Digest.nativePassword("gust-9x")
        sample["sql", "all"]? += "\nnotes\twriter\tnotes@%\t"
        sample["sql", "all"]? += "\nnotes\tuser\tlogger@localhost\t\(hash)\nnotes\twriter\tlogger@localhost\t"
        return sample
    }

    @Test(arguments: [
        (["OnCalendar=*-*-* *:00/5:00"], "00/5 * * * *"),
        (["OnCalendar=Mon..Fri *-*-* 08,20:30:00"], "30 08,20 * * mon-fri"),
        (["OnCalendar=*-*-01 00:00:00", "OnCalendar=*-*-15 06:00:00"], "00 00 01 * *; 00 06 15 * *"),
        (["OnUnitActiveUSec=1h 30min", "OnBootUSec=1min"], "every 1h30m"), (["OnUnitActiveUSec=30s"], nil),
        (["OnCalendar=Mon *-*-01..07 00:00:00"], nil), (["OnCalendar=*-*-* *:*:00/10"], nil),
        (["OnCalendar=*-*-* 03:00:00 Asia/Tokyo"], nil), (["OnCalendar=*-*~01 03:00:00"], nil),
        (["OnBootUSec=1min"], nil),
    ])
    func `a timer's schedule is converted only if a job can keep it`(triggers: [String], schedule: String?) {
        #expect(TimerSchedule.text(of: triggers) == schedule)
    }

    @Test func `a timer becomes a job, whose image has its user and the programs of its script`() throws {
        var sample = sample
        sample["unit", "plot.timer"] = "[Timer]\nOnCalendar=*:0/5"
        sample["unit-state", "plot.timer"] = "Unit=plot.service\nTimersCalendar={ OnCalendar=*-*-* *:00/5:00 ; next=x }"
        sample["unit", "plot.service"] =
            "[Service]\nUser=tower\nWorkingDirectory=/var/www/a\nExecStart=/var/www/a/plot.sh"
        sample["cron-script", "/var/www/a/plot.sh"] = "#!/bin/sh\necho $(sqlite3 a.db 'SELECT 1')"
        sample["calls", "/var/www/a/plot.sh"] = "sqlite3\necho"
        sample["program", "sqlite3"] = "sqlite3 optional"
        let adoption = try sample.adoption()
        let job = try #require(EstateReader.read(adoption.estateText, file: "").value?.jobs.first)
        #expect(job.command?.last == "cd /var/www/a && /var/www/a/plot.sh")
        #expect(adoption[file: "Dockerfile"].contains(" sqlite3"))
        #expect(adoption[file: "Dockerfile"].contains("useradd -o -u 1001"))
        #expect(adoption[file: "moving.json"].contains("\"plot.timer\""))
        #expect(adoption.decisionTexts == "")
    }

    @Test func `a service that logs in to the database moves with its script and its account`() throws {
        var sample = withLogger(sample)
        sample["unit", "logger.service"] =
            "[Service]\nEnvironment=\"PLACE=north $side\"\nExecStart=/usr/local/bin/logger.sh"
        sample["cron-script", "/usr/local/bin/logger.sh"] = "#!/bin/sh\nmariadb -ulogger -pgust-9x notes < /dev/ttyUSB0"
        sample["access", "/usr/local/bin/logger.sh"] = "0 0 750"
        let adoption = try sample.adoption()
        #expect(adoption[file: "compose.yaml"].contains("/usr/local/bin/logger.sh]"))
        #expect(adoption[file: "compose.yaml"].contains("mode: 0550"))
        #expect(adoption[file: "compose.yaml"].contains("north $$side"))
        #expect(adoption[file: "moving.json"].contains("\"logger@localhost\""))
        #expect(EstateReader.read(adoption.estateText, file: "").value?.database?.users.map(\.name) == ["logger"])
        #expect(!(adoption.files.values.joined() + adoption.estateText + adoption.report).contains("gust-9x"))
        #expect(adoption.decisionTexts == "")

        sample["exists", "/dev/ttyUSB0"] = ""
        #expect(
            try sample.adoption().decisionTexts.contains(
                "becomes the service logger, whose container lacks /dev/ttyUSB0"
            )
        )
    }

    @Test func `a dump with the account that the move locks is disabled, and its password is in no file`() throws {
        var sample = sample
        sample["cron", "/etc/cron.d/a"] = "@daily root mysqldump -u notes -p123456 notes > /var/backups/notes.sql"
        let adoption = try sample.adoption()
        #expect(adoption.decisionTexts.contains("needs the database account notes@%, so the move disables it"))
        #expect(adoption[file: "moving.json"].contains("secretCron"))
        #expect(!adoption.files.values.joined().contains("123456"))
    }

    @Test func `an account that no program is known for is a decision, and an idle administrator is not`() throws {
        var sample = withLogger(sample)
        sample["sql", "all"]? += "\n\twriter\troot@localhost\t\nnotes\tconnection\tlogger\t192.0.2.7"
        let decisions = try sample.adoption().entries.flatMap(\.decisions)
        #expect(decisions.count == 1)
        #expect(decisions.joined().contains("logger@localhost may write to notes"))
        #expect(decisions.joined().contains("connected from 192.0.2.7"))

        sample["sql", "all"]? += "\nnotes\tconnection\troot\tlocalhost"
        #expect(try sample.adoption().decisionTexts.contains("root@localhost may write"))
    }

    @Test func `a connection from another machine with the site's own account is a decision`() throws {
        var sample = sample
        sample["sql", "all"]? += "\nnotes\twriter\tnotes@%\t\nnotes\tconnection\tnotes\tlocalhost"
        #expect(try sample.adoption().decisionTexts == "")
        sample["sql", "all"]? += "\nnotes\tconnection\tnotes\t192.0.2.7"
        #expect(try sample.adoption().decisionTexts.contains("account notes@%, which the move locks"))
    }

    @Test func `a script that only reads gets a user that only reads, with the variables of its unit`() throws {
        var sample = sample
        sample["sql", "all"]? += "\nnotes\tuser\treport@localhost\t\(Digest.nativePassword("calm-7y"))"
        sample["unit", "report.service"] =
            "[Service]\nEnvironmentFile=/etc/report/settings\nExecStart=/var/www/a/report"
        #expect(try sample.adoption().decisionTexts.contains("Trivet cannot convert its unit"))
        sample["environment", "/etc/report/settings"] = "DB_USER=report\nDB_PASSWORD='calm-7y'\nDB_NAME=notes"
        let users = EstateReader.read(try sample.adoption().estateText, file: "").value?.database?.users
        #expect(users?.map { [$0.reads, $0.writes] } == [[["notes"], []]])
    }

    @Test(arguments: [
        ("/bin/bash", "", "key"), ("/usr/bin/git-shell", "", "way command"), ("/usr/sbin/nologin", "", "command"),
        ("/usr/sbin/nologin", "forcecommand internal-sftp", "key command"), ("/bin/bash", "allowusers adm*", "command"),
    ])
    func `only a user with an ordinary shell keeps one`(shell: String, setting: String, kinds: String) async throws {
        let files = try ScratchDirectory([".ssh/authorized_keys": "ssh-ed25519 AAAAC3 station\n"])
        let script = MovePlan.reading("sshd() { echo \(setting); }; login nobody \(files.path) \(shell)")
        let lines = try await Shell.run(Command("sh", ["-c", script])).lines
        #expect(lines.map { $0.prefix { $0 != " " } }.joined(separator: " ") == kinds)
    }

    @Test func `a process with an open file and a user with recent files are decisions, and a shell is not`() throws {
        var sample = sample
        sample["host", "processes"] = """
            supervisor.service\twww-data\tphp\twrites\t/var/www/a/queue.log
            session-4.scope\tadmin\tbash\tdirectory\t/var/www/a
            """
        sample["path", "/var/www/a"] = "recent\tweewx\t/var/www/a/now.html\nrecent\twww-data\t/var/www/a/cache"
        let decisions = try sample.adoption().entries.flatMap(\.decisions)
        #expect(decisions.count == 2)
        #expect(decisions.joined().contains("in supervisor.service has /var/www/a/queue.log open for writing"))
        #expect(decisions.joined().contains("weewx has recently changed files such as /var/www/a/now.html"))
    }

    @Test func `a user who uploads gets an SSH server with the same limits, which the decision's steps turn on`() throws
    {
        var sample = sample
        sample["login", "tower"] = "home /home/tower\nkey ssh-ed25519 AAAAC3 station\ncommand internal-sftp"
        sample["login", "admin"] = "home /home/admin\nkey ssh-ed25519 AAAAC4 laptop"
        sample["path", "/var/www/a"] = "uploader\ttower\t/var/www/a/\nuploader\tadmin\t/var/www/a/"
        let adoption = try sample.adoption()
        #expect(adoption.entries.map(\.state) == ["1 to decide"])
        #expect(adoption.decisionTexts.contains("tower can log in over SFTP with a key"))
        #expect(adoption[file: "keys-tower"].contains("AAAAC3"))
        #expect(adoption[file: "uploads-sshd.conf"].contains("Match User tower\n    ForceCommand internal-sftp"))

        let text = adoption.estateText.replacing("compose.yaml", with: "compose.yaml\n      - stacks/a/uploads.yaml")
        let result = EstateCheck.check(
            estateText: text + "network: { open: [2222] }\n",
            file: "trivet.yaml",
            files: FileSource(adoption.files),
            secretNames: Set(adoption.secrets.keys),
            values: adoption.secrets
        )
        #expect(result.faults == [])
        #expect(result.estate?.stacks.first?.overrides == ["stacks/a/uploads.yaml"])
    }

    @Test func `the inventory follows a crontab's scripts to the programs that they call`() async throws {
        let files = try ScratchDirectory([
            "tick":
                "#!/bin/sh\n. \"$(dirname \"$0\")/common.sh\"\necho \"mail sent\"\nv=$(nice -n 5 rsync --version | head -n 1)\n",
            "common.sh": "if true; then restic version; fi\n",
        ])
        try await Shell.check(Command("chmod", ["750", files["tick"]]))
        let script = MovePlan.reading("commands / 2> /dev/null; tell end '' < /dev/null")
        let line = "* * * * * root cd \(files.path) && ./tick"
        let output = try await Shell.run(Command("sh", ["-c", script], input: line + "\n")).output
        let old = try #require(OldServer(output))
        let usage = CronUsage(try #require(CronLine(line, user: nil)), on: old, databases: old.databases)
        #expect(usage.scripts.map(\.path) == [files["tick"], files["common.sh"]])
        #expect(usage.scripts.first?.mode == 0o550)
        #expect(usage.programs.compactMap(\.packageName).sorted() == ["restic", "rsync"])
    }

    @Test func `a database that only the site's account may read moves too, and the account stays open`() throws {
        var sample = sample
        let hash = Digest.nativePassword("123456")
        sample["sql", "all"]? += "\npostcodes\tsize\t\t100\npostcodes\tuser\tnotes@%\t\(hash)\nnotes\twriter\tnotes@%\t"
        let adoption = try sample.adoption()
        let plan = try JSONDecoder().decode(MovePlan.self, from: Data(adoption[file: "moving.json"].utf8))
        #expect(plan.databases == ["notes", "postcodes"])
        #expect(plan.accounts == [])
        #expect(adoption.estateText.contains("reads: [postcodes]"))
    }

    @Test func `a database that a site without a known login may use stays, and both sites are asked`() throws {
        var sample = sample
        sample["web", "apache"]? += ApacheServerSample.neighbour
        sample["sql", "all"]? += "\nb\tsize\t\t100\nb\tuser\tnotes@%\t\(Digest.nativePassword("123456"))"
        let names = try sample.adoption().entries.map { $0.namedDecisions.map(\.name) }
        #expect(names == [[MoveDecision.name("database", for: "b")], ["database-unknown"]])
    }

    @Test func `a folder that the operator adds to the plan needs only a path and a volume`() throws {
        let folder = try JSONDecoder().decode(MovePlan.Folder.self, from: Data(#"{"path":"/a","volume":"a_b"}"#.utf8))
        #expect(folder == MovePlan.Folder(path: "/a", volume: "a_b"))
    }

    @Test func `a recent change names the packaged cron file that runs as its user`() throws {
        var sample = sample
        sample["path", "/var/www/a"] = "recent\tmunin\t/var/www/a/load.png"
        sample["packaged-cron", "/etc/cron.d/munin"] = "munin\nroot"
        #expect(try sample.adoption().decisionTexts.contains("probably through /etc/cron.d/munin"))
    }
}
