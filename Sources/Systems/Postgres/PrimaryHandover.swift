package import Planning

/// Moves the primary's role from one host to a standby, without losing a commit.
///
/// Patroni's own switchover sleeps for three seconds while nobody can write. This restarts Patroni instead, and deletes
/// its lock as soon as the server has shut down. By then the standbys have its whole log.
package struct PrimaryHandover: Sendable {
    private let host: String
    private let run: CommandRunner
    private let time: Stopwatch

    /// - Parameter run: runs a command on the primary's host.
    package init(from host: String, time: Stopwatch = Stopwatch(), run: @escaping CommandRunner) {
        self.host = host
        self.run = run
        self.time = time
    }

    /// Returns the new primary, or nil if the host is not the primary.
    @discardableResult
    package func perform() async throws -> String? {
        let etcd = EtcdClient(run: run)
        let server = try await PatroniClient(run: run).server()
        guard server.isPrimary, let lock = try await etcd.keys().leader, lock.value == host else { return nil }
        guard !server.synchronousStandbys.isEmpty else {
            throw Failure(.refused, "PostgreSQL has no standby that could take over", next: "trivet db status")
        }
        // Otherwise the shutdown would write all changed pages while the applications wait.
        try await PostgresClient(PostgresLogin(), run: run).query("CHECKPOINT;", within: 900)
        let stop = try await run(PostgresCommands.stepDown)
        guard stop.succeeded else {
            throw Failure(.failed, "stopping PostgreSQL's primary failed", words: Failure.tail(stop.errors))
        }
        // If this fails, Patroni deletes the lock itself a second later.
        _ = try? await etcd.commit(
            EtcdTransaction(key: PatroniKeys.leaderKey, value: nil, revisions: [PatroniKeys.leaderKey: lock.revision])
        )
        return try await time.poll(within: .seconds(30), every: .milliseconds(200)) {
            let leader = try? await etcd.keys().leader?.value
            return leader == nil || leader == host ? .waiting(nil) : .done(leader)
        } late: { _ in
            throw Failure(.timeout, "no standby has taken over from PostgreSQL's primary", next: "trivet db status")
        }
    }
}
