import Dispatch
import FoundationEssentials
import Glibc
import Logging
import ServiceLifecycle
import Synchronization
import Systemd
import Systems

/// The table as the resolver sees it, without waiting for anybody.
final class TableBoard: Sendable {
    private let table = Mutex<RoutingTable?>(nil)
    /// Raised with the first table.
    let isFilled = WakeSignal()

    var current: RoutingTable? { table.withLock { $0 } }

    func put(_ new: RoutingTable?) {
        table.withLock { $0 = new }
        if new != nil { isFilled.raise() }
    }
}
