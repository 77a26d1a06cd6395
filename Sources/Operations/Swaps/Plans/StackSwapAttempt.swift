import DataStores
import Estate
import Planning
import Systems

/// One run of a ``StackSwap``, which keeps track of whether any data has changed.
struct StackSwapAttempt {
    private let swap: StackSwap
    private let hold: ServiceHold
    private let follower: BackupFollower
    private let report: Reporter
    /// The jobs that have been started, in the order of the dumps.
    private var jobs: [DumpJob] = []
    private var mayHaveChanged: Bool

    init(swap: StackSwap, hold: ServiceHold, follower: BackupFollower, report: @escaping Reporter) {
        self.swap = swap
        self.hold = hold
        self.follower = follower
        self.report = report
        mayHaveChanged = swap.survey.unfinished != nil
    }

    private var access: StoreAccess { hold.access }

    mutating func run() async throws {
        do {
            let waiting = try await loadDumps()
            await report("stopping the services; if this is interrupted, `\(hold.swap.command)` finishes it")
            try await hold.stop()
            try await swapDumps(thenLoading: waiting)
            for step in swap.steps { try await perform(step) }
            try await swap.record.store(for: swap.survey.data.stack, on: access.hosts)
        } catch {
            for job in jobs { await job.cancel() }
            throw await failures(after: error)
        }
        let failures = await hold.release()
        for index in jobs.indices { await jobs[index].finish() }
        guard failures.isEmpty else {
            let stack = swap.survey.data.stack
            let advice = "read `trivet logs \(stack)`, or return to the previous data with `\(swap.survey.undoCommand)`"
            let isUndo = hold.swap.command == swap.survey.undoCommand
            let what = "the data of \(stack) is in place, but not all its services run"
            throw Failures(all: failures + [Failure(.failed, what, next: isUndo ? "trivet logs \(stack)" : advice)])
        }
    }

    /// Loads one dump on each host while the stack still runs.
    ///
    /// - Returns: the other dumps. They must wait, because a host runs one job at a time.
    private mutating func loadDumps() async throws -> [BackupRestore] {
        var placed: [(dump: BackupRestore, host: String)] = []
        for dump in swap.dumps { placed.append((dump, try await host(of: dump))) }
        var waiting: [BackupRestore] = []
        for (dump, host) in placed {
            if jobs.contains(where: { $0.host == host }) {
                waiting.append(dump)
            } else {
                try await start(dump, on: host)
            }
        }
        for index in jobs.indices { try await jobs[index].awaitLoad(asking: swap.dialogue) }
        return waiting
    }

    private mutating func swapDumps(thenLoading waiting: [BackupRestore]) async throws {
        for index in jobs.indices { try await swapDump(at: index) }
        for dump in waiting {
            for index in jobs.indices { await jobs[index].finish() }
            try await start(dump, on: host(of: dump))
            try await jobs[jobs.count - 1].awaitLoad(asking: swap.dialogue)
            try await swapDump(at: jobs.count - 1)
        }
    }

    private func host(of dump: BackupRestore) async throws -> String {
        try await DumpJob.prepareHost(for: dump.item.service, among: access.hosts, command: hold.swap.command)
    }

    private mutating func start(_ dump: BackupRestore, on host: String) async throws {
        jobs.append(try await DumpJob(dump, on: host, of: access.hosts, follower: follower, report: report))
    }

    private mutating func swapDump(at index: Int) async throws {
        do {
            try await jobs[index].swap()
            mayHaveChanged = true
        } catch {
            if !error.isUnchanged { mayHaveChanged = true }
            throw error
        }
    }

    private mutating func perform(_ step: StackSwap.Step) async throws {
        let before = mayHaveChanged ? nil : try await step.store.existingItems(via: access)
        do {
            _ = try await step.store.prepare(step.replacement, via: access).run()
            mayHaveChanged = true
        } catch {
            // A swap can report an error although it has succeeded, so the names are checked.
            let isRefused = Failure.of(error).kind == .refused
            let after = isRefused ? try? await step.store.existingItems(via: access) : nil
            if after == nil || after != before { mayHaveChanged = true }
            throw error
        }
    }

    private func failures(after error: any Error) async -> Failures {
        var cause = (error as? DumpJob.Fault)?.cause ?? Failure.of(error)
        // The advice for a single item would bring the stack's data to different moments.
        cause.next = nil
        let (stack, command, undo) = (swap.survey.data.stack, hold.swap.command, swap.survey.undoCommand)
        guard mayHaveChanged else {
            let summary = Failure(
                cause.kind,
                "the data of \(stack) is unchanged",
                next: "run `\(command)` to try again"
            )
            return Failures(all: [cause, summary] + (await hold.release()))
        }
        let summary = Failure(
            cause.kind,
            "\(stack) stays stopped, because its data may be from different times",
            next: "run `\(command)` to finish"
                + (command == undo ? "" : ", or `\(undo)` to return to the previous data")
        )
        return Failures(all: [cause, summary])
    }
}
