package import Planning

/// Starts, restarts and promotes PostgreSQL's members from the operator's machine, and waits for the results.
package struct PostgresDriver: Sendable {
    static let hint =
        "see `trivet db status` and `journalctl -u patroni -u etcd` on its hosts, then run the same command again"

    let goal: PostgresGoal
    let work: StepContext

    package init(_ goal: PostgresGoal, _ work: StepContext) {
        self.goal = goal
        self.work = work
    }

    func runner(on host: String) -> CommandRunner { { [hosts = work.hosts] in try await hosts.run($0, on: host) } }
    func patroni(on host: String) -> PatroniClient { PatroniClient(run: runner(on: host)) }

    /// Starts Patroni. It waits for the server unless that may need members which have not started yet.
    func start(_ host: String, _ seen: ObservedPostgres) async throws {
        let version = seen.hosts[host]?.dataVersion ?? goal.version(on: host)
        try await run(PostgresCommands.startPatroni(version: version), on: host, "starting Patroni failed")
        let stopped = goal.cluster.hosts.filter {
            seen.hosts[$0].map { $0.dataVersion != nil && !$0.isPatroniRunning } == true
        }
        if seen.primary != nil || stopped.allSatisfy({ $0 == host }) { try await awaitServer(on: host) }
    }

    /// Restarts a member, or starts it if it is stopped. It refuses while another member is not ready.
    package func restart(_ host: String) async throws {
        let seen = await ObservedPostgres(of: goal, through: work.hosts)
        guard seen.hosts[host]?.isEtcdRunning == true, seen.hosts[host]?.isPatroniRunning == true else {
            try await run(Command("systemctl", ["start", PostgresNames.etcdUnit]), on: host, "starting etcd failed")
            return try await start(host, seen)
        }
        let unready = goal.cluster.hosts.filter { $0 != host && seen.hosts[$0]?.server?.isReady != true }
        guard unready.isEmpty || seen.hosts[host]?.server?.isReady != true else {
            let what =
                "PostgreSQL on \(host) was not restarted, because it is not ready on \(unready.joined(separator: " and "))"
            throw Failure(.refused, what, next: "trivet db status")
        }
        guard seen.hosts[host]?.server?.isReady == true else { return try await start(host, seen) }
        try await restart(host, handsOver: seen.primary == host && goal.cluster.isReplicated)
    }

    func restart(_ host: String, handsOver: Bool, forNewSettings: Bool = false) async throws {
        if forNewSettings {
            // Patroni reads new settings in its next cycle, and would otherwise start the server with the old ones.
            try await work.time.poll(within: .seconds(5), every: .milliseconds(200)) {
                (try? await patroni(on: host).server())?.needsRestart == true ? .done(()) : .waiting(nil)
            } late: { _ in
            }
        }
        do {
            if handsOver {
                let successor = try await PrimaryHandover(from: host, time: work.time, run: runner(on: host)).perform()
                if let successor { await work.report("\(successor) is the primary") }
            } else {
                try await patroni(on: host).restart()
            }
        } catch let failure as Failure {
            throw Failure(
                failure.kind,
                "restarting PostgreSQL failed: \(failure.what)",
                host: host,
                words: failure.words,
                next: Self.hint
            )
        }
        try await awaitServer(on: host)
    }

    /// Makes a standby the primary, although it may lack commits.
    package func forcePromotion(of host: String) async throws {
        try await patroni(on: host).forcePromotion(of: host)
        try await awaitServer(on: host)
    }

    /// Waits until a server is the primary, or a standby for which the primary's commits wait.
    func awaitServer(on host: String) async throws {
        var last: PostgresServer?
        var mostCopied = 0
        try await wait(for: "PostgreSQL on \(host)", within: .seconds(180)) {
            let server = try? await patroni(on: host).server()
            defer { last = server }
            if server?.isPrimary == true { return .done(()) }
            if server?.isStreaming == true, await isSynchronous(host) { return .done(()) }
            // A copy that fails begins again at once, so only a new record counts as progress.
            let copied = server?.state == "creating replica" ? await dataSize(on: host) : 0
            let isCopying = copied > mostCopied
            mostCopied = max(mostCopied, copied)
            let awaited = server.map { "PostgreSQL on \(host), which is \($0.isStreaming ? "catching up" : $0.words)" }
            return .waiting(
                awaited ?? "Patroni on \(host) to respond",
                isMoving: isCopying || server?.position != last?.position
            )
        }
    }

    private func dataSize(on host: String) async -> Int {
        (try? await work.hosts.run(PostgresCommands.dataSize, on: host))?.lines.first.flatMap { Int($0) } ?? 0
    }

    private func isSynchronous(_ host: String) async -> Bool {
        let others = work.hosts.reachable.filter { $0 != host && goal.cluster.hosts.contains($0) }
        let servers = await work.hosts.each(others) { try await patroni(on: $0).server() }.byHost
        // A primary outside the estate's members is about to leave, and may prefer the other standbys until then.
        return servers.values.first(where: \.isPrimary)?.synchronousStandbys.contains(host) ?? true
    }

    func wait(
        for subject: String,
        within timeout: Duration,
        next: String = hint,
        until check: () async throws -> PollResult<Void>
    )
        async throws
    {
        try await work.time.poll(
            within: timeout,
            every: .milliseconds(300),
            telling: { await work.report("waiting for \($0)") }
        ) {
            guard !work.isStopping() else {
                throw Failure(
                    .interrupted,
                    "interrupted while waiting for \(subject)",
                    next: "run the same command again"
                )
            }
            return try await check()
        } late: { awaited in
            throw Failure(.timeout, "timed out waiting for \(awaited.isEmpty ? subject : awaited)", next: next)
        }
    }

    func run(_ command: Command, on host: String, _ what: String) async throws {
        try await work.hosts.run(command, on: host, what, next: Self.hint)
    }
}
