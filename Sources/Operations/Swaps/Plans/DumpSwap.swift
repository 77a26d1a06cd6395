import DataStores
import Planning
import Systems

/// Follows the job that restores a dump, and stops the stack's other services only while the job swaps the data.
///
/// One job does both the load and the swap, so no other backup can start on its host while the services are stopped.
struct DumpSwap: Workflow {
    let context: OperationContext
    let restore: BackupRestore
    let host: String
    let hold: ServiceHold
    /// Whether an earlier attempt still holds the services, and may have left the data incomplete.
    let isRetry: Bool

    /// Returns a message for the operator that describes the result.
    func run(by follower: BackupFollower, report: @escaping Reporter) async throws -> String {
        var job = try await DumpJob(restore, on: host, of: hold.access.hosts, follower: follower, report: report)
        do {
            try await job.awaitLoad(asking: dialogue)
            try await stopServices(for: job)
            try await job.swap()
        } catch let fault as DumpJob.Fault {
            throw await failures(fault.cause, isUnchanged: fault.isUnchanged)
        }
        let outcome = "\(restore.item) is restored; to undo this, \(undoAdvice)"
        let failures = await hold.release()
        await job.finish()
        guard failures.isEmpty else {
            await report(outcome)
            throw Failures(all: failures)
        }
        return outcome
    }

    private func stopServices(for job: DumpJob) async throws {
        do {
            try await hold.stop { say("\($0) is stopped; if this is interrupted, `\(hold.swap.command)` finishes it") }
        } catch {
            throw await job.abandon(after: error, mayHaveSwapped: false)
        }
    }

    /// A repeated restore may have backed up incomplete data, so its own backup is not the one to return to.
    private var undoAdvice: String {
        guard isRetry else { return "run `trivet restore \(restore.previousDump) --replace`" }
        return "restore the first attempt's `dump/\(restore.item.service)@before-…` from `trivet backup list`"
    }

    /// Starts the services again if the data is known to be whole, and describes the way forward.
    private func failures(_ cause: Failure, isUnchanged: Bool) async -> Failures {
        var failure = Failure(
            cause.kind,
            "\(restore.item.service) was not restored; its data is unchanged",
            host: host,
            words: cause.kind == .interrupted
                ? nil : [cause.what, cause.words].compactMap(\.self).joined(separator: "\n"),
            next: "run `\(hold.swap.command)` to try again, or choose another dump with --at"
        )
        if isUnchanged, !isRetry { return Failures(all: [failure] + (await hold.release())) }
        failure.what = "the restore of \(restore.item.service) did not finish, so its data may be incomplete"
        failure.next = "run `\(hold.swap.command)` to finish it. To return to the previous data, \(undoAdvice)"
        if !hold.names.isEmpty {
            let commands = hold.names.sorted().map { "trivet service resume \($0)" }.joined(separator: "; ")
            failure.what += " and its stack stays stopped"
            failure.next?.append(". To give up and start the stack, run `\(commands)`")
        }
        return Failures(all: [failure])
    }
}
