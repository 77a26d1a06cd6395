import NIOCore
import RouterProtocol

/// Lets busy sessions borrow the backend connections of idle sessions when the connection limit is reached.
extension RouterWorker {
    func hasFreeConnectionSlot(_ member: Int) -> Bool {
        backends[member, default: 0] < max(1, rules.settings.limits.backends / fleet.workerCount)
    }

    /// Returns the session whose connection to the member has been idle the longest and can be borrowed.
    func lender(_ member: Int) -> Session? {
        var best: (session: Session, since: NIODeadline)?
        for session in sessions.values {
            guard let since = session.canLend(member) else { continue }
            if best.map({ since < $0.since }) ?? true { best = (session, since) }
        }
        return best?.session
    }
}

extension Session {
    /// Returns when the session last used its connection to the member, or nil if the session cannot give it up.
    func canLend(_ member: Int) -> NIODeadline? {
        guard phase == .serving, job == nil, user?.pool == true, inbound.readableBytes == 0, state.isMovable,
            !state.isInTransaction, state.characteristics.isEmpty,
            !prepared.values.contains(where: { $0.longDataConnection != nil })
        else { return nil }
        return lendable(member)?.lastUse
    }

    private func lendable(_ member: Int) -> BackendConnection? {
        [reader, main].compactMap(\.self).first {
            $0.member == member && $0.isIdle && $0.cursors.isEmpty && !$0.status.contains(.inTransaction)
        }
    }

    /// Gives up an idle connection. The session's next statement gets another one and restores its state there.
    func lend(_ member: Int) -> BackendConnection? {
        guard let backend = lendable(member) else { return nil }
        if backend === main { main = nil } else { reader = nil }
        last = nil
        worker.counts.lent += 1
        return backend
    }
}
