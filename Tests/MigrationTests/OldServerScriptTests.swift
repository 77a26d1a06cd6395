import Hosts
import Planning
import TestSupport
import Testing

@testable import Migration

/// A directory with the files of an old server. Its daemons are stand-ins, and a file `broken-NAME` makes one fail.
private struct ScriptedServer {
    static let job = "*/5 * * * * cd /var/www/blog && php wp-cron.php > /tmp/$(date +\\%F)"
    static let crontab = "var/spool/cron/crontabs/www-data"
    static let site = "etc/apache2/blog.conf"
    static let rules = "etc/trivet-moving/blog.apache2"
    static let keys = "root/.ssh/authorized_keys"
    static let original = [
        crontab: "MAILTO=\"\"\n\(job)\n@daily other\n", keys: "ssh-ed25519 AAAA operator\n",
        site: "<VirtualHost *:80>\n    ServerName blog.example\n</VirtualHost>\n",
    ]

    let files: ScratchDirectory

    init() throws {
        files = try ScratchDirectory(Self.original)
        var plan = MovePlan()
        plan.web = ["apache2"]
        plan.cron = [Self.job]
        plan.accounts = ["blog@localhost"]
        plan.containers = ["cache": "always"]
        plan.units = ["plot.timer", "manual.service"]
        try files.write([
            "etc/trivet-moving/blog.sh": plan.oldScript(of: "blog", names: ["blog.example"], root: files.path),
            "etc/apache2/mods-enabled/rewrite.load": "", "etc/ssh/ssh_host_ed25519_key.pub": "key\n",
        ])
        let programs = [
            "apache2ctl": "echo '  (1) \(files[Self.site])'", "nginx": "exit 1", "pgrep": "exit 1",
            "systemctl": "echo \"$*\" >> \(files["units"]); [ \"$*\" != 'is-enabled -- plot.timer' ] || echo enabled",
            "a2enmod": "touch \(files["etc/apache2/mods-enabled/proxy.load"])", "docker": "", "mariadb": "",
        ]
        for (name, body) in programs {
            let script = "#!/bin/sh\n[ ! -e \(files["broken-" + name]) ] || exit 1\n\(body)\n"
            try files.write(["bin/\(name)": script], mode: "0755")
        }
    }

    /// Makes `manual.service` a group with the part `db@1.service`. The file `state` holds the state of that part.
    func addPart() throws {
        let script = """
            #!/bin/sh
            echo "$*" >> \(files["units"])
            case $* in
                *Id,ConsistsOf*manual.service) printf 'manual.service\\ndb@1.service\\n' ;;
                *ActiveState*db@1.service) cat \(files["state"]) ;;
                *ActiveState*) echo active ;;
            esac

            """
        try files.write(["bin/systemctl": script, "bin/sleep": "#!/bin/sh\n"], mode: "0755")
        try files.write(["bin/journalctl": "#!/bin/sh\necho owners do not match\n"], mode: "0755")
        try files.write(["bin/docker": "#!/bin/sh\n[ $1 != inspect ] || echo running:0\n"], mode: "0755")
        try files.write(["state": "active\n"])
    }

    func command(_ line: String) -> Command {
        Command(
            "sh",
            [files["etc/trivet-moving/blog.sh"], "eval", line],
            environment: ["PATH": "\(files["bin"]):/usr/bin:/bin", "SUDO_USER": "root"]
        )
    }

    /// Calls functions that must succeed, and returns the output of the last one.
    @discardableResult
    func call(_ lines: String...) async throws -> String {
        var output = ""
        for line in lines { output = try await Shell.check(command(line)).output }
        return output
    }
}

@Suite(.patientTimeouts) struct `The script on an old server` {
    @Test func `edits another user's crontab in a sticky directory, and keeps its owner and mode`() async throws {
        let server = try ScriptedServer()
        let path = server.files[ScriptedServer.crontab]
        // Only root can give the file away. For anybody else, the mode forbids writing to it.
        try await server.call("chmod 1730 \(HostFile.parent(of: path)); chmod 400 \(path); chown 33 \(path) || true")
        let before = try await server.call("stat -c '%u %g %a' \(path)")
        try await server.call("prepare")
        #expect(HostFile.text(path) == ScriptedServer.original[ScriptedServer.crontab])
        try await server.call("stop", "stop")
        #expect(HostFile.text(path) == "MAILTO=\"\"\n#moved \(ScriptedServer.job)\n@daily other\n")
        let after = try await server.call("start", "stat -c '%u %g %a' \(path)")
        #expect(HostFile.text(path) == ScriptedServer.original[ScriptedServer.crontab])
        #expect(after == before)
    }

    @Test func `stops timers and services, and later enables only those that were enabled`() async throws {
        let server = try ScriptedServer()
        try await server.call("prepare", "stop", "start")
        let lines = (server.files.text("units") ?? "").split(separator: "\n")
        let changes = lines.filter { line in ["stop", "start", "enable", "disable"].contains { line.hasPrefix($0) } }
        #expect(
            changes == [
                "stop -- manual.service", "disable -q --no-reload -- plot.timer", "stop -- plot.timer",
                "start -- manual.service", "enable -q -- plot.timer", "start -- plot.timer",
            ]
        )
    }

    @Test(arguments: ["mariadb", "docker"])
    func `serves the site again even if another part of the undo fails`(program: String) async throws {
        let server = try ScriptedServer()
        try await server.call("prepare", "stop")
        #expect(server.files.text(ScriptedServer.rules)?.contains("503") == true)
        try server.files.write(["broken-\(program)": ""])
        #expect(try await !Shell.run(server.command("start")).succeeded)
        #expect(server.files.text(ScriptedServer.rules) == "")
        #expect(server.files.text(ScriptedServer.crontab) == ScriptedServer.original[ScriptedServer.crontab])
        #expect(try await server.call("state") == "stopping\n")
        try HostFile.remove(server.files["broken-\(program)"])
        #expect(try await server.call("start", "state") == "")
    }

    @Test(arguments: ["apache2ctl", "docker"])
    func `finds a broken web configuration or a missing container before the outage`(program: String) async throws {
        let server = try ScriptedServer()
        try server.files.write(["broken-\(program)": ""])
        #expect(try await !Shell.run(server.command("prepare")).succeeded)
        #expect(server.files.text(ScriptedServer.site) == ScriptedServer.original[ScriptedServer.site])
    }

    @Test func `finishes by restoring every file if the application has moved back`() async throws {
        let server = try ScriptedServer()
        let leftovers = try await server.call(
            "admit 'key trivet-moving'",
            "prepare",
            "stop",
            "switch",
            "start",
            "finish"
        )
        for (path, text) in ScriptedServer.original { #expect(server.files.text(path) == text) }
        #expect(!server.files.has("etc/trivet-moving"))
        #expect(leftovers.contains("mods-enabled/proxy.load"))
        #expect(!leftovers.contains("rewrite.load"))
    }

    @Test func `finishes by keeping a moved site closed, and lists everything that remains`() async throws {
        let server = try ScriptedServer()
        let leftovers = try await server.call("admit 'key trivet-moving'", "prepare", "stop", "switch", "finish")
        #expect(server.files.text(ScriptedServer.keys) == ScriptedServer.original[ScriptedServer.keys])
        #expect(server.files.text(ScriptedServer.site)?.contains("IncludeOptional") == true)
        #expect(server.files.text(ScriptedServer.rules)?.contains("503") == true)
        for subject in [ScriptedServer.site, ScriptedServer.crontab, "blog.sh start", "blog@localhost", "rm -r"] {
            #expect(leftovers.contains(subject))
        }
    }

    @Test func `keeps other units from starting a stopped unit or its parts, until the application returns`()
        async throws
    {
        let server = try ScriptedServer()
        try server.addPart()
        let condition = "etc/systemd/system/db@1.service.d/trivet-moving.conf"
        let marker = "etc/trivet-moving/db@1.service.stopped"
        try await server.call("prepare")
        #expect(server.files.text(condition) == "[Unit]\nConditionPathExists=!\(server.files[marker])\n")
        #expect(!server.files.has(marker))
        try await server.call("stop", "switch")
        #expect(server.files.has(marker))
        #expect(server.files.text("units")?.contains("stop -- db@1.service") == true)
        #expect(try await server.call("running").contains("db@1.service"))
        #expect(try await server.call("finish").contains("db@1.service belongs to a moved application"))
        try await server.call("start")
        #expect(!server.files.has(marker))
        try await server.call("finish")
        #expect(!server.files.has("etc/systemd/system/db@1.service.d"))
    }

    @Test func `tries an application out without its visitors, jobs and timers`() async throws {
        let server = try ScriptedServer()
        #expect(try await server.call("prepare", "stop", "switch", "try_out", "state") == "moved\n")
        #expect(server.files.text(ScriptedServer.rules)?.contains("!trivet-rehearsal\nRewriteRule ^ - [R=503") == true)
        #expect(server.files.text(ScriptedServer.crontab)?.contains("#moved") == true)
        #expect(server.files.text("units")?.contains("start -- manual.service") == true)
        #expect(server.files.text("units")?.contains("start -- plot.timer") == false)
    }

    @Test(arguments: [("active", "failed", true), ("active", "inactive", true), ("failed", "failed", false)])
    func `notices a part of a unit that no longer runs, although the unit has started`(
        before: String,
        after: String,
        isFault: Bool
    ) async throws {
        let server = try ScriptedServer()
        try server.addPart()
        try server.files.write(["state": before])
        try await server.call("prepare", "stop", "switch")
        try server.files.write(["state": after])
        let faults = try await server.call("try_out", "faults")
        #expect(faults == (isFault ? "the unit db@1.service does not run\n" : ""))
        let started = try await Shell.run(server.command("start"))
        #expect(started.succeeded != isFault)
        #expect(started.errors.contains("owners do not match") == isFault)
    }
}
