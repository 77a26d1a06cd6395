import NIOCore
import RouterProtocol

/// What becomes of a session when a member is lost.
extension Session {
    func backendFailed(_ backend: BackendConnection, _ error: ErrorAnswer) {
        if triesAnotherPassword(after: error, on: backend) {
            main = nil
            run()
            return flush()
        }
        if backend === reader {
            reader = nil
            job?.leaveReader()
            return run()
        }
        guard backend === main else { return }
        main = nil
        guard let job else { return }
        // The member's own verdict is the client's; a connection that failed is the router's affair.
        if error.code != 2013, error.code != 1040, error.code != 1047, error.code != 1053 {
            if case .enter(let sequence) = job.kind { return fail(error, sequence: sequence) }
            return fail(error)
        }
        job.backend = nil
        job.connectionFailure = "\(backend.memberName) failed: \(error.message)"
        retrySoon()
    }

    /// A member that was usable a moment ago is asked again after a breath, unless the view changes before.
    func retrySoon() {
        let started = job?.started
        if job?.isWaiting == false {
            // The deadline of waiting runs from here.
            later(in: .milliseconds(Int64(worker.rules.settings.limits.queue * 1000))) { session in
                // A job that has its connection by now may wait there as long as it takes, for example for a table's lock.
                guard let job = session.job, job.isWaiting, !job.isSent, job.started == started else { return }
                session.giveUpWaiting()
            }
            job?.isWaiting = true
        }
        later(in: .milliseconds(50)) { session in
            guard let job = session.job, !job.isSent, job.started == started else { return }
            session.run()
            session.flush()
        }
    }

    func backendIsLost(_ backend: BackendConnection, _ reason: String) {
        worker.fleet.suspect(backend.memberName)
        if backend === reader { return readerIsLost(backend) }
        guard backend === main else { return }
        main = nil
        last = nil
        worker.counts.moves += 1
        // Without autocommit too the server says when something is open: behind a rollback nothing is.
        let wasOpen = state.isInTransaction
        state.status.remove(.inTransaction)
        guard let job, job.backend === backend else { return idleIsLost(backend, wasOpen: wasOpen) }
        recover(Recovery.after(loss(of: job, wasOpen: wasOpen)), from: backend, reason)
    }

    private func loss(of job: Job, wasOpen: Bool) -> Recovery.Loss {
        Recovery.Loss(
            statement: job.statement.kind,
            isSent: job.isSent,
            hasAnswered: job.hasAnswered,
            wasOpen: wasOpen,
            hasAutocommit: state.status.contains(.autocommit),
            isMovable: state.isMovable,
            isHarmless: job.isHarmless,
            isLong: job.isLong,
            marked: job.marked.map { marked in
                Recovery.Marked(
                    kind: marked.kind,
                    stage: marked.stage,
                    isMarked: marked.isMarked,
                    isBare: marked.isBare
                )
            }
        )
    }

    private func recover(_ recovery: Recovery, from backend: BackendConnection, _ reason: String) {
        switch recovery {
        case .retry:
            job?.marked = nil
            again()
        case .rolledBack: rolledBack()
        case .askOthers:
            job?.marked?.stage = .inDoubt
            goElsewhere()
        case .unknown: inDoubt(backend.memberName)
        case .cutShort: cutShort(backend, reason)
        case .end: cannotGoOn(backend, reason)
        }
    }

    private func readerIsLost(_ backend: BackendConnection) {
        reader = nil
        guard let job, job.backend === backend else {
            if backend.status.contains(.inTransaction) { isTransactionBroken = true }
            if !backend.cursors.isEmpty { drop() }
            return
        }
        if job.hasAnswered { return cutShort(backend, "") }
        if backend.status.contains(.inTransaction) { return rolledBack() }
        again()
    }

    private func idleIsLost(_ backend: BackendConnection, wasOpen: Bool) {
        if job == nil, isOverdue(backend) { return drop() }
        guard state.isMovable else { return cannotGoOn(backend, "") }
        if wasOpen { isTransactionBroken = true }
        // Another job may wait for it to be brought up to date.
        run()
    }

    /// Whether it was the client's own wish that the member followed.
    private func isOverdue(_ backend: BackendConnection) -> Bool {
        guard let limit = state.idleLimit else { return false }
        // Clocks and ways of the member and the router differ a little.
        return NIODeadline.now() - backend.lastUse >= .seconds(Int64(limit)) - .milliseconds(500)
    }

    func again() {
        worker.counts.retries += 1
        goElsewhere()
    }

    /// The job looks for a member again.
    func goElsewhere() {
        job?.phase = .looking
        job?.currentMember = nil
        job?.backend = nil
        job?.isWaiting = false
        job?.route = .main
        run()
        flush()
    }

    /// The transaction is gone as if it had met another: applications begin it again.
    func rolledBack() {
        worker.counts.rolledBack += 1
        if job?.isLong == true { return fail(Self.broken) }
        answer(Self.broken)
        finish()
        flush()
    }

    static let broken = ErrorAnswer(
        1213,
        "40001",
        "trivet: the member that ran the transaction was lost, it is rolled back; try restarting transaction"
    )

    /// Whether the job was answered with the news of a lost transaction.
    func tellOfBrokenTransaction(_ job: Job) -> Bool {
        guard job.command == .query || job.command == .execute else { return false }
        isTransactionBroken = false
        // Who rolls back wants what happened already, and who begins again has noticed.
        if job.statement.kind == .rollback { return false }
        rolledBack()
        return true
    }

    func inDoubt(_ member: String) {
        worker.counts.inDoubt += 1
        written = worker.wrote()
        let error = ErrorAnswer(
            2013,
            "08007",
            "trivet: \(member) was lost while it ran the statement; whether it took effect is not known"
        )
        if job?.isLong == true { return fail(error) }
        answer(error)
        finish()
        flush()
    }

    /// Rows were on their way; an error may follow where a packet ended.
    private func cutShort(_ backend: BackendConnection, _ reason: String) {
        let error = ErrorAnswer(2013, "08S01", "trivet: \(backend.memberName) was lost amid its answer")
        guard let tracker = backend.clientTracker, tracker.isAtBoundary, state.isMovable, job?.isLong == false else {
            return drop()
        }
        var buffer = ByteBuffer()
        error.write(to: &buffer, sequence: tracker.sequence &+ 1)
        write(buffer)
        finish()
        flush()
    }

    private func cannotGoOn(_ backend: BackendConnection, _ reason: String) {
        let held = (state.leavings.names + (state.holdsTables ? ["locked tables"] : [])).joined(separator: ", ")
        worker.counts.ended[held, default: 0] += 1
        guard job != nil else { return drop() }
        fail(ErrorAnswer(2013, "08S01", "trivet: \(backend.memberName) was lost, and with it the session's \(held)"))
    }
}
