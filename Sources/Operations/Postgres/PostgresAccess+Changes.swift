import Estate
import Planning
import Systems

extension PostgresAccess {
    /// Restarts these members one after the other, or all when none is named. The primary comes last.
    package func restart(_ names: [String]) async throws {
        let primary = try await status().primary
        let chosen = names.isEmpty ? cluster.hosts : try names.map { try member($0).name }
        try await drive("trivet db restart") { driver in
            for host in chosen.filter({ $0 != primary }) + chosen.filter({ $0 == primary }) {
                say("\(host)  restarting PostgreSQL")
                try await driver.restart(host)
                say("\(host)  is ready again")
            }
        }
    }

    /// Makes a member the primary although Patroni cannot be sure that it has all commits.
    package func recover(from host: String) async throws {
        _ = try member(host)
        let status = try await status()
        if let primary = status.primary {
            throw Failure(
                .refused,
                "\(primary) is the primary, so PostgreSQL needs no recovery",
                next: "trivet db status"
            )
        }
        guard status.report(of: host)?.hasQuorum == true else {
            throw Failure(
                .refused,
                "\(host) cannot become the primary without a quorum of two members",
                next: "bring back another host. If none can return, save the data with `trivet db dump`, and see "
                    + "docs/guides/restore.md#recover-from-a-disaster"
            )
        }
        for problem in status.problems { say("  ! \(problem)") }
        say("Commits that only other members have will be lost, although applications were told that they succeeded.")
        try dialogue.agree("Make \(host) the primary?", otherwise: "nothing was done")
        try await drive("trivet db recover") { try await $0.forcePromotion(of: host) }
        say("\(host) is the primary. It accepts writes once a standby follows it; see `trivet db status`")
    }

    /// Drops a database or a user that the estate file no longer names.
    ///
    /// - Parameter confirm: asks the operator, and throws unless they agree.
    package func drop(_ name: String, isUser: Bool, confirm: () throws -> Void) async throws {
        let primary = try await primary()
        let contents = try await withClient(on: primary) { try await $0.contents() }
        guard !(isUser ? spec.allUsers.map(\.name) : spec.databases.map(\.name)).contains(name) else {
            let what = "\(name) is in the estate file, so the next `trivet apply` would create it again"
            throw Failure(.refused, what, next: "remove it from `postgres`, then run this again")
        }
        let kept = isUser ? contents.keptUsers(beside: spec) : contents.keptDatabases(beside: spec)
        guard kept.contains(name) else {
            throw Failure.unknown("there is no such \(isUser ? "user" : "database")", [name], among: kept)
        }
        if !isUser {
            say("The database \(name) and all its data will be deleted. Only a dump or a backup can restore it.")
        }
        try confirm()
        try await withClient(on: primary) { isUser ? try await $0.drop(role: name) : try await $0.drop(database: name) }
        say("\(name) was dropped")
    }

    private func drive(_ command: String, _ body: @Sendable (PostgresDriver) async throws -> Void) async throws {
        try await connections.withAll(estate.hosts) { sessions in
            try await lock(sessions, for: command)
            let facts = sessions.reachable.reduce(into: [String: Facts]()) { $0[$1] = sessions.facts(of: $1) }
            let work = StepContext(hosts: sessions, report: { say($0) }, time: time)
            try await body(PostgresDriver(PostgresGoal(estate, spec, facts: facts), work))
        }
    }
}
