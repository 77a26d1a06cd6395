import EngineTypes
import Escaping
import Estate
import Planning

extension Adoption {
    private static let heading = "# Migrating from "

    /// This server's part of `MOVING.md`.
    package var report: String {
        let ordered = entries.sorted {
            ($0.obstacles.count, $0.outage, $0.name) < ($1.obstacles.count, $1.outage, $1.name)
        }
        let introduction = """
            \(Self.heading)\(login)

            First run `trivet apply`, which creates the new stacks in a paused state. Then move them one at a time, in
            this order. An open decision stops a move before the outage. Deal with it, and then pass its name to
            `trivet move` with `--accept`.

            """
        return introduction + ordered.map(Self.section).joined() + Self.list("## Left on the old server", rest)
    }

    /// Returns `MOVING.md` with this server's part replaced or appended. The other parts stay as they are.
    package func report(updating existing: String) -> String {
        let separator = "\n" + Self.heading
        var parts = ("\n" + existing).splitBytes(at: separator, keepingEmpty: true)
        let own = report.trimmingBytePrefix(Self.heading)
        if let index = parts.dropFirst().firstIndex(where: { $0.splitBytes(atAnyOf: "\r\n").first == login }) {
            parts[index] = own
        } else {
            parts.append(own)
        }
        return String(parts.joined(separator: separator).drop(while: \.isNewline))
    }

    private static func section(_ entry: Entry) -> String {
        if entry.hasMoved { return "\n## \(entry.name)\n\nThis application has moved to the estate.\n" }
        let head = "\n## \(entry.name)\n\nCreated from \(markdown(entry.origin)). \(ByteCount.text(entry.bytes))"
        guard entry.obstacles.isEmpty else { return "\(head).\n" + list("Not added:", entry.obstacles) }
        return [
            "\(head), about \(Age.text(entry.outage)) of outage: `trivet move \(entry.name)`\n",
            list("Migrated automatically:", entry.moves),
            list("To fix before the move:", Array(entry.decisions.dropFirst(entry.namedDecisions.count))),
            list("For you to decide:", entry.namedDecisions.map { "`\($0.name)`: \($0.text)" }),
            list("Notes:", entry.notes),
        ].joined()
    }

    private static func list(_ title: String, _ lines: [String]) -> String {
        lines.isEmpty ? "" : "\n\(title)\n\n" + lines.map { "- \(markdown($0))\n" }.joined()
    }

    /// Escapes markup and control characters, because report lines contain untrusted text from the old server.
    private static func markdown(_ line: String) -> String { Escape.markdown(line.visible) }

    /// Returns the size of each database whose password is in no application's settings.
    static func unclaimedDatabases(of old: OldServer, besides all: [Application], and moved: [MovedApplication])
        -> [String: Int]
    {
        let claimed = Set(all.flatMap(\.logins).map(\.database)).union(moved.flatMap(\.plan.databases))
        return old.databases.sizes.filter { !claimed.contains($0.key) }
    }

    /// Describes the databases, cron jobs and other items on the old server that belong to no application, and so are
    /// not migrated.
    func remains(of old: OldServer, besides all: [Application], and moved: [MovedApplication]) -> [String] {
        let engines = ["sshd", "apache2", "nginx", "mariadbd", "mysqld", "docker", "containerd", "systemd"]
        var rest = Self.unclaimedDatabases(of: old, besides: all, and: moved).keys.sorted().map {
            "the database \($0): no application's settings contain its password; "
                + "add it under `database.databases`, and migrate it with `trivet db follow \(login):\($0)`"
        }
        if let problem = old.databases.accessProblem { rest.append(problem) }
        let added = entries.filter(\.obstacles.isEmpty).map(\.name)
        let disabled = Set(all.filter { added.contains($0.name) }.flatMap(\.disabledCronPlaces))
        let commands = CronLine.all(of: old).filter { !$0.isPackaged && !disabled.contains($0.place) }
        rest += commands.map(\.summary)
        rest += ApacheSite.leftovers(of: old) + NginxSite.leftovers(of: old)
        rest += old.lines("host", "ports").filter { !engines.contains(where: $0.hasPrefix) }.map {
            $0.replacingBytes(" ", with: " at port ")
        }
        let stopped = old.docker("containers").filter {
            $0["State"]["Running"] != true && $0["Config"]["Labels"]["com.docker.swarm.task.id"] == .null
        }
        for container in stopped {
            let name = String((container["Name"].text ?? "").dropFirst())
            if moved.allSatisfy({ $0.plan.containers[name] == nil }) { rest.append("the stopped container \(name)") }
        }
        rest += (old.found["certificate"] ?? [:]).keys.sorted().map {
            "the certificate of \($0): change the DNS before \(old.lines("certificate", $0).joined())"
        }
        return rest
    }
}
