import NIOCore
import RouterProtocol

extension Session {
    /// Sends an error to the client and closes the session.
    func fail(_ error: ErrorPacket, sequence: UInt8 = 1) {
        var buffer = ByteBuffer()
        error.write(to: &buffer, sequence: sequence)
        write(buffer)
        drop()
    }

    func drop() {
        let context = context
        end()
        outlet.flush(context)
        context?.flush()
        context?.close(promise: nil)
    }

    func end() {
        guard phase != .over else { return }
        let wasServing = phase == .serving
        if phase == .login || wasServing { worker.greeted -= 1 }
        phase = .over
        settleLogin()
        worker.remove(self)
        release(main, isClean: wasServing && state.isMovable)
        release(reader, isClean: wasServing && state.isMovable)
        main = nil
        reader = nil
        // Release the session's `trivet_writes` row for reuse only if no write is in progress, because a late commit
        // could still change the row.
        if let markRow, job?.marked == nil { worker.marks.giveBack(markRow) }
        job = nil
        context = nil
        worker.fleet.registry.left(id, user: isAdmitted ? user?.name : nil)
    }

    /// Returns a connection to the pool if it can be reset safely, and closes it otherwise.
    func release(_ backend: BackendConnection?, isClean: Bool) {
        guard let backend else { return }
        let isOpen = backend.status.contains(.inTransaction)
        if isClean, backend.isSpare, !isOpen, user?.pool ?? false, !worker.isDraining,
            worker.view.isReadable(backend.member)
        {
            worker.pool.put(backend)
        } else if backend.isIdle {
            backend.quit()
        } else {
            backend.close()
        }
    }

    /// Closes the session for the router's shutdown, unless a request or transaction is in progress.
    func drain() {
        guard job == nil, !state.isInTransaction else { return }
        drop()
    }
}
