import NIOCore
import RouterProtocol

extension Session {
    /// Says why and ends.
    func fail(_ error: ErrorAnswer, sequence: UInt8 = 1) {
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
        // Where a write may still come, the row is no other session's.
        if let markRow, job?.marked == nil { worker.marks.giveBack(markRow) }
        job = nil
        context = nil
        worker.fleet.registry.left(id, user: isAdmitted ? user?.name : nil)
    }

    /// Gives a connection to whoever wants it next, if it can be made like new.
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

    /// The router is about to end: the session goes when it holds nothing open.
    func drain() {
        guard job == nil, !state.isInTransaction else { return }
        drop()
    }
}
