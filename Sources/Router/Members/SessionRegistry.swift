import RouterProtocol
import Synchronization

/// The sessions of all event loops: their numbers, and how many each user has.
final class SessionRegistry: Sendable {
    private struct State {
        /// The number of the worker of each.
        var sessions: [UInt32: Int] = [:]
        var users: [String: Int] = [:]
        /// Those who have not logged in, by where they come from.
        var strangers: [String: Int] = [:]
        /// Those who wait for a greeting, likewise.
        var waiting: [String: Int] = [:]
        var next: UInt32 = 0
    }

    private let state = Mutex(State())

    var count: Int { state.withLock { $0.sessions.count } }

    func worker(of session: UInt32) -> Int? { state.withLock { $0.sessions[session] } }

    /// Numbers are the router's own, far from those members give.
    func arrived(worker: Int) -> UInt32 {
        state.withLock { state in
            repeat {
                state.next = (state.next &+ 1) & 0x3FFF_FFFF
            } while state.sessions[state.next | 0x4000_0000] != nil
            let id = state.next | 0x4000_0000
            state.sessions[id] = worker
            return id
        }
    }

    /// Whether one more from there may stand at the listener: nobody alone can keep all others out.
    func knocks(_ client: String, most: Int) -> Bool {
        state.withLock { Self.raise(&$0.strangers, client, most: most) }
    }

    /// One of them has logged in, or gone.
    func knows(_ client: String) { state.withLock { Self.lower(&$0.strangers, client) } }

    /// Whether one more from there may wait for a greeting.
    func waits(_ client: String, most: Int) -> Bool {
        state.withLock { Self.raise(&$0.waiting, client, most: most) }
    }

    /// One of them was greeted, or is gone.
    func waited(_ client: String) { state.withLock { Self.lower(&$0.waiting, client) } }

    private static func raise(_ counts: inout [String: Int], _ name: String, most: Int) -> Bool {
        guard counts[name, default: 0] < most else { return false }
        counts[name, default: 0] += 1
        return true
    }

    private static func lower(_ counts: inout [String: Int], _ name: String) {
        guard let count = counts[name] else { return }
        counts[name] = count > 1 ? count - 1 : nil
    }

    func left(_ id: UInt32, user: String?) {
        state.withLock { _ = $0.sessions.removeValue(forKey: id) }
        if let user { leave(user) }
    }

    /// A session goes on as another user.
    func leave(_ user: String) { state.withLock { Self.lower(&$0.users, user) } }

    /// Whether one more session of the user may begin; it counts when it may.
    func admit(_ user: RouterSettings.User) -> Bool {
        state.withLock { Self.raise(&$0.users, user.name, most: user.connections == 0 ? .max : user.connections) }
    }
}
