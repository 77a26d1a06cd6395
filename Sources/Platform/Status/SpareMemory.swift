import EngineTypes
import Estate
import Systems

/// The memory that is left for more containers, now and after the loss of a host. Swap space does not count.
package struct SpareMemory: Sendable, Equatable, Codable {
    /// The free bytes of the hosts that respond and accept tasks.
    package var free: Int
    /// The host with the most memory for containers, whose loss leaves the least room. It is nil if the estate has
    /// fewer than three hosts, or if a host has not reported its memory.
    package var largestHost: String?
    /// The bytes that stay free once that host's tasks run on the others. It is negative if they do not fit.
    package var afterLoss: Int?

    /// Returns nil if no host has reported its memory.
    package init?(_ hosts: [HostStatus]) {
        let nodes: [HostStatus.Node] = hosts.flatMap { $0.swarm?.nodes ?? [] }
        let drained = Set(nodes.filter { $0.availability == .drain }.map(\.name))
        let usable: [HostStatus] = hosts.filter { $0.memory != nil && !drained.contains($0.name) }
        guard !usable.isEmpty else { return nil }
        let sum: Int = usable.map(\.freeMemory).reduce(0, +)
        free = sum
        guard hosts.count >= 3, usable.count >= 2, hosts.allSatisfy({ $0.memory != nil && $0.taskMemory != nil }),
            let largest = usable.max(by: { $0.memoryForTasks < $1.memoryForTasks })
        else { return }
        largestHost = largest.name
        afterLoss = sum - largest.memoryForTasks
    }

    /// Whether the loss of a host would leave too little memory.
    package var isShort: Bool { (afterLoss ?? 0) < 0 }

    package var sentence: String {
        let now: String = "\(ByteCount.text(free)) of memory is free."
        guard let largestHost, let afterLoss else { return now }
        let loss: String = "\(now) If the largest host, \(largestHost), fails,"
        return afterLoss < 0
            ? "\(loss) the others lack \(ByteCount.text(-afterLoss)) for its containers."
            : "\(loss) \(ByteCount.text(afterLoss)) is left after its containers have moved."
    }
}

extension HostStatus {
    fileprivate var freeMemory: Int { memory.map { max(0, $0.total - $0.used) } ?? 0 }
    fileprivate var memoryForTasks: Int { freeMemory + (taskMemory ?? 0) }
}
