import FoundationEssentials
import Hosts
import Planning
import Systems

/// Performs the steps of a ``CutOver`` on the estate's first host.
struct CutOverRunner: Sendable {
    /// The stored progress of an unfinished cut-over.
    private struct Record: Codable {
        var checkpoint: CutOver.Checkpoint
        var expectations: [PageExpectation]
    }

    var context: MoveContext

    private var app: String { context.request.app }
    private var server: String { context.request.server }
    private var old: OldApplication { OldApplication(context: context) }
    private var stack: MovedStack { MovedStack(context: context) }
    private var link: HostLink { HostLink(context: context) }
    private var target: TargetGuard {
        TargetGuard(files: MovedFiles(context: context), databases: DatabaseMove(context: context))
    }
    /// The record lies outside the link's directory, so that `--finish` does not remove it.
    private var recordPath: String { "\(context.home)_\(app).cutover" }

    /// Finishes or undoes an interrupted cut-over, and returns where the application runs.
    ///
    /// - Parameter lock: takes the estate's lock. It is called only if something was interrupted.
    func locate(lock: () async throws -> Void = {}) async throws -> MoveSide {
        let runs = try await stack.isRunning()
        let state = try await old.state()
        let situation = CutOver.Situation(oldServer: state, runsInEstate: runs, checkpoint: try stored()?.checkpoint)
        guard let recovery = CutOver.recovery(from: situation) else {
            let what = "\(app) may have different data in the estate and on the old server"
            throw Failure(.refused, what, words: "It runs in the estate, but has not moved there.", next: discarding)
        }
        if situation.isInterrupted {
            try await lock()
            context.say("a move of \(app) was interrupted: finishing or undoing it")
        } else if state == .moved, !runs {
            context.say("\(app) is paused in the estate; `trivet service resume` starts its services")
        }
        let restarted: [String] = state == .moved ? try await old.running() : []
        let outcome = await drive(recovery, isQuiet: !situation.isInterrupted).outcome
        if case .stopped(var failure) = outcome {
            failure.next = "\(failure.next ?? MoveContext.again). Or, \(discarding)"
            throw failure
        }
        let side = try location(after: outcome)
        if !restarted.isEmpty {
            context.say(
                "stopped units or containers that had been restarted on \(server): "
                    + "\(restarted.joined(separator: ", ")). Any data that they wrote there is not in the estate."
            )
        }
        return side
    }

    /// Moves the application to the request's target, and returns the length of the outage.
    func move() async throws -> Duration {
        var runner = self
        if context.request.isBack {
            runner.context.request.expectations = try await ReturnedPages(context: context).estateResponses()
        }
        let result = await runner.drive(CutOver(to: context.request.target), isQuiet: false)
        if result.outcome.side != context.request.target {
            try? await target.recordFailedCutOver()
            if context.request.isBack { context.say(unfinishedCopy) }
        }
        _ = try location(after: result.outcome)
        return result.outage
    }

    private var unfinishedCopy: String {
        "\(server) has an unfinished copy of \(app), so do not start it there. The files and tables that the copy has "
            + "replaced are kept there, in \(context.keptFiles) and in databases with `_replaced_` in their names."
    }

    private var discarding: String {
        "to replace its data in the estate, run `trivet service pause` for each of its services, then "
            + MoveContext.again
    }

    private func drive(_ cutOver: CutOver, isQuiet: Bool) async -> (outcome: CutOver.Outcome, outage: Duration) {
        var cutOver = cutOver
        var start = context.time.now()
        var end = start
        while let step = cutOver.next {
            if cutOver.failedAttempts > 0 { try? await context.time.sleep(.seconds(3)) }
            if step == .stop(context.request.source) { start = context.time.now() }
            do {
                if !isQuiet, let title = title(of: step) {
                    try await context.step(title) { try await perform(step) }
                } else {
                    try await perform(step)
                }
                cutOver.succeed()
            } catch {
                let failure = Failure.of(error, while: "the cut-over")
                context.say("  ! \(failure.what)")
                cutOver.fail(failure)
            }
            if step == .forward || step == .start(.oldServer) { end = context.time.now() }
        }
        return (cutOver.outcome, end - start)
    }

    private func title(of step: CutOver.Step) -> String? {
        switch step {
        case .stop(.oldServer): "stopped on \(server)"
        case .awaitEstateStopped: "stopped in the estate"
        case .copyFinalChanges: "final changes copied and verified"
        case .checkOldServer: context.request.rehearsal.routes.isEmpty ? "checked" : "its pages respond on \(server)"
        case .start(.oldServer): "started on \(server)"
        case .checkEstate: context.request.names.isEmpty ? "started" : "started, and its pages respond"
        case .forward: context.request.plan.web.isEmpty ? nil : "requests forwarded to the estate"
        default: nil
        }
    }

    private func perform(_ step: CutOver.Step) async throws {
        switch step {
        case .prepare:
            try context.recordIdle(context.request.target, time: nil)
            try await old.prepare()
            if !context.request.isBack { try await link.admitVisitors() }
            try await DatabaseMove(context: context).prepareOutage()
            // The files come last, because a new dump can take long and only the rows stay current by themselves.
            try await MovedFiles(context: context).copyChanges()
        case .record(let checkpoint): try await store(checkpoint)
        case .stop(.oldServer): try await old.stop()
        case .stop(.estate): try await stack.change(.pause)
        case .awaitEstateStopped: try await stack.awaitStopped()
        case .copyFinalChanges: try await target.copyFinalChanges()
        case .confirmOldServerStopped:
            guard try await old.running().isEmpty else {
                throw Failure(.refused, "\(app) was started on \(server) during the move", next: MoveContext.again)
            }
        case .start(.oldServer):
            try await old.start()
            try link.setForwarded(false)
            try OldCopyWatch(context: context).end()
            try context.changeRecord { record in
                record.hasMoved = false
                record.reviewed = nil
            }
        case .start(.estate): try await stack.change(.resume)
        case .checkEstate:
            try await stack.awaitRunning()
            try await MovedPages(context, expectations: stored()?.expectations ?? []).wait()
        case .tryOldServer: try await old.tryOut()
        case .checkOldServer: try await ReturnedPages(context: context).wait()
        case .forward: try await forward()
        case .cleanUp(let side):
            var leaving = context
            leaving.request.isBack = side == .estate
            try await DatabaseMove(context: leaving).dropReplicationUsers()
        }
    }

    private func forward() async throws {
        try link.setForwarded(true)
        try await old.forward()
        let progress = try stored()
        try context.changeRecord { record in
            record.hasMoved = true
            if record.idle?.side == .estate { record.idle = nil }
            if let progress, progress.checkpoint == .copied {
                record.frontPages = ReturnedPages.oldResponses(in: progress.expectations)
            }
        }
        try OldCopyWatch(context: context).begin()
    }

    private func location(after outcome: CutOver.Outcome) throws -> MoveSide {
        switch outcome {
        case .runs(let side): return side
        case .stopped(let failure): throw failure
        case .undone(let failure):
            context.say("the move was undone: \(app) runs in its previous location, where no data was changed")
            throw failure
        case .incomplete(let side, let cause, let problems):
            let failures: [Failure] = (cause.map { [$0] } ?? []) + problems
            let details: [String] = failures.flatMap { [$0.what, $0.words ?? ""] }
            throw Failure(
                .failed,
                "\(context.title(of: side)) has all data of \(app), but may not be serving it",
                words: details.joined(separator: "\n"),
                next: "fix these errors, then \(MoveContext.again)"
            )
        }
    }

    private func stored() throws -> Record? {
        try HostFile.read(recordPath).map { try JSONDecoder().decode(Record.self, from: Data($0)) }
    }

    private func store(_ checkpoint: CutOver.Checkpoint?) async throws {
        if let checkpoint {
            let expectations = try stored()?.expectations ?? context.request.expectations
            let bytes = try JSONEncoder().encode(Record(checkpoint: checkpoint, expectations: expectations))
            try HostFile.write(recordPath, Array(bytes), mode: "0600", owner: nil, group: nil)
        } else {
            try HostFile.remove(recordPath)
        }
        try await context.check(Command("sync", [context.linksDirectory]), "storing the progress of the move failed")
    }
}

extension CutOver.Outcome {
    /// The side that has the application's data, or nil if that is the side on which the cut-over began.
    fileprivate var side: MoveSide? {
        switch self {
        case .runs(let side), .incomplete(let side, _, _): side
        case .stopped, .undone: nil
        }
    }
}
