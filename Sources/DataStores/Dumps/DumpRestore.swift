import Engines
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems
import Timeouts

/// Restores the dump of a stack's database server. It loads the dump beside the current data, backs that data up, and
/// swaps the two. See docs/internals/backups.md, "Databases in stacks".
struct DumpRestore {
    private static let unchanged = BackupCommands.Status.unchanged

    let restore: BackupRestore
    let context: JobContext

    private var log: JobLog { context.log }
    private var markers: DumpMarkers { DumpMarkers(root: context.places.root) }
    private var service: String { restore.item.service }

    func run() async throws {
        try await markers.withJobDirectory(restore.into, in: context) { _ in
            log.stage(.loading, "loading the dump beside the current data")
            let trial = try await JobFailure.reporting(Self.unchanged) { try await makeTrial() }
            let swap = DumpSwap(trial: trial, previous: restore.previousDump, aside: Self.asideName)
            let prepared: Preparation
            do {
                prepared = try await prepare(trial)
            } catch {
                await Task { [server = trial.server] in try? await server.discardLoad() }.value
                throw JobFailure(error, status: Self.unchanged)
            }
            try await replaceData(with: swap, prepared.method)
            await finish(swap, prepared)
        }
    }

    private struct Preparation {
        let method: DumpTrial.Outcome.Method
        /// Whether the backup of the current data has everything, which MariaDB's versioned tables prevent.
        let isPreviousComplete: Bool
    }

    private static var asideName: String { "trivet_replaced_" + TaskClock.date.ISO8601Format().filter(\.isNumber) }

    private func makeTrial() async throws -> DumpTrial {
        let server = try await ContainerServer.find(service, in: context)
        let dump = try await SavedDump(.id(restore.snapshot.id), file: restore.snapshot.folder, in: context.repository)
        let contents = dump.contents
        guard contents.engine == server.engine.rawValue else {
            throw JobFailure("the dump is for \(contents.engine), but \(service) runs \(server.engine.rawValue)")
        }
        guard contents.tables > 0 else { throw JobFailure("the dump has no tables; choose an earlier one with --at") }
        let databases = contents.databases.compactMap { String(validating: $0, as: UTF8.self) }
        guard databases.count == contents.databases.count else {
            throw JobFailure("a database's name is not valid UTF-8; load the output of `trivet backup dump` by hand")
        }
        return DumpTrial(dump: dump, databases: databases, server: server, context: context)
    }

    /// Does everything that comes before the first change to the current data.
    private func prepare(_ trial: DumpTrial) async throws -> Preparation {
        let loaded = try await trial.run()
        await report(loaded, of: trial)
        if restore.awaitsStop == true { try await awaitStop() }
        log.stage(.saving, "backing up the current data")
        let warnings: [String]
        do {
            warnings = try await DumpBackup(item: restore.previousDump, context: context).save(from: trial.server)
        } catch {
            throw JobFailure("the current data could not be backed up\n\(JobFailure(error).words)")
        }
        guard try markers.claim(.decided, of: restore.into) else { throw JobFailure("the restore was cancelled") }
        let lacksHistory = warnings.contains { $0.hasBytePrefix("\(BackupRecord.warningPrefix)the history ") }
        return Preparation(method: loaded.method, isPreviousComplete: !lacksHistory)
    }

    private func report(_ loaded: DumpTrial.Outcome, of trial: DumpTrial) async {
        if case .overwrite(let obstacle) = loaded.method {
            log.warn("the stack stays stopped while the dump is loaded again under its own names: \(obstacle)")
        }
        let current = try? await trial.server.count(existing: trial.databases)
        let losesRows = loaded.count.rows < ((current?.rows ?? 0) + 1) / 2
        let comparison = current.map { ", against \($0) now" } ?? ""
        log.stage(losesRows ? .smaller : .loaded, "the dump loads: \(loaded.count)\(comparison)")
    }

    /// Waits until the command line has stopped the stack's other services.
    private func awaitStop() async throws {
        let deadline = TaskClock.now + TimeoutFactor.stretch(.seconds(1800))
        while !markers.has(.stopped, restore.into) {
            guard TaskClock.now < deadline else {
                throw JobFailure("the stack's services were not stopped within half an hour")
            }
            try await TaskClock.sleep(for: .milliseconds(200))
        }
    }

    /// An interrupted swap goes on inside the container, so it leaves the marker and the loaded databases in place.
    private func replaceData(with swap: DumpSwap, _ method: DumpTrial.Outcome.Method) async throws {
        log.stage(.swapping, "putting the dump into place")
        let marker = markers.unfinishedRestore(on: swap.trial.server)
        let earlierBackup = HostFile.text(marker)?.bytes(before: "\n")
        if let earlierBackup {
            log.warn("an earlier restore did not finish; the data from before it is in \(earlierBackup)")
        } else {
            try await JobFailure.reporting(Self.unchanged) {
                try HostFile.write(marker, Array("\(swap.previous)\n".utf8))
            }
        }
        do {
            try await swap.run(method)
        } catch let undone as DumpSwap.Undone {
            if earlierBackup == nil { try? HostFile.remove(marker) }
            try? await swap.trial.server.discardLoad()
            try? await swap.dropAside()
            throw JobFailure(undone.cause, status: Self.unchanged)
        } catch {
            throw JobFailure(error, status: 1)
        }
        try HostFile.remove(marker)
    }

    /// The restored data is in place, so nothing here fails the restore.
    private func finish(_ swap: DumpSwap, _ prepared: Preparation) async {
        let server = swap.trial.server
        if case .failure(let error) = await Result.of({ try await server.run("after_swap", swap.trial.databases) }) {
            log.warn("the step after the swap failed: \(Self.firstLine(of: error))")
        }
        // An older dump may be much smaller than the newest one.
        try? markers.acceptSmallerDump(of: service)
        log.stage(.swapped, "testing the backup of the replaced data")
        try? await server.discardLoad()
        if case .overwrite = prepared.method, server.engine == .mariadb { return }
        await dropReplacedData(of: swap, prepared)
    }

    /// Drops the replaced data from the server, but only if its backup has all rows and loads.
    private func dropReplacedData(of swap: DumpSwap, _ prepared: Preparation) async {
        let place = "in the databases \(swap.aside)_*"
        let staying = "the replaced data stays on the server, \(place); drop them when you no longer need them"
        guard prepared.isPreviousComplete else { return log.warn(staying) }
        do {
            try await swap.testPrevious()
        } catch {
            log.warn(staying)
            return log.warn("\(swap.previous) failed its test: \(Self.firstLine(of: error))")
        }
        do { try await swap.dropAside() } catch { log.warn(staying) }
    }

    private static func firstLine(of error: any Error) -> String { JobFailure(error).words.bytes(before: "\n") }
}
