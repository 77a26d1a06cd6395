/// A lock that lets one host at a time restart a service. It closes for good after a failure, so that a restart that
/// broke one host is not repeated on the next.
actor Turnstile {
    private enum State {
        case free
        case taken(waiting: [CheckedContinuation<Bool, Never>])
        case shut
    }
    private var state = State.free

    /// Waits for the lock. Returns false if an earlier holder has failed.
    func enter() async -> Bool {
        switch state {
        case .free:
            state = .taken(waiting: [])
            return true
        case .shut: return false
        case .taken(let waiting):
            return await withCheckedContinuation { state = .taken(waiting: waiting + [$0]) }
        }
    }

    func leave(failed: Bool) {
        guard case .taken(var waiting) = state else { return }
        if failed {
            state = .shut
            for one in waiting { one.resume(returning: false) }
        } else if waiting.isEmpty {
            state = .free
        } else {
            let next = waiting.removeFirst()
            state = .taken(waiting: waiting)
            next.resume(returning: true)
        }
    }
}
