import Synchronization
import Systems

/// A copy of the routing table that the DNS resolver can read without awaiting an actor.
final class SharedRoutingTable: Sendable {
    private let table = Mutex<RoutingTable?>(nil)
    /// Raised once a routing table is available.
    let isFilled = WakeSignal()

    var current: RoutingTable? { table.withLock { $0 } }

    func put(_ new: RoutingTable?) {
        table.withLock { $0 = new }
        if new != nil { isFilled.raise() }
    }
}
