import EngineTypes
import Escaping
import Estate
import Planning

extension Adoption {
    /// The migration report in Markdown, which is saved as `MOVING.md`.
    package var report: String {
        func list(_ title: String, _ lines: [String]) -> String {
            lines.isEmpty ? "" : "\n\(title)\n\n" + lines.map { "- \(Self.markdown($0))\n" }.joined()
        }
        let parts = entries.sorted {
            ($0.obstacles.count, $0.outage, $0.name) < ($1.obstacles.count, $1.outage, $1.name)
        }.map { entry in
            let head =
                "\n## \(entry.name)\n\nCreated from \(Self.markdown(entry.origin)). \(ByteCount.text(entry.bytes))"
            guard entry.obstacles.isEmpty else { return "\(head).\n" + list("Not added:", entry.obstacles) }
            return "\(head), about \(Age.text(entry.outage)) of outage: `trivet move \(entry.name)`\n"
                + list("Migrated automatically:", entry.moves) + list("For you to decide:", entry.decisions)
        }
        return
            "# Migrating from \(login)\n\nFirst run `trivet apply`, which creates the new stacks in a paused state. Then move them one at a time, in this order.\n"
            + parts.joined() + list("## Left on the old server", rest)
    }

    /// Escapes markup and control characters, because report lines contain untrusted text from the old server.
    private static func markdown(_ line: String) -> String { Escape.markdown(line.visible) }

    /// Describes the databases, cron jobs and other items on the old server that belong to no application, and so are
    /// not migrated.
    func remains(of old: OldServer, besides all: [Application]) -> [String] {
        let engines = ["sshd", "apache2", "nginx", "mariadbd", "mysqld", "docker", "containerd", "systemd"]
        var rest = old.databases.sizes.keys.sorted().filter { name in
            !all.contains { $0.logins.contains { $0.database == name } }
        }.map {
            "the database \($0): no application's settings contain its password; migrate it with `trivet db follow \(login):\($0)`"
        }
        rest += CronLine.all(of: old).filter { line in !all.contains { $0.plan.cron.contains(line.text) } }.map {
            "a cron job that runs `\($0.program)`"
        }
        rest += OldSite.all(of: old).map { $0.names[0] }.filter { name in !entries.contains { $0.routes.contains(name) }
        }.map { "the site \($0)" }
        rest += old.lines("host", "ports").filter { !engines.contains(where: $0.hasPrefix) }.map {
            $0.replacingBytes(" ", with: " at port ")
        }
        rest += old.lines("host", "timers").map { "the timer \($0)" }
        rest += old.docker("containers").filter {
            $0["State"]["Running"] != true && $0["Config"]["Labels"]["com.docker.swarm.task.id"] == .null
        }
        .map { "the stopped container \($0["Name"].text?.dropFirst() ?? "")" }
        rest += (old.found["certificate"] ?? [:]).keys.sorted().map {
            "the certificate of \($0): change the DNS before \(old.lines("certificate", $0).joined())"
        }
        return rest
    }
}
