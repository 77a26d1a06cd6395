import AgentAPI
import DataStores
import Escaping
import Hosts
import Planning
import Systems

/// Steers the job that restores a dump. The job loads the dump beside the current data, and swaps the two on a signal.
struct DumpJob: Sendable {
    struct Fault: Error {
        var cause: Failure
        /// Whether the server is known to have its previous data.
        var isUnchanged: Bool
    }

    let restore: BackupRestore
    let host: String
    private let hosts: any HostAccess
    private let follower: BackupFollower
    private let report: Reporter
    private let run: BackupFollower.Run
    private var shownWarnings: [String] = []

    /// Starts the job.
    init(
        _ restore: BackupRestore,
        on host: String,
        of hosts: any HostAccess,
        follower: BackupFollower,
        report: @escaping Reporter
    ) async throws {
        self.restore = restore
        self.host = host
        self.hosts = hosts
        self.follower = follower
        self.report = report
        run = try await follower.start(.restore(restore), on: host)
    }

    /// Waits until the dump has loaded. If it has far fewer rows than the server, the operator must agree.
    mutating func awaitLoad(asking dialogue: any Dialogue) async throws(Fault) {
        let record = try await watch(mayHaveSwapped: false) { $0.stage?.awaitsStop == true }
        guard record.isRunning, let stage = record.stage else {
            throw Fault(cause: Failure(.refused, record.problem ?? ""), isUnchanged: true)
        }
        await report(stage.text.visible)
        let question = "The dump has less than half of the rows. Replace them anyway?"
        do {
            try dialogue.agree(question, otherwise: "you declined", unless: !stage.losesRows)
        } catch {
            throw await abandon(after: error, mayHaveSwapped: false)
        }
    }

    /// Puts the loaded dump into place. The services that use the server must have stopped.
    mutating func swap() async throws(Fault) {
        let isSignalled: Bool
        do {
            // The signal fails only if the job has stopped waiting for it.
            isSignalled = try await hosts.runJob(DumpSignal.proceed(restore), on: host)
        } catch {
            throw await abandon(after: error, mayHaveSwapped: true)
        }
        let record = try await watch(mayHaveSwapped: isSignalled) { $0.stage?.isSwapped == true }
        guard record.stage?.isSwapped != true else { return }
        // The log of a host that has lost power may lack its last stage.
        let endedEarly = record.status != nil && record.stage?.hasBegunToSwap != true
        let isUnchanged = !isSignalled || endedEarly || record.status == BackupCommands.Status.unchanged
        throw Fault(cause: Failure(.refused, record.problem ?? ""), isUnchanged: isUnchanged)
    }

    /// Shows the warnings of the job's clean-up, which ends without the command line too.
    mutating func finish() async {
        if let last = try? await follower.watch(run) { await showWarnings(of: last) }
    }

    /// Ends the job, and returns whether that happened before its swap began.
    @discardableResult
    func cancel() async -> Bool { (try? await hosts.runJob(DumpSignal.cancel(restore), on: host)) == true }

    func abandon(after error: any Error, mayHaveSwapped: Bool) async -> Fault {
        let isCancelled = await cancel()
        let cause = Failure.of(error, while: "restoring \(restore.item)")
        return Fault(cause: cause, isUnchanged: isCancelled || !mayHaveSwapped)
    }

    private mutating func watch(mayHaveSwapped: Bool, until isFarEnough: (BackupRecord) -> Bool) async throws(Fault)
        -> BackupRecord
    {
        do {
            let record = try await follower.watch(run, until: isFarEnough)
            await showWarnings(of: record)
            return record
        } catch {
            throw await abandon(after: error, mayHaveSwapped: mayHaveSwapped)
        }
    }

    private mutating func showWarnings(of record: BackupRecord) async {
        for warning in record.warnings ?? [] where !shownWarnings.contains(warning) {
            await report("  ! \(warning)".visible)
        }
        shownWarnings = record.warnings ?? []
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
