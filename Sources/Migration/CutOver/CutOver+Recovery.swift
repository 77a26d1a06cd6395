/// The state that the old server stores for each application. The raw values are the same in every release.
package enum OldServerState: String, Sendable {
    case serving = ""
    /// The application is being stopped or started there, and no visitor has been forwarded since.
    case stopping
    /// Visitors may have written to the estate.
    case moved
}

extension CutOver {
    /// The traces that an earlier command has left on both sides.
    package struct Situation: Sendable, Equatable {
        package var oldServer: OldServerState
        /// Whether any of the stack's services is not paused.
        package var runsInEstate: Bool
        package var checkpoint: Checkpoint?

        package init(oldServer: OldServerState, runsInEstate: Bool, checkpoint: Checkpoint?) {
            self.oldServer = oldServer
            self.runsInEstate = runsInEstate
            self.checkpoint = checkpoint
        }

        package var isInterrupted: Bool { oldServer == .stopping || checkpoint != nil }
    }

    /// Returns the steps that finish or undo an interrupted cut-over. They also stop an old copy that somebody has
    /// restarted.
    ///
    /// - Returns: nil if both sides may have data that the other lacks. Only the operator can choose between them.
    package static func recovery(from situation: Situation) -> CutOver? {
        switch (situation.oldServer, situation.runsInEstate, situation.checkpoint) {
        case (.moved, _, nil):
            return CutOver(settlingAt: .estate, by: [.stop(.oldServer), .forward])
        case (.moved, _, _):
            return CutOver(settlingAt: .estate, by: [.start(.estate), .stop(.oldServer)] + forwarding)
        case (.serving, false, nil):
            return CutOver(settlingAt: .oldServer, by: [])
        case (_, false, _), (_, true, .rejected?):
            return CutOver(settlingAt: .oldServer, by: restoring(.oldServer))
        case (.stopping, true, nil), (.stopping, true, .copied?):
            // A failed check does not undo this move, because DNS may have led visitors to the estate in the meantime.
            let checks: [Step] = [.confirmOldServerStopped, .record(.copied), .start(.estate), .checkEstate]
            return CutOver(settlingAt: .estate, after: checks, by: forwarding)
        default:
            return nil
        }
    }
}
