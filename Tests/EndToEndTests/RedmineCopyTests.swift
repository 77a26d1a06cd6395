import FoundationEssentials
import Hosts
import Planning
import Systems
import Testing

extension EndToEnd.WithPostgres {
    @Test
    func `Redmine's upgrade is rehearsed on a copy under writes, and a deleted project returns with its attachment`()
        async throws
    {
        // The other test of this suite leaves the estate with backups in a vault that is gone, and so does this one.
        if try await Labs.shared.weather().read("trivet.yaml").contains("\nbackup: sftp") {
            try await Labs.shared.removeWeather()
        }
        let lab = try await Labs.shared.weather()
        try await Vault.beside(lab) { vault in
            let drill = RedmineDrill(lab: lab)
            try await drill.install(backingUpTo: vault)
            try await drill.rehearseUpgrade()
            try await drill.restoreProject()
        }
        try await Labs.shared.removeWeather()
    }
}

private struct RedmineDrill {
    private static let image = "\(TestLab.images)/debian/redmine"
    private static let compose = """
        services:
          web:
            image: \(image):5.0
            environment: { DATABASE_URL: "postgres://redmine:${PASSWORD}@trivet-db.internal/redmine" }
            volumes: ["files:/var/lib/redmine/default/files"]
        volumes: { files: {} }

        """
    private static let preparation = """
        Redmine::DefaultData::Loader.load('en'); Setting.rest_api_enabled = '1'; Setting.host_name = 'redmine.example'
        User.find(1).update!(password: 'of-the-drill', must_change_passwd: false)
        """

    let lab: TestLab

    func install(backingUpTo vault: Vault) async throws {
        try await lab.pushImages(recipe: "redmine/5")
        try lab.write("stacks/redmine.yaml", Self.compose)
        try await lab.succeed("secret", "set", "redmine-db", input: "of-the-tracker")
        let stack = """
              redmine:
                compose: stacks/redmine.yaml
                routes: { redmine.example: "web:3000" }
                env: { PASSWORD: !secret redmine-db }
                update: { when: notify, tags: x, window: "00:00-23:59" }

            """
        let postgres = "postgres:\n  members: 1\n  databases:\n    redmine: { password: !secret redmine-db }\n"
        try lab.edit("trivet.yaml", "\nstacks:\n", "\n\(postgres)\nstacks:\n\(stack)")
        try lab.append("\nbackup: \(vault.place)\n")
        try await lab.succeed("apply", "--yes", "--skip", "backups")
        try await lab.succeed("backup", "init", "--yes")
        try await lab.succeed(
            "exec",
            "redmine_web",
            "--",
            "sh",
            "-c",
            #"cd /usr/share/redmine && bundle exec rails runner "$0""#,
            Self.preparation
        )
        try await lab.succeed("backup", "run")
        try await request("POST", "projects.json", #"{"project": {"name": "Roof", "identifier": "roof"}}"#)
        let reply = try await request(
            "POST",
            "uploads.json?filename=leak.txt",
            "the gutter leaks",
            type: "octet-stream"
        )
        let token = String(try #require(reply.split(separator: "\"").last { $0.count > 30 }))
        let upload = #""uploads": [{"token": "\#(token)", "filename": "leak.txt"}]"#
        try await request("POST", "issues.json", #"{"issue": {"project_id": "roof", "subject": "Leak", \#(upload)}}"#)
    }

    func rehearseUpgrade() async throws {
        let migrations = try await rows("SELECT count(*) FROM schema_migrations")
        try await lab.pushImages(recipe: "redmine/6")
        let writer = Task { () -> Int in
            var written = 0
            while (try? await Task.sleep(for: .seconds(1))) != nil {
                // A request must not be cancelled, because its issue would then exist without being counted.
                _ = try await Task {
                    try await request("POST", "issues.json", #"{"issue": {"project_id": "roof", "subject": "Live"}}"#)
                }.value
                written += 1
            }
            return written
        }
        defer { writer.cancel() }
        try await lab.succeed("update", "--check", "redmine")
        let waiting = try await lab.update(of: "redmine_web", "is rehearsed", within: 600) { $0.new?.rehearsal != nil }
        #expect(waiting.new?.rehearsal?.hasSuffix("and its pages respond") == true, "\(waiting)")
        try await lab.succeed("copy", "redmine", "--image", "\(Self.image):6.0", "--database", "redmine", "--detach")
        try await lab.visitingCopy(of: "redmine") { address in
            try await Shell.run(
                Command("\(UnderTest.project)/scripts/helpers/browser", ["redmine", address], timeout: 900)
            ).expect(0)
        }
        writer.cancel()
        let written: Int = try await writer.value
        #expect(written > 10)
        #expect(
            try await rows("SELECT subject, count(*) FROM issues GROUP BY 1 ORDER BY 1") == [
                "Leak|1", "Live|\(written)",
            ]
        )
        #expect(try await rows("SELECT count(*) FROM schema_migrations") == migrations)
        #expect(try await rows("SELECT count(*) FROM schema_migrations", "--copy", "redmine") != migrations)
    }

    func restoreProject() async throws {
        let snapshots = { try await lab.succeed("volume", "snapshots", "redmine_files").output.contains("auto-") }
        // The agents make a snapshot at once if there is none, which saves a quarter of an hour.
        for name in try await lab.on("kestrel", "ls /srv/trivet/volumes/.snap | grep ^auto-").lines {
            try await lab.succeed("volume", "snapshot", "redmine_files", "--remove", name)
        }
        try await eventually("there is a new snapshot", within: .seconds(60), every: .seconds(1), snapshots)
        let before = "@\(Int(Date().timeIntervalSince1970) + 1)"
        try await Task.sleep(for: .seconds(2))
        try await request("DELETE", "projects/roof.json")
        #expect(try await lab.on("kestrel", "find /srv/trivet/volumes/redmine_files -type f").lines == [])
        try await lab.succeed("copy", "redmine", "--at", before, "--yes", "--detach")
        #expect(try await rows("SELECT name FROM projects", "--copy", "redmine") == ["Roof"])
        try await lab.succeed(
            "exec",
            "redmine-copy_web",
            "--",
            "grep",
            "-r",
            "gutter",
            "/var/lib/redmine/default/files"
        )
        try await lab.succeed("copy", "redmine", "--remove")
        try await lab.succeed("restore", "stack/redmine", "--at", before, "--replace", "--yes").says(
            "its snapshot from"
        )
        try await eventually("the attachment is back", within: .seconds(120), every: .seconds(2)) {
            try await request("GET", "attachments/download/1/leak.txt") == "the gutter leaks"
        }
    }

    private func rows(_ query: String, _ options: String...) async throws -> [String] {
        try await lab.run(["db", "shell", "redmine"] + options, input: "\\pset format unaligned\n\\t\n\(query);")
            .expect(0).lines
            .filter { !$0.hasPrefix("Output format") && !$0.hasPrefix("Tuples only") }
    }

    @discardableResult
    private func request(_ method: String, _ path: String, _ body: String = "", type: String = "json") async throws
        -> String
    {
        let headers = "-H 'Host: redmine.example' -H 'Content-Type: application/\(type)' -H 'X-Forwarded-Proto: https'"
        let data = body.isEmpty ? "" : "--data-binary @-"
        let result = try await lab.on(
            "kestrel",
            "curl -sSf -u admin:of-the-drill -X \(method) \(headers) \(data) 'http://127.0.0.1/\(path)'",
            input: body
        )
        guard result.succeeded else { throw Failure(.failed, "\(method) \(path) failed", words: result.errors) }
        return result.output
    }
}
