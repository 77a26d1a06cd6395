import NIOCore
import RouterProtocol

/// Makes a statement see earlier writes where the member's own `wsrep_sync_wait` cannot be used: on a connection that was reset, after
/// a change of the writer, and on a member that lags.
extension Session {
    /// Whether the job must wait until the member is known to have the earlier writes.
    func waits(_ job: Job, for backend: BackendConnection) -> Bool {
        let isCurrent = job.currentMember == backend.member
        if backend === main, !backend.hasArrived {
            backend.hasArrived =
                isCurrent || written == 0 || backend.member == home || worker.hasReached(backend.member, written)
            if !backend.hasArrived { return probe(job, backend) }
        }
        guard state.waits, !isCurrent else { return false }
        let bypassesWait = worker.isLagging(backend.member) || backend.skipsSyncWait
        guard bypassesWait || backend.wasReset else { return false }
        let isInTransaction = backend.status.contains(.inTransaction)
        switch job.statement.kind {
        case .begin, .beginReadOnly: return probe(job, backend)
        case .read: return !isInTransaction && probe(job, backend)
        // A call of a procedure or function may be a read. It may also be a write, so it is sent if the member stays behind.
        case .other where bypassesWait && job.hasStatement && job.lateMember == nil:
            return !isInTransaction && probe(job, backend)
        default: return false
        }
    }

    /// Asks the member to wait. If it lags, the members' positions are compared too, and the first proof counts.
    private func probe(_ job: Job, _ backend: BackendConnection) -> Bool {
        if !job.isProbing(backend) {
            job.phase = .probing(ObjectIdentifier(backend))
            job.comparesPositions = false
            worker.probe(backend.member).ask { [worker, id] in worker.sessions[id]?.probed(job, backend, $0) }
        }
        // Positions cover acknowledged writes only, and a write in doubt is not one of them.
        guard worker.isLagging(backend.member), !job.comparesPositions, job.marked == nil else { return true }
        job.comparesPositions = true
        worker.awaitAcknowledgedWrites(on: backend.member) { [id, started = job.started, member = backend.member] in
            guard let session = $0.sessions[id], let job = session.job, job.started == started, job.marked == nil,
                let backend = job.backend, backend.member == member
            else { return }
            session.probed(job, backend, true)
        }
        return true
    }

    private func probed(_ job: Job, _ backend: BackendConnection, _ isReached: Bool) {
        guard self.job === job, job.isProbing(backend) else { return }
        job.phase = .looking
        job.currentMember = isReached ? backend.member : nil
        job.lateMember = isReached || backend === reader ? nil : backend.member
        guard isReached || backend === reader else { return retrySoon() }
        if !isReached { job.leaveReader() }
        run()
        flush()
    }

    /// Turns the member's own wait off for a job that needs none, and on again for the next job that does.
    ///
    /// - Returns: whether a statement was sent.
    func adjustSyncWait(of backend: BackendConnection, for job: Job) -> Bool {
        let skips = job.currentMember == backend.member && state.waits && worker.isLagging(backend.member)
        // Inside a transaction MariaDB does not wait, and the `SET` could receive a deadlock error that is meant for the client.
        guard skips != backend.skipsSyncWait, !backend.status.contains(.inTransaction), !asksForRowCount(job) else {
            return false
        }
        backend.skipsSyncWait = skips
        let setting = Command.text(.query, state.syncWaitSetting(skippingReads: skips))
        backend.send(setting, form: .results, for: .state(backend.stateVersion))
        return true
    }

    /// A `SET` before such a statement would change its result.
    private func asksForRowCount(_ job: Job) -> Bool {
        guard job.statement.place != .anywhere else { return false }
        let request = job.number.flatMap { prepared[$0]?.request } ?? job.request
        return String(buffer: request).lowercased().utf8.firstRange(of: "row_count".utf8) != nil
    }

    /// Whether the statement was already on the member when that began to lag, and can now be answered without the member's wait.
    func timedOutBehindLag(_ error: ErrorAnswer, on backend: BackendConnection) -> Bool {
        guard let job, error.isWaitTimeout, state.waits, worker.isLagging(backend.member) else { return false }
        return job.isHarmless && !backend.skipsSyncWait && !state.isInTransaction && !asksForRowCount(job)
    }
}
