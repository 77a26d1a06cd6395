import AgentAPI
package import Engines
import Escaping
import Estate
package import Planning
package import Systems
import Trust
import Workspace

/// Queries the agents about backups, and sends them backup and restore requests.
package struct BackupClient: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func report() async throws -> EstateBackups {
        let report: EstateBackups = try await dialogue.withProgressLine("asking the hosts about their backups") { _ in
            try await agents.get(BackupsAPI.estate)
        }
        guard report.settings != nil else { throw try missing() }
        return report
    }

    /// Returns the error for hosts without backup settings: backups are either not configured or not set up yet.
    private func missing() throws -> Failure {
        guard try workspace.draft().backup == nil else { return EstateBackups.awaitsSetupFailure }
        return Failure(
            .invalid,
            "the estate has no backups",
            next: "add `backup: sftp:box@backup.example:/trivet` to the estate file, then run `\(EstateBackups.setup)`"
        )
    }

    /// Returns the items that the operator means by a name. The name of a stack means all its data, unless an item has
    /// that name too.
    package func find(_ text: String, among items: [BackupItem]) async throws -> [BackupItem] {
        var found = BackupItem.named(text, among: items)
        if found.isEmpty, let stack = try await stack(named: text) { found = items.filter(stack.contains) }
        guard found.isEmpty else { return found }
        throw Failure(.invalid, "nothing called `\(text)` is backed up", next: "run `trivet backup` to list the names")
    }

    func find(_ texts: [String], among items: [BackupItem]) async throws -> [BackupItem] {
        var found: [BackupItem] = []
        for text in texts { found += try await find(text, among: items) }
        return found.unique
    }

    /// Returns the data of the stack that is called `NAME` or `stack/NAME`, or nil if there is no such stack.
    func stack(named text: String) async throws -> StackData? {
        let name = text.trimmingBytePrefix(StackData.prefix)
        guard try workspace.draft().stack(named: name) != nil else { return nil }
        let design = try await workspace.intent()
        return design.stacks.first { $0.name == name }.map { StackData($0, in: design.estate) }
    }

    package func wish(_ items: [BackupItem]) async throws -> [HostBackups.BackupRequest] {
        try await agents.send(BackupsAPI.request, items, to: hosts(), within: 30)
    }

    /// Runs each restore on a suitable host.
    ///
    /// - Parameters:
    ///   - skipsPresent: whether data that already exists under the new name counts as restored.
    ///   - replayAdvice: the next step if a point-in-time restore fails, in place of that for a single database.
    func restore(_ restores: [BackupRestore], skipsPresent: Bool, replayAdvice: String? = nil) async throws {
        let hosts = try await report().hosts
        let first = try workspace.estate().hosts.first?.name
        try await follow(hosts.map(\.host)) { follower, report in
            var restorer = Restorer(follower, isAll: skipsPresent, report: report)
            restorer.replayAdvice = replayAdvice
            try await restorer.run(restores, on: hosts, first: first)
        }
    }

    /// Runs the job on the least loaded host and waits for it to finish.
    func perform(_ job: BackupJob) async throws -> BackupRecord {
        var able = try await report().hosts.filter { host in job.item.map(host.offers.contains) ?? true }
        // A restore replays the longest log, so its test does too.
        if job.item?.kind == .postgresBase, let start = able.compactMap(\.postgresChanges).min() {
            able = able.filter { $0.postgresChanges == start }
        }
        guard let host = able.min(by: { $0.burden < $1.burden })?.host else {
            throw Failure(
                .refused,
                "no host can run this backup job now",
                next: "run `trivet status` to see what is wrong"
            )
        }
        return try await follow([host]) { follower, _ in try await follower.perform(job, on: host) }
    }

    /// Follows the backup jobs on these hosts. Ctrl-C stops the progress display, but not the jobs.
    func follow<Value: Sendable>(
        _ names: [String],
        _ body: @Sendable (BackupFollower, @escaping Reporter) async throws -> Value
    ) async throws -> Value {
        let interrupts = dialogue.catchInterrupts(isWatching: true)
        let chosen = try hosts().filter { names.contains($0.name) }
        return try await dialogue.withProgressLine("waiting for the hosts") { (ticker: ProgressTicker) -> Value in
            try await connections.withAll(chosen) { sessions in
                let follower = BackupFollower(sessions.reconnecting, time: time, stopping: { interrupts.stopping }) {
                    ticker.set($0)
                }
                return try await body(follower) { text in
                    ticker.pause()
                    say(text)
                }
            }
        }
    }

    /// The complete backups, the newest first.
    package func snapshots() async throws -> [Restic.Snapshot] { BackupCatalog(try await listSnapshots()).complete }

    /// All backups, including partial ones.
    package func catalog() async throws -> BackupCatalog {
        async let known: EstateBackups? = try? await agents.get(BackupsAPI.estate)
        let snapshots = try await listSnapshots()
        let records: [BackupRecord] = await known?.records ?? []
        return BackupCatalog(snapshots, records: records)
    }

    /// Returns how far back each database can be restored, or nil if the repository cannot be listed now.
    package func restoreRanges(in report: EstateBackups) async -> [BackupItem: RestoreRange]? {
        let items = report.items.filter { RestoreRange.kinds.contains($0.kind) }
        guard !items.isEmpty else { return [:] }
        guard report.listing?.problem == nil else { return nil }
        var command = BackupCommands.listSnapshots(items.flatMap { ["--tag", $0.rawValue] })
        // The rest of the report matters most when the backup server hangs.
        command.timeout = 15
        guard let result = try? await run(command), let snapshots = try? Restic.Snapshot.list(result.output) else {
            return nil
        }
        return report.restoreRanges(among: snapshots)
    }

    private func listSnapshots() async throws -> [Restic.Snapshot] {
        do {
            let listing: CommandResult = try await dialogue.withProgressLine("listing the backups") { _ in
                try await run(BackupCommands.listSnapshots())
            }
            return try Restic.Snapshot.list(listing.output)
        } catch let failure as Failure where failure.kind == .failed {
            // The hosts lack Trivet's restic wrapper script, so report that backups are not set up.
            throw try missing()
        }
    }

    /// Adds the recovery sheet's key to the repository.
    func admit(_ line: RecoveryKey) async throws {
        var command = BackupCommands.addKey
        command.input = line.password.reveal()
        try await run(command)
    }

    /// Runs a restic command on any reachable host.
    @discardableResult
    func run(_ command: Command) async throws -> CommandResult {
        let target = try workspace.draft().backup.map { "\($0.target)" } ?? ""
        return try await connections.withAny(hosts(), fallback: false) { session in
            let result = try await session.run(command)
            guard !result.succeeded else { return result }
            throw Failure(
                .refused,
                "restic failed on the repository \(target)",
                host: session.name,
                words: Restic.words(Failure.tail(result.errors.isEmpty ? result.output : result.errors, lines: 4)),
                next: "run `trivet backup init` to create the repository; it is safe to run again"
            )
        }
    }

    private func hosts() throws -> [Host] { try workspace.draft().hosts }
}
