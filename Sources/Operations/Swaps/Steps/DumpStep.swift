import DataStores
import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Systems

/// Loads dumps beside the data of their stack's database servers, and then swaps them in.
///
/// One job does both the load and the swap, so no other backup can start on its host while the services are stopped.
/// A host runs one job at a time, so its further dumps are loaded only during the exchange.
struct DumpStep: SwapStep {
    private let dumps: [BackupRestore]
    /// The command that restores the same dumps.
    private let command: String
    private var jobs: [DumpJob] = []
    private var waiting: [BackupRestore] = []
    private var line: (any ProgressLine)?

    init(_ dumps: [BackupRestore], command: String) {
        self.dumps = dumps
        self.command = command
    }

    /// The preparation ends the jobs of commands that have died, which only the lock tells from those of live ones.
    var preparesUnderLock: Bool { true }

    func describe(via access: SwapAccess) async -> [String] {
        dumps.flatMap { (dump: BackupRestore) -> [String] in
            let (service, time) = (dump.item.service, LocalTime.zonedText(dump.snapshot.time))
            return [
                "  + the dump from \(time), loaded beside the current data of \(service)",
                "  + \(dump.previousDump): a backup of the current data",
                "  ~ \(service): replace its databases once the dump has loaded; the stack's other services stop for that",
            ]
        }
    }

    mutating func prepare(via access: SwapAccess) async throws {
        var hosts: [String] = []
        for dump in dumps { hosts.append(try await host(of: dump, access)) }
        for (dump, host) in zip(dumps, hosts) {
            if jobs.contains(where: { $0.host == host }) {
                waiting.append(dump)
            } else {
                try await start(dump, on: host, access)
            }
        }
        for index in jobs.indices { try await awaitLoad(at: index, access) }
    }

    /// Only the first dump can fail without a change.
    mutating func exchange(via access: SwapAccess) async throws -> SwapResult {
        guard !jobs.isEmpty else { return .unchanged(after: nil) }
        for index in jobs.indices {
            guard let fault = await swap(at: index) else { continue }
            let cause = failure(fault, at: index)
            return index == 0 && fault.isUnchanged ? .unchanged(after: cause) : .unknown(after: cause)
        }
        for dump in waiting {
            await finish(via: access)
            let index = jobs.count
            let place = try await host(of: dump, access)
            try await start(dump, on: place, access)
            try await awaitLoad(at: index, access)
            if let fault = await swap(at: index) { throw failure(fault, at: index) }
        }
        return .changed(nil)
    }

    func discard(via access: SwapAccess) async {
        for job in jobs { await job.cancel() }
    }

    mutating func finish(via access: SwapAccess) async {
        for index in jobs.indices { await jobs[index].finish() }
        line?.finish()
    }

    private func host(of dump: BackupRestore, _ access: SwapAccess) async throws -> String {
        try await DumpJob.prepareHost(for: dump.item.service, among: access.hosts, command: command)
    }

    private mutating func start(_ dump: BackupRestore, on host: String, _ access: SwapAccess) async throws {
        let line: any ProgressLine = self.line ?? access.dialogue.makeProgressLine()
        self.line = line
        let follower = BackupFollower(access.hosts, time: access.time, stopping: { access.isStopping }) {
            line.show($0)
        }
        let report: Reporter = { text in
            line.finish()
            access.say(text)
        }
        let job = try await DumpJob(dump, on: host, of: access.hosts, follower: follower, report: report)
        jobs.append(job)
    }

    private mutating func awaitLoad(at index: Int, _ access: SwapAccess) async throws {
        defer { line?.finish() }
        do { try await jobs[index].awaitLoad(asking: access.dialogue) } catch { throw failure(error, at: index) }
    }

    private mutating func swap(at index: Int) async -> DumpJob.Fault? {
        defer { line?.finish() }
        do { try await jobs[index].swap() } catch { return error }
        return nil
    }

    private func failure(_ fault: DumpJob.Fault, at index: Int) -> Failure {
        let (cause, service) = (fault.cause, jobs[index].restore.item.service)
        let words: String = [cause.what, cause.words].compactMap(\.self).joined(separator: "\n")
        return Failure(
            cause.kind,
            fault.isUnchanged ? "\(service) was not restored; its data is unchanged" : "restoring \(service) failed",
            host: jobs[index].host,
            words: cause.kind == .interrupted ? nil : words,
            next: fault.isUnchanged ? "run `\(command)` to try again, or choose another dump with --at" : nil
        )
    }
}
