import AgentAPI
package import Engines
import Estate
import Planning
package import Systems
import Trust
import Workspace

/// Backups as the agents see them, and orders to them.
package struct BackupClient: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func report() async throws -> EstateBackups {
        let report = try await agents.get(BackupsAPI.estate)
        guard report.settings != nil else { throw try missing() }
        return report
    }

    /// Why the hosts know of no backups.
    private func missing() throws -> Failure {
        guard try workspace.draft().backup == nil else { return EstateBackups.awaitsSetupFailure }
        return Failure(
            .invalid,
            "the estate has no backups",
            next: "write `backup: sftp:box@backup.example:/trivet` in the estate file, then `\(EstateBackups.setup)`"
        )
    }

    package func find(_ text: String, among items: [BackupItem]) throws -> [BackupItem] {
        let found = BackupItem.named(text, among: items)
        guard found.isEmpty else { return found }
        throw Failure(.invalid, "nothing called `\(text)` is saved", next: "`trivet backup` lists what is")
    }

    func wish(_ items: [BackupItem]) async throws -> [HostBackups.Wish] {
        try await agents.send(BackupsAPI.request, items, to: hosts(), within: 30)
    }

    /// Has the hosts restore these, each on a host that can.
    ///
    /// - Parameter skipsPresent: whether data that already exists under the new name counts as restored.
    func restore(_ restores: [BackupRestore], skipsPresent: Bool) async throws {
        let hosts = try await report().hosts
        let first = try workspace.estate().hosts.first?.name
        try await follow(hosts.map(\.host)) { follower, report in
            try await Restorer(follower, isAll: skipsPresent, report: report).run(restores, on: hosts, first: first)
        }
    }

    /// Has the host do it that has the least to do besides, and waits for its end.
    func perform(_ job: BackupJob) async throws -> BackupRecord {
        let able = try await report().hosts.filter { host in job.item.map(host.offers.contains) ?? true }
        guard let host = able.min(by: { $0.burden < $1.burden })?.host else {
            throw Failure(.refused, "no host can do it now", next: "`trivet status` tells what is wrong")
        }
        return try await follow([host]) { follower, _ in try await follower.perform(job, on: host) }
    }

    /// Follows what these hosts do; Ctrl-C ends nothing but that.
    func follow<Value: Sendable>(
        _ names: [String],
        _ body: @Sendable (BackupFollower, @escaping Reporter) async throws -> Value
    ) async throws -> Value {
        let interrupts = dialogue.catchInterrupts(isWatching: true)
        let line = dialogue.makeProgressLine()
        defer { line.finish() }
        let chosen = try hosts().filter { names.contains($0.name) }
        return try await connections.withAll(chosen) { sessions in
            let follower = BackupFollower(sessions.reconnecting, time: time, stopping: { interrupts.stopping }) {
                line.show($0)
            }
            return try await body(follower) { text in
                line.finish()
                say(text)
            }
        }
    }

    /// The complete backups, the newest first.
    package func snapshots() async throws -> [Restic.Snapshot] { BackupCatalog(try await listSnapshots()).complete }

    /// All backups, including partial ones.
    package func catalog() async throws -> BackupCatalog {
        let snapshots = try await listSnapshots()
        return BackupCatalog(snapshots, records: (try? await report())?.records ?? [])
    }

    private func listSnapshots() async throws -> [Restic.Snapshot] {
        do {
            return try Restic.Snapshot.list(try await run(BackupCommands.listSnapshots()).output)
        } catch let failure as Failure where failure.kind == .failed {
            // restic is not there, with which the hosts would save.
            throw try missing()
        }
    }

    /// The repository opens with the operator's line from now on.
    func admit(_ line: RecoveryLine) async throws {
        var command = BackupCommands.addKey
        command.input = line.password.reveal()
        try await run(command)
    }

    /// restic on any host.
    @discardableResult
    func run(_ command: Command) async throws -> CommandResult {
        let target = try workspace.draft().backup.map { "\($0.target)" } ?? ""
        return try await connections.withAny(hosts(), fallback: false) { session in
            let result = try await session.run(command)
            guard !result.succeeded else { return result }
            throw Failure(
                .refused,
                "the repository \(target) refused it",
                host: session.name,
                words: Restic.words(Failure.tail(result.errors.isEmpty ? result.output : result.errors, lines: 4)),
                next: "`trivet backup init` makes the repository, and may be run again"
            )
        }
    }

    private func hosts() throws -> [Host] { try workspace.draft().hosts }
}
