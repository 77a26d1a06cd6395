import Synchronization

/// Tracks the read queries, across all event loops, that are waiting for a lagging database member to apply every
/// acknowledged write.
final class WaitingReads: Sendable {
    private struct Read {
        var since: ContinuousClock.Instant
        var proceed: @Sendable () -> Void
    }

    private struct State {
        var positions = CommitPositions()
        var byMember: [Int: [Read]] = [:]
    }

    /// How long a waiting read stays registered. Older entries are safe to drop, because a read that is still waiting
    /// has registered again by then.
    private static let lifetime = Duration.seconds(10)

    private let state = Mutex(State())

    var isEmpty: Bool { state.withLock { $0.byMember.isEmpty } }

    /// Registers a read that must wait until the given database member has caught up.
    ///
    /// - Parameter proceed: called at most once, on any thread.
    func add(for member: Int, proceed: @escaping @Sendable () -> Void) {
        state.withLock { $0.byMember[member, default: []].append(Read(since: .now, proceed: proceed)) }
    }

    func note(_ report: MemberReport, of member: Int, asked: ContinuousClock.Instant) {
        let ready = state.withLock { state -> [Read] in
            state.positions.note(report, of: member, asked: asked)
            var ready: [Read] = []
            for (target, reads) in state.byMember {
                let until = state.positions.completeUntil(target)
                let covered = reads.prefix { read in until.map { read.since < $0 } ?? false }
                let rest = reads.dropFirst(covered.count).drop { asked - $0.since > Self.lifetime }
                ready += covered
                state.byMember[target] = rest.isEmpty ? nil : Array(rest)
            }
            return ready
        }
        for read in ready { read.proceed() }
    }
}
