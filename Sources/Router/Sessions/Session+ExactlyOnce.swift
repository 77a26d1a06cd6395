import Logging
import NIOCore
import RouterProtocol

/// Writes of users with `exactly_once` on their way: each takes a mark along.
extension Session {
    /// Sends ahead what goes before the job's request; false when the request waits for an answer to that.
    func prepareMark(_ job: Job, _ backend: BackendConnection) -> Bool {
        guard let kind = markedKind(job, backend), let mark = nextMark() else { return true }
        var marked = MarkedWrite(kind: kind, mark: mark)
        marked.member = backend.member
        marked.memberName = backend.memberName
        job.marked = marked
        if kind == .alone { backend.send(Command.text(.query, WriteMark.open), form: .results, for: .opened) }
        backend.send(Command.text(.query, mark.put), form: .results, for: .marked)
        return kind == .alone
    }

    private func markedKind(_ job: Job, _ backend: BackendConnection) -> MarkedWrite.Kind? {
        guard user?.exactlyOnce != nil, !cannotMark, backend === main, job.upload == nil, !job.isLong, state.isMovable
        else { return nil }
        if job.statement.kind == .commit {
            return job.command == .query && state.hasWritten && state.endsPlainly && isPlainCommit(job) ? .commit : nil
        }
        let isAlone = !state.isInTransaction && state.status.contains(.autocommit) && state.characteristics.isEmpty
        guard isAlone, job.statement.kind == .change, job.command == .query || job.command == .execute else {
            return nil
        }
        return job.command == .execute && Prepared.Execution.wantsCursor(job.request) ? nil : .alone
    }

    /// Not one that begins another transaction or ends the session.
    private func isPlainCommit(_ job: Job) -> Bool {
        let text = job.request.getString(
            at: job.request.readerIndex + Packet.headerSize + 1,
            length: min(16, job.request.readableBytes - Packet.headerSize - 1)
        )
        return ["commit", "commit;", "commit work"].contains(text?.lowercased() ?? "")
    }

    private func nextMark() -> WriteMark? {
        guard let database = user?.exactlyOnce else { return nil }
        let row = markRow ?? worker.marks.takeRow()
        markRow = row
        return WriteMark(database: database, row: row, number: worker.marks.nextNumber())
    }

    /// The transaction around it was to be opened.
    func markOpened(_ outcome: Expectation.Outcome?) {
        if case .error = outcome { job?.marked?.isBare = true }
    }

    func markPut(_ backend: BackendConnection, _ outcome: Expectation.Outcome?) {
        guard let job, let marked = job.marked, marked.stage == .running else { return }
        if case .ok = outcome { job.marked?.isMarked = true } else { markFailed(outcome) }
        guard marked.kind == .commit else { return }
        if case .error(let error) = outcome, error.code == 1213 {
            // The mark was one statement too many for the transaction, as the commit itself would have been.
            state.status.remove(.inTransaction)
            job.marked = nil
            answer(error)
            return finish()
        }
        commit(backend)
        backend.send(job.request, form: .results, for: .client)
        backend.flush()
    }

    private func markFailed(_ outcome: Expectation.Outcome?) {
        guard case .error(let error) = outcome, let database = user?.exactlyOnce else { return }
        switch error.code {
        case 1146: worker.marks.isMissing(in: database)
        // Those that pass.
        case 1047, 1053, 1205, 1213, 1317: break
        default:
            cannotMark = true
            worker.logger.error(
                "writes cannot be marked, so that one may be in doubt",
                metadata: ["user": "\(user?.name ?? "")", "error": "\(error.code) \(error.message)"]
            )
        }
    }

    private func commit(_ backend: BackendConnection) {
        job?.marked?.stage = .committing
        job?.marked?.committedAt = .now()
        job?.marked?.departures = worker.view.members[backend.member].departures
    }

    /// Keeps a part of the answer back until it is certain; false when it goes to the client now.
    func holds(_ bytes: ByteBuffer) -> Bool {
        guard let marked = job?.marked, marked.kind == .alone, job?.hasAnswered == false else { return false }
        job?.marked?.answer.writeImmutableBuffer(bytes)
        guard marked.answer.readableBytes + bytes.readableBytes > MarkedWrite.held else { return true }
        handOver()
        job?.phase = .answering
        return true
    }

    private func handOver() {
        guard let answer = job?.marked?.answer, answer.readableBytes > 0 else { return }
        write(answer)
        job?.marked?.answer = ByteBuffer()
    }

    /// The write itself was answered; what is left is to make it stay.
    func ranMarked(_ backend: BackendConnection, _ marked: MarkedWrite) {
        if marked.isRefused || marked.isBare {
            rollBack(backend)
            return certain(backend)
        }
        commit(backend)
        backend.send(Command.text(.query, WriteMark.commit), form: .results, for: .committed)
        backend.flush()
    }

    /// Nothing of it stays.
    func rollBack(_ backend: BackendConnection) {
        backend.send(Command.text(.query, WriteMark.rollback), form: .results, for: .nothing)
        close(backend)
    }

    /// Only behind the transaction's end, since it would commit what is open.
    private func close(_ backend: BackendConnection) {
        backend.send(Command.text(.query, WriteMark.close), form: .results, for: .closed)
        backend.flush()
    }

    /// What the client does not notice must not stay with the connection.
    func closed(_ backend: BackendConnection, _ outcome: Expectation.Outcome?) {
        if case .error = outcome, backend === main {
            main = nil
            last = nil
            backend.quit()
        }
        if job?.isSent == false { run() }
    }

    func committed(_ backend: BackendConnection, _ outcome: Expectation.Outcome?) {
        guard let job, let marked = job.marked, marked.stage == .committing else { return }
        guard case .error(let error) = outcome else {
            close(backend)
            return isDoubtful(marked) ? look(for: marked, backend) : certain(backend)
        }
        rollBack(backend)
        if !job.hasAnswered, [1047, 1213].contains(error.code), job.attempts < 4 {
            job.marked = nil
            return tryAgain(backend, outcome)
        }
        // What a member did last that ends, or that leaves the cluster amid a commit, is for the others to tell.
        if [1053, 1180].contains(error.code), !job.hasAnswered { return backend.abandon(error.message) }
        job.marked = nil
        if job.hasAnswered { return drop() }
        answer(error)
        finish()
    }

    /// MariaDB was seen to say that a write is committed, and to have lost it, when the cluster's members changed meanwhile. Such a
    /// commit takes long.
    private func isDoubtful(_ marked: MarkedWrite) -> Bool {
        let limit = TimeAmount.milliseconds(Int64(worker.rules.settings.limits.quickCommit * 1000))
        return marked.isMarked && NIODeadline.now() - marked.committedAt >= limit
    }

    private func look(for marked: MarkedWrite, _ backend: BackendConnection) {
        job?.marked?.isClaimed = true
        written = worker.wrote()
        ask(marked, backend)
    }

    /// The client gets its answer.
    func certain(_ backend: BackendConnection) {
        handOver()
        noteWrite(backend)
        // Now, while no transaction is open that it could end.
        if let chore = user?.exactlyOnce.flatMap({ worker.marks.chore(in: $0) }) {
            backend.send(Command.text(.query, chore), form: .results, for: .nothing)
            backend.flush()
        }
        finish()
    }
}
