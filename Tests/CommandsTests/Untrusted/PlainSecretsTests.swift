import Engines
import Estate
import FoundationEssentials
import Hosts
import Planning
import TestSupport
import Testing
import Trust
import Workspace

@testable import Commands
@testable import Migration

@Suite(.patientTimeouts) struct `Untrusted sources leave no secret in a plain file` {
    private typealias Machine = OperatorMachine

    /// The estate's only stack as Docker would get it.
    private struct Deployment {
        let secrets: [String: Secret]
        let estate: Estate
        let stack: Stack

        init(_ machine: Machine) async throws {
            let workspace = try Workspace(named: machine.files["estate"])
            let key = OperatorKey(environment: ["HOME": machine.files["home"]])
            secrets = try await SecretStore(directory: workspace.directory, key: key).load()
            let result = EstateCheck.check(
                estateText: try workspace.text(),
                file: "",
                files: workspace.files,
                secretNames: Set(secrets.keys),
                values: secrets
            )
            estate = try #require(result.estate)
            stack = try #require(result.stacks.first, "\(result.faults)")
        }

        var environment: [String: String] {
            let entries = YAMLNode.read(stack.text.reveal())?["services"]?["web"]?["environment"]?.entries ?? []
            return entries.reduce(into: [:]) { all, entry in
                all[entry.key] = entry.value.text?.replacing("$$", with: "$")
            }
        }
    }

    @Test func `when add copies files and values that repeat one`() async throws {
        let machine = try await Machine([
            "wiki/compose.yaml": Machine.compose(
                "environment: { A: 'tern$$word-1', URL: $URL }, volumes: ['./a.conf:/a']"
            ),
            "wiki/a.conf": "login = tern$word-1 ${other}",
        ])
        let url = "mysql://wiki:tern%24word-1@db"
        let said = try await machine.trivet("add", "../wiki", "--set", "PASSWORD=tern$word-1", "--set", "URL=\(url)")
            .expect(0)
        #expect(try await machine.plainFiles(with: "word-1") == [])
        #expect(!(said.output + said.errors).contains("word-1"))
        let deployment = try await Deployment(machine)
        #expect(deployment.environment == ["A": "tern$word-1", "URL": url])
        #expect(deployment.stack.attachments.map { $0.content.reveal() } == ["login = tern$word-1 ${other}"])
    }

    @Test(arguments: ["../files/conf/a.ini:/etc/app/a.ini", "../files/conf:/etc/app"])
    func `when a template makes one for a file`(mount: String) async throws {
        let machine = try await Machine([
            "wiki/compose.yaml": Machine.compose("volumes: ['\(mount)'], environment: [WORD]"),
            "wiki/template.toml": """
            [variables]
            word = "${password:20}"
            [config]
            env = ["WORD=${word}"]
            mounts = [{ filePath = "conf/a.ini", content = "a=${word}" }]
            """,
        ])
        try await machine.trivet("add", "../wiki").expect(0)
        let deployment = try await Deployment(machine)
        let word = try #require(deployment.environment["WORD"])
        #expect(try await machine.plainFiles(with: word) == [])
        #expect(deployment.stack.attachments.map { $0.content.reveal() } == ["a=\(word)"])
        #expect(deployment.stack.text.shown.contains("target: /etc/app/a.ini"))
    }

    @Test func `when a mounted directory has one`() async throws {
        let machine = try await Machine([
            "wiki/compose.yaml": Machine.compose("volumes: ['./data:/a']"), "wiki/data/a/b": "\0tern-word-1",
        ])
        try await machine.trivet("secret", "set", "mail", input: "tern-word-1").expect(0)
        try await machine.trivet("add", "../wiki").expect(2, saying: "wiki/data/a/b", "trivet volume copy")
        #expect(machine.isUnchanged)
    }

    @Test(arguments: ["tern-word-1", "t3rn"])
    func `when an old server has one in cron and in a mounted file`(word: String) async throws {
        let machine = try await Machine()
        let lines = [
            #"5 3 * * * root docker exec wiki-web-1 echo mariadb-dump -p\#(word) '--password=\#(word)' "pass=\#(word)" | cat"#,
            "5 3 1 * * root docker exec wiki-web-1 mysqldump -p'only in cron'",
        ]
        let found = [
            "cron\t/etc/crontab": (lines + ["@daily root PGPASSWORD=\(word) pg_dump"]).joined(separator: "\n"),
            "file\t/wiki/a.php": "define('DB_PASSWORD', '\(word)');",
        ]
        try await machine.adopt(found) { container in
            container["Config"]["Env"] = [.string("DB_PASSWORD=\(word)")]
            container["Mounts"] = [["Type": "bind", "Source": "/wiki/a.php", "Destination": "/a.php"]]
        }.expect(0)
        #expect(try await machine.plainFiles(with: word) + machine.plainFiles(with: "only in cron") == [])

        let deployment = try await Deployment(machine)
        #expect(deployment.stack.attachments.map { $0.content.reveal() } == [found["file\t/wiki/a.php"]])
        let job = try #require(deployment.estate.jobs.first?.command)
        let printed = try await Shell.check(Command("env", job, environment: deployment.environment)).lines
        #expect(printed == ["mariadb-dump -p\(word) --password=\(word) pass=\(word)"])
        var plan = try JSONDecoder().decode(
            MovePlan.self,
            from: Data((machine.files.text("estate/stacks/wiki/moving.json") ?? "").utf8)
        )
        #expect(plan.faults.count == 2)
        plan.revealCron(of: deployment.estate.stacks[0], secrets: deployment.secrets)
        #expect(plan.cron.sorted() == lines)
        #expect(plan.faults.isEmpty)
    }

    @Test func `when a line of cron has one escaped, or in a URL`() async throws {
        let machine = try await Machine()
        let line =
            #"@daily root docker exec wiki-web-1 echo a\$tern-word 'b'\''tern-word' postgres://u:tern-word-3@db/a"#
        try await machine.adopt(["cron\t/etc/crontab": line]) { container in
            container["Config"]["Env"] = ["A_PASSWORD=a$tern-word", "B_PASSWORD=b'tern-word"]
        }.expect(0)
        #expect(try await machine.plainFiles(with: "tern-word") == [])
        let deployment = try await Deployment(machine)
        let job = Command(
            "env",
            try #require(deployment.estate.jobs.first?.command),
            environment: deployment.environment
        )
        #expect(try await Shell.check(job).lines == ["a$tern-word b'tern-word postgres://u:tern-word-3@db/a"])
    }

    @Test func `but take a whole repository with its example values and links`() async throws {
        let machine = try await Machine([
            "wiki/compose.yaml": Machine.compose("volumes: ['.:/app', './current/a.conf:/a']"), "wiki/2/a.conf": "a",
            "wiki/.env.example": "API_KEY=your-key-here",
        ])
        try machine.files.link("wiki/current", to: "2")
        try await machine.trivet("add", "../wiki").expect(0)
        #expect(try await Deployment(machine).stack.attachments.map(\.content) == ["a"])
    }

    @Test func `but keep a name that a weak password repeats`() async throws {
        let machine = try await Machine([
            "wordpress/compose.yaml":
                "services: { wordpress: { image: wordpress, user: postgres, hostname: nextcloud } }"
        ])
        try await machine.trivet(
            "add",
            "../wordpress",
            "--set",
            "A_PASSWORD=wordpress",
            "--set",
            "B_PASSWORD=postgres",
            "--set",
            "C_PASSWORD=nextcloud"
        )
        .expect(0)
        #expect(
            machine.files.text("estate/stacks/wordpress/compose.yaml") == machine.files.text("wordpress/compose.yaml")
        )
    }
}
