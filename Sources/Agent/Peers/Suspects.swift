import Synchronization

/// Private addresses of hosts whose agent has stopped answering. Swarm needs many seconds to call a host down; until then each dial to it
/// would cost a request its time.
final class Suspects: Sendable {
    private let addresses = Mutex<Set<String>>([])
    /// All others, while this host keeps apart from them.
    private let isolated = Mutex<Set<String>>([])

    /// Those of whom not even the kernel answers.
    let gone = NewsBoard<Set<String>>([])
    /// The names of those that all others miss too.
    let lost = NewsBoard<Set<String>>([])

    var current: Set<String> { silent.union(isolated.withLock { $0 }) }
    /// Those that are silent by themselves.
    var silent: Set<String> { addresses.withLock { $0 } }
    func isolate(from others: Set<String>) { isolated.withLock { $0 = others } }

    /// True when that is news.
    func set(_ address: String, isSuspect: Bool, isGone: Bool = false) -> Bool {
        addresses.withLock { addresses in
            let before = gone.value
            gone.put(isGone ? before.union([address]) : before.subtracting([address]))
            let isNews = isSuspect ? addresses.insert(address).inserted : addresses.remove(address) != nil
            return isNews || gone.value != before
        }
    }
}
