import Escaping
import Estate

/// Asks about everything else that can write to an application's data. After a move, it would keep feeding the old
/// copy. The evidence comes from the running server: its grants, connections, processes, logins and recent files.
extension Application {
    mutating func accountForOtherWriters(on old: OldServer, in estate: Estate) {
        let processes = withoutKnownCommands(OldProcess.all(of: old))
        decideOnAccounts(of: old.databases, clients: processes.filter { $0.use == .database })
        let users = decideOnProcesses(processes)
        guard isSite else { return }
        let uploaders = decideOnLogins(on: old, in: estate)
        let webUsers = sites.contents.flatMap(\.surroundings.users) + ["www-data"]
        let administrators = ["root"] + old.lines("host", "operator")
        let explained = Set(users + uploaders + webUsers + administrators + commands.map(\.user))
        for file in facts(.recent, on: old) where !explained.contains(file.value) {
            decide(MoveDecision.name("writer", for: file.value), Self.problem(withChanged: file, on: old))
        }
    }

    private static func problem(withChanged file: PathFact, on old: OldServer) -> String {
        let change = "The user \(file.value) has recently changed files such as \(file.source)"
        let tables = (old.found["packaged-cron"] ?? [:]).keys.sorted()
        guard let table = tables.first(where: { old.lines("packaged-cron", $0).contains(file.value) }) else {
            return "\(change), but Trivet found no job, service or login that does so. Find that program, and "
                + "\(workerSteps(for: nil))."
        }
        return "\(change), probably through \(table). That file belongs to a package, which does not move. If you "
            + "still need it, install it in the Dockerfile, add its data to `folders` in moving.json, and add a job."
    }

    /// Returns one fact for each value among those about the application's folders.
    func facts(_ kind: PathFact.Kind, on old: OldServer) -> [PathFact] {
        var seen: Set<String> = []
        return plan.folders.flatMap { old.facts(kind, about: $0.path) }.filter { seen.insert($0.value).inserted }
    }

    /// Leaves out the processes of the commands that move or have a decision.
    private func withoutKnownCommands(_ processes: [OldProcess]) -> [OldProcess] {
        let units = Set(commands.map { $0.place.replacingBytes(".timer", with: ".service") })
        let bootPaths = Set(commands.filter(\.runsAtBoot).flatMap { $0.parsed.paths(home: $0.home) })
        let startedAtBoot = Set(processes.filter { $0.use == .argument && bootPaths.contains($0.path) }.map(\.title))
        return processes.filter { !units.contains($0.unit) && !startedAtBoot.contains($0.title) }
    }

    /// - Parameter clients: the unknown processes that are connected to the database server.
    private mutating func decideOnAccounts(of databases: OldDatabases, clients: [OldProcess]) {
        for database in plan.databases {
            for account in databases.writers(of: database) {
                let hosts = databases.connections(of: account, to: database)
                guard let text = problem(with: account, of: database, hosts: hosts, clients: clients) else { continue }
                decide(MoveDecision.name("writer", for: "\(account) \(database)"), text)
            }
        }
    }

    /// - Parameter hosts: the hosts from which the account is connected.
    private func problem(with account: String, of database: String, hosts: [String], clients: [OldProcess]) -> String? {
        let user = account.bytes(before: "@")
        let isLocal = hosts.allSatisfy { $0 == "localhost" || $0.hasBytePrefix("127.") }
        var evidence = hosts.isEmpty ? "" : "It is connected from \(hosts.joined(separator: ", ")). "
        if !hosts.isEmpty, !clients.isEmpty {
            evidence += "The server's other clients are \(clients.map(\.title).joined(separator: "; ")). "
        }
        if logins.contains(where: { $0.user == user }) {
            guard isSite, !hosts.isEmpty, !isLocal || !clients.isEmpty else { return nil }
            return "Another program seems to use the site's database account \(account), which the move locks. "
                + "\(evidence)If it is still needed, \(Self.workerSteps(for: nil))."
        }
        let entry = "\(user): { password: !secret \(Paths.slug(user.lowercased()))-db, writes: [\(database)] }"
        return "The database account \(account) may write to \(database), and is in none of the settings. \(evidence)"
            + "If a program uses it, add `\(entry)` under `database.users`. Then \(Self.workerSteps(for: nil))."
    }

    /// - Returns: the users of the processes that got a decision.
    private mutating func decideOnProcesses(_ processes: [OldProcess]) -> [String] {
        let folders = directories
        let using = processes.filter { process in
            !process.isIdleShell && folders.contains { Paths.isWithin(process.path, $0) }
        }
        for (title, uses) in Dictionary(grouping: using, by: \.title).sorted(by: { $0.key < $1.key }) {
            let evidence = uses.first { $0.use == .writes }.map { "has \($0.path) open for writing" }
            decide(
                MoveDecision.name("process", for: title),
                "The process \(title) \(evidence ?? "uses \(uses[0].path)"), and keeps running on the old server. "
                    + "If it is still needed, \(Self.workerSteps(for: nil))."
            )
        }
        return using.map(\.user)
    }
}
