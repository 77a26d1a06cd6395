package import Planning

/// Decides the steps that take an application from one side of a move to the other, and what follows each failure.
///
/// A runner performs ``next`` and reports its result, until no step is left. A move becomes final when the old server
/// changes its own ``OldServerState``, which it does before any visitor can write on the new side. An earlier failure
/// undoes the move. Every step can be repeated.
package struct CutOver: Sendable, Equatable {
    package enum Step: Sendable, Hashable {
        /// Copies the latest changes while the application still runs.
        case prepare
        /// Stores the checkpoint on the estate's host, or removes it.
        case record(Checkpoint?)
        case stop(MoveSide)
        /// Waits until the application's containers in the estate have exited.
        case awaitEstateStopped
        /// Copies the remaining files and rows, and verifies them.
        case copyFinalChanges
        /// Fails if somebody has started the application on the old server during the copy.
        case confirmOldServerStopped
        /// Starts the application. The old server also serves its visitors again.
        case start(MoveSide)
        /// Waits until the pages in the estate respond as they did on the old server.
        case checkEstate
        /// Starts the application on the old server, which does not serve its visitors yet.
        case tryOldServer
        /// Waits until the application's programs run on the old server, and its pages respond there.
        case checkOldServer
        /// Makes the old web server forward its visitors to the estate.
        case forward
        /// Removes the replication account from the side that the application has left.
        case cleanUp(MoveSide)
    }

    /// The progress of an unfinished cut-over. Earlier releases stored none.
    package enum Checkpoint: String, Sendable, Codable {
        /// The application may be stopped, and its copy may be incomplete.
        case begun
        /// The estate has all data, and may have started the application.
        case copied
        /// The application has failed in the estate, and must be stopped there.
        case rejected
    }

    package enum Outcome: Sendable, Equatable {
        case runs(at: MoveSide)
        /// A step has failed, and nothing was undone.
        case stopped(Failure)
        /// A step has failed, and the application runs in its previous location.
        case undone(Failure)
        /// The side has all data, but some of the steps that put it into service have failed.
        case incomplete(at: MoveSide, cause: Failure?, problems: [Failure])
    }

    /// The number of attempts for each of the closing steps.
    package static let attempts = 3

    /// The steps whose failure ends the cut-over without an undo.
    private var preconditions: [Step] = []
    /// The steps whose failure undoes the cut-over.
    private var reversible: [Step] = []
    /// The steps that put `destination` into service. They continue past their own failures.
    private var closing: [Step]
    private var destination: MoveSide
    private var cause: Failure?
    private var refusal: Failure?
    private var problems: [Failure] = []
    /// The number of times that ``next`` has failed.
    package private(set) var failedAttempts = 0

    /// Begins to move an application that runs on the other side.
    package init(to target: MoveSide) {
        destination = target
        preconditions = [.prepare, .record(.begun)]
        let copying: [Step] = [.copyFinalChanges, .confirmOldServerStopped]
        switch target {
        case .estate:
            reversible = [.stop(.oldServer)] + copying + [.record(.copied), .start(.estate), .checkEstate]
            closing = Self.forwarding
        case .oldServer:
            reversible = [.stop(.estate), .awaitEstateStopped] + copying + [.tryOldServer, .checkOldServer]
            closing = [.start(.oldServer), .cleanUp(.estate), .record(nil)]
        }
    }

    init(settlingAt side: MoveSide, after preconditions: [Step] = [], by closing: [Step]) {
        destination = side
        self.preconditions = preconditions
        self.closing = closing
    }

    static let forwarding: [Step] = [.forward, .cleanUp(.oldServer), .record(nil)]

    /// The steps that undo a move back after the old server has started the application.
    private static let endingTrial: [Step] = [.start(.estate), .stop(.oldServer), .forward, .checkEstate, .record(nil)]

    /// Returns the steps that undo a move away from a side.
    static func restoring(_ side: MoveSide) -> [Step] {
        guard side == .oldServer else { return [.start(.estate), .checkEstate, .record(nil)] }
        // The old server does not wait for the estate's containers, because they use another copy of the data.
        return [
            .record(.rejected), .stop(.estate), .record(.begun), .start(.oldServer),
            .awaitEstateStopped, .record(nil),
        ]
    }

    package var next: Step? { refusal == nil ? preconditions.first ?? reversible.first ?? closing.first : nil }

    /// The result, once no step is left.
    package var outcome: Outcome {
        if let refusal { return .stopped(refusal) }
        guard problems.isEmpty else { return .incomplete(at: destination, cause: cause, problems: problems) }
        return cause.map(Outcome.undone) ?? .runs(at: destination)
    }

    package mutating func succeed() { advance() }

    package mutating func fail(_ failure: Failure) {
        if !preconditions.isEmpty {
            refusal = failure
        } else if !reversible.isEmpty {
            let isTrial = next == .tryOldServer || next == .checkOldServer
            cause = failure
            reversible = []
            destination = destination.other
            closing = isTrial ? Self.endingTrial : Self.restoring(destination)
        } else if failedAttempts + 1 < Self.attempts, next != .awaitEstateStopped, next != .checkEstate {
            failedAttempts += 1
        } else {
            problems.append(failure)
            advance()
            // Keep the checkpoint, so that the next run repeats the failed step.
            closing.removeAll { $0 == .record(nil) || $0 == .record(.begun) }
        }
    }

    private mutating func advance() {
        failedAttempts = 0
        if !preconditions.isEmpty {
            preconditions.removeFirst()
        } else if !reversible.isEmpty {
            reversible.removeFirst()
        } else if !closing.isEmpty {
            closing.removeFirst()
        }
    }
}
