import AgentAPI
import DataStores
import Escaping
import Hosts
import Planning
import Systems

/// Steers the job that restores a dump. The job loads the dump beside the current data, and swaps the two on a signal.
struct DumpJob: Sendable {
    let host: String
    private let restore: BackupRestore
    /// The next step after a failure that has left the data unchanged.
    private let advice: String
    private let access: SwapAccess
    private let line: any ProgressLine
    private let follower: BackupFollower
    private let run: BackupFollower.Run
    private var shownWarnings: [String] = []

    /// Starts the job.
    init(_ restore: BackupRestore, on host: String, advice: String, via access: SwapAccess) async throws {
        let line: any ProgressLine = access.dialogue.makeProgressLine()
        defer { line.finish() }
        let follower = BackupFollower(access.hosts, time: access.time, stopping: { access.isStopping }) {
            line.show($0)
        }
        run = try await follower.start(.restore(restore), on: host)
        self.restore = restore
        self.host = host
        self.advice = advice
        self.access = access
        self.line = line
        self.follower = follower
    }

    /// Waits until the dump has loaded. If it has far fewer rows than the server, the operator must agree.
    mutating func awaitLoad() async throws {
        do {
            let record = try await watch { $0.stage?.awaitsStop == true }
            guard record.isRunning, let stage = record.stage else { throw Failure(.refused, record.problem ?? "") }
            access.say(stage.text.visible)
            let question = "The dump has less than half of the rows. Replace them anyway?"
            try access.dialogue.agree(question, otherwise: "you declined", unless: !stage.losesRows)
        } catch {
            throw failure(error, isUnchanged: true)
        }
    }

    /// Puts the loaded dump into place. The services that use the server must have stopped.
    mutating func swap() async -> SwapResult {
        // A signal without a response may have arrived.
        var isSignalled = true
        do {
            // The signal fails only if the job has stopped waiting for it.
            isSignalled = try await access.hosts.runJob(DumpSignal.proceed(restore), on: host)
            let record = try await watch { $0.stage?.isSwapped == true }
            guard record.stage?.isSwapped != true else { return .changed(nil) }
            // The log of a host that has lost power may lack its last stage.
            let endedEarly = record.status != nil && record.stage?.hasBegunToSwap != true
            let isUnchanged = !isSignalled || endedEarly || record.status == BackupCommands.Status.unchanged
            return result(after: Failure(.refused, record.problem ?? ""), isUnchanged: isUnchanged)
        } catch {
            let isCancelled = await cancel()
            return result(after: error, isUnchanged: isCancelled || !isSignalled)
        }
    }

    /// Shows the warnings of the job's clean-up, which ends without the command line too.
    mutating func finish() async { _ = try? await watch { _ in false } }

    /// Ends the job, and returns whether that happened before its swap began.
    @discardableResult
    func cancel() async -> Bool { (try? await access.hosts.runJob(DumpSignal.cancel(restore), on: host)) == true }

    private mutating func watch(until isFarEnough: (BackupRecord) -> Bool) async throws -> BackupRecord {
        defer { line.finish() }
        let record = try await follower.watch(run, until: isFarEnough)
        line.finish()
        for warning in record.warnings ?? [] where !shownWarnings.contains(warning) {
            access.say("  ! \(warning)".visible)
        }
        shownWarnings = record.warnings ?? []
        return record
    }

    private func result(after error: any Error, isUnchanged: Bool) -> SwapResult {
        let cause = failure(error, isUnchanged: isUnchanged)
        return isUnchanged ? .unchanged(after: cause) : .unknown(after: cause)
    }

    private func failure(_ error: any Error, isUnchanged: Bool) -> Failure {
        let cause = Failure.of(error, while: "restoring \(restore.item)")
        let service = restore.item.service
        let words: String = [cause.what, cause.words].compactMap(\.self).joined(separator: "\n")
        return Failure(
            cause.kind,
            isUnchanged ? "\(service) was not restored; its data is unchanged" : "restoring \(service) failed",
            host: host,
            words: cause.kind == .interrupted ? nil : words,
            next: isUnchanged ? advice : nil
        )
    }
}

extension DumpJob {
    /// Returns the host on which a dump can be loaded into the service, and ends a job that waits there for a command
    /// which has died. The caller holds the estate's lock, so no other command is alive.
    ///
    /// - Parameter command: the command that the operator runs to try again.
    static func prepareHost(for service: String, among hosts: any HostAccess, command: String) async throws -> String {
        let host = try await findHost(of: service, among: hosts)
        let report = try await hosts.ask(BackupsAPI.host, of: [host])
        guard report.loadsBeside == true else {
            throw Failure(
                .refused,
                "\(service) was not restored, because this host's agent is older and would overwrite the data at once",
                host: host,
                next: "run `trivet apply --skip stacks`, then `\(command)`"
            )
        }
        for record in report.records where record.isRunning {
            guard case .restore(let earlier) = record.job, earlier.awaitsStop == true else { continue }
            _ = try await hosts.runJob(DumpSignal.cancel(earlier), on: host)
        }
        return host
    }

    static func findHost(of service: String, among hosts: any HostAccess) async throws -> String {
        var places: [String] = []
        for host in hosts.reachable {
            let result = try await hosts.run(StackDumps.containers(of: service), on: host)
            places += result.lines.map { _ in host }
        }
        guard places.count == 1 else {
            throw Failure(
                .refused,
                "\(service) needs exactly one running container, but has \(places.count)",
                next: "check it with `trivet ps`; if it is paused, run `trivet service resume \(service)`"
            )
        }
        return places[0]
    }
}
