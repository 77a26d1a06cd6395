import NIOCore

/// A pool of idle connections to database members, which have been reset for reuse.
final class BackendPool: BackendOwner {
    private var idle: [BackendKey: [BackendConnection]] = [:]
    private(set) var count = 0

    static let upperLimit = 64
    static let idleTimeout = TimeAmount.seconds(30)

    /// Resets a connection and adds it to the pool. Closes it instead if it is busy or the pool is full.
    func put(_ backend: BackendConnection) {
        guard backend.isSpare, count < Self.upperLimit else { return backend.quit() }
        backend.owner = self
        backend.lastUse = .now()
        count += 1
        backend.renew()
    }

    /// Takes a matching connection from the pool. A session without a schema needs a connection without one, because a
    /// schema cannot be deselected.
    func take(_ key: BackendKey, schema: String?) -> BackendConnection? {
        guard let at = idle[key]?.lastIndex(where: { $0.schema == schema || schema != nil }) else { return nil }
        count -= 1
        return idle[key]?.remove(at: at)
    }

    func drop(_ member: Int) {
        for backends in idle.values {
            for backend in backends where backend.member == member { remove(backend, quits: true) }
        }
    }

    /// Closes the least recently used connection to a member, to free a slot. Returns false if the pool has none.
    func giveUp(_ member: Int) -> Bool {
        let candidates = idle.values.joined().filter { $0.member == member }
        guard let oldest = candidates.min(by: { $0.lastUse < $1.lastUse }) else { return false }
        remove(oldest, quits: true)
        return true
    }

    /// Closes the connections that have exceeded the idle timeout.
    func prune() {
        let oldest = NIODeadline.now() - Self.idleTimeout
        for backends in idle.values {
            for backend in backends where backend.lastUse < oldest { remove(backend, quits: true) }
        }
    }

    private func remove(_ backend: BackendConnection, quits: Bool) {
        idle[backend.key]?.removeAll { $0 === backend }
        if idle[backend.key]?.isEmpty == true { idle[backend.key] = nil }
        count -= 1
        if quits { backend.quit() }
    }

    func backendResponded(
        _ backend: BackendConnection,
        _ purpose: PendingResponse.Purpose,
        _ outcome: PendingResponse.Outcome?
    ) {
        guard purpose == .reset else { return }
        guard case .ok(let answer) = outcome else {
            count -= 1
            return backend.quit()
        }
        backend.status = answer.status
        idle[backend.key, default: []].append(backend)
    }

    func backendIsLost(_ backend: BackendConnection, _ reason: String) { remove(backend, quits: false) }
    func backendFailed(_ backend: BackendConnection, _ error: ErrorPacket) { remove(backend, quits: false) }
    func backendIsReady(_ backend: BackendConnection) {}
    func backend(_ backend: BackendConnection, got: ReplyTracker.Meaning, _ packet: ByteBuffer, isFirst: Bool)
        -> BackendConnection.Verdict
    { .pass }
    func backend(_ backend: BackendConnection, passed bytes: ByteBuffer) {}
    func backendFlushes(_ backend: BackendConnection) {}
    func backendCanTakeMore(_ backend: BackendConnection) {}
    var acceptsBytes: Bool { true }
}

/// The properties that must match for a session to reuse a pooled connection.
struct BackendKey: Hashable, Sendable {
    var member: Int
    var user: String
    var capabilities: Capabilities
    var collation: UInt8
}
