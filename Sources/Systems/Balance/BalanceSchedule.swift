/// Decides when to rebalance automatically. Every Swarm manager keeps a schedule, because any of them may be the leader
/// when it falls due.
package struct BalanceSchedule: Sendable {
    package enum Work: Sendable {
        /// Move a task, if that improves the balance.
        case rebalance
        /// Only check whether the memory would suffice after a failure.
        case checkMemory
    }

    private static let firstCheck = Duration.seconds(30)
    private static let checkInterval = Duration.seconds(600)
    /// A rebalancing that could not run for this long is dropped.
    private static let expiry = Duration.seconds(6 * 3600)

    /// The time from a host's return to the rebalancing; nil when rebalancing is off.
    private let delay: Duration?
    private var usable: Set<String>?
    private var due: Duration?
    private var nextCheck = firstCheck

    package init(delay: Duration?) { self.delay = delay }

    /// Schedules a rebalancing if a host has become available. `hosts` are the hosts that currently accept tasks.
    package mutating func observe(usable hosts: Set<String>, now: Duration) {
        if let usable, !hosts.isSubset(of: usable) { due = delay.map { now + $0 } }
        usable = hosts
        if let time = due, now - time > Self.expiry { due = nil }
    }

    package func work(now: Duration) -> Work? {
        if let due, due <= now { return .rebalance }
        return nextCheck <= now ? .checkMemory : nil
    }

    package mutating func didCheck(now: Duration) { nextCheck = now + Self.checkInterval }

    package mutating func didRebalance() { due = nil }
}
