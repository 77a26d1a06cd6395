import Synchronization

/// The private addresses of hosts whose agent has stopped responding. Swarm takes many seconds to mark a host as down,
/// and requests routed to it would hang until then.
final class Suspects: Sendable {
    private let addresses = Mutex<Set<String>>([])
    /// The addresses of all other hosts while this host is isolating itself. Otherwise it is empty.
    private let isolated = Mutex<Set<String>>([])
    private let returnCounts = Mutex<[String: Int]>([:])

    /// The addresses of hosts that do not even respond to TCP probes.
    let gone = ObservableValue<Set<String>>([])
    /// The names of hosts that no other host can reach either.
    let lost = ObservableValue<Set<String>>([])
    /// Whether this host has recently been cut off from the majority.
    let wasCutOff = ObservableValue(false)
    /// The address of the host that ``FlapController`` keeps out. It stays gone even if it responds.
    let flapping = ObservableValue<String?>(nil)

    var current: Set<String> { silent.union(isolated.withLock { $0 }) }
    /// The addresses of unresponsive hosts, without those that are only avoided because this host is isolated.
    var silent: Set<String> { addresses.withLock { $0 } }
    func isolate(from others: Set<String>) { isolated.withLock { $0 = others } }

    /// Returns how often the host has responded again after being a suspect.
    func returns(of address: String) -> Int { returnCounts.withLock { $0[address] ?? 0 } }

    /// Updates a host's state, and returns whether it changed.
    func set(_ address: String, isSuspect: Bool, isGone: Bool = false) -> Bool {
        addresses.withLock { addresses in
            let before = gone.value
            gone.put(isGone ? before.union([address]) : before.subtracting([address]))
            let isNews = isSuspect ? addresses.insert(address).inserted : addresses.remove(address) != nil
            if isNews, !isSuspect { returnCounts.withLock { $0[address, default: 0] += 1 } }
            return isNews || gone.value != before
        }
    }
}
