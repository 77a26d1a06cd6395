internal import Logging
internal import RouterProtocol

/// Measures how long `wsrep_sync_wait` takes on one member, so that sessions do not each find out by waiting.
///
/// It needs a connection of its own, because its statement can block for seconds.
struct LagWatch: Sendable {
    let watch: MemberWatch

    /// Longer than the members' `repl.causal_read_timeout`.
    private static let answerTimeout = Duration.seconds(5)

    func run() async {
        var connection: QueryConnection?
        while !Task.isCancelled, watch.fleet.bell(of: watch.index) != nil {
            let settings = watch.config.rules.settings.watch
            if watch.fleet.isReadableInCluster(watch.index) {
                await measure(&connection, deadline: .seconds(settings.deadline))
            } else {
                note(isLagging: false)
            }
            try? await Task.sleep(for: .seconds(settings.every))
        }
        connection?.close()
    }

    private func measure(_ connection: inout QueryConnection?, deadline: Duration) async {
        do {
            let open: QueryConnection
            if let connection { open = connection } else { open = try await watch.open(deadline) }
            connection = open
            try await ask(open, threshold: deadline / 4)
        } catch let error as ErrorAnswer where error.isWaitTimeout {
            note(isLagging: true)
        } catch {
            // `MemberWatch` reports a member that does not answer. Reads are correct whether or not it counts as lagging.
            connection?.close()
            connection = nil
        }
    }

    /// The member lags as soon as the threshold has passed, and until it answers within it.
    private func ask(_ connection: QueryConnection, threshold: Duration) async throws {
        let start = ContinuousClock.now
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask {
                try await Task.sleep(for: threshold)
                note(isLagging: true)
            }
            defer { tasks.cancelAll() }
            _ = try await connection.ask(SyncProbe.statement, within: Self.answerTimeout)
        }
        note(isLagging: start.duration(to: .now) >= threshold)
    }

    private func note(isLagging: Bool) {
        guard watch.fleet.view.members[watch.index].isLagging != isLagging else { return }
        watch.fleet.note(watch.index, isLagging: isLagging)
        watch.logger.info(
            isLagging ? "member lags" : "member has caught up",
            metadata: ["name": "\(watch.member.name)"]
        )
    }
}

extension ErrorAnswer {
    /// MariaDB gives the same error when a lock is not granted in time and when `wsrep_sync_wait` times out.
    var isWaitTimeout: Bool { code == 1205 }
}
