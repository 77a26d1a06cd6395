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
    private let advice: String
    private var jobs: [DumpJob] = []
    private var waiting: [BackupRestore] = []

    /// - Parameter offersOtherDumps: whether the operator can choose another dump if one fails.
    init(_ dumps: [BackupRestore], command: String, offersOtherDumps: Bool = false) {
        self.dumps = dumps
        self.command = command
        advice = "run `\(command)` to try again" + (offersOtherDumps ? ", or choose another dump with --at" : "")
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
                jobs.append(try await DumpJob(dump, on: host, advice: advice, via: access))
            }
        }
        for index in jobs.indices { try await jobs[index].awaitLoad() }
    }

    /// Only the first dump can fail without a change.
    mutating func exchange(via access: SwapAccess) async throws -> SwapResult {
        guard !jobs.isEmpty else { return .unchanged(after: nil) }
        for index in jobs.indices {
            let result = await jobs[index].swap()
            if let error = result.error { return index == 0 ? result : .unknown(after: error) }
        }
        for dump in waiting {
            await finish(via: access)
            let (index, place) = (jobs.count, try await host(of: dump, access))
            jobs.append(try await DumpJob(dump, on: place, advice: advice, via: access))
            try await jobs[index].awaitLoad()
            if let error = await jobs[index].swap().error { throw error }
        }
        return .changed(nil)
    }

    func discard(via access: SwapAccess) async {
        for job in jobs { await job.cancel() }
    }

    mutating func finish(via access: SwapAccess) async {
        for index in jobs.indices { await jobs[index].finish() }
    }

    private func host(of dump: BackupRestore, _ access: SwapAccess) async throws -> String {
        try await DumpJob.prepareHost(for: dump.item.service, among: access.hosts, command: command)
    }
}
