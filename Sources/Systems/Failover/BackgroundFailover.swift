import EngineTypes
import Estate

/// Decides when background services follow the other services off a lost host.
/// See docs/internals/failover.md, "Routes first".
package struct BackgroundFailover: Sendable {
    /// The longest head start. It limits the harm if a route needs a background service after all.
    private static let headStart = Duration.seconds(5)
    /// Fewer background tasks than this hardly slow the others down, so they do not wait.
    private static let fewestToDelay = 3

    /// The time at which each node was first seen with the label `trivet.lost`.
    private var lostSince: [String: Duration] = [:]

    package init() {}

    /// Returns the IDs of the nodes that must gain (true) or lose (false) the label `trivet.vacated`.
    package mutating func changes(in swarm: SwarmSnapshot, now: Duration) -> [String: Bool] {
        var changes: [String: Bool] = [:]
        for node in swarm.nodes {
            let labels: [String: String] = node.spec?.labels ?? [:]
            let isVacated: Bool = labels[Labels.vacated] != nil
            guard labels[Labels.lost] != nil else {
                lostSince[node.id] = nil
                if isVacated { changes[node.id] = false }
                continue
            }
            let since: Duration = lostSince[node.id] ?? now
            lostSince[node.id] = since
            guard !isVacated else { continue }
            let isOverdue: Bool = now - since >= Self.headStart
            if isOverdue || !Self.isWorthWaiting(on: node.id, in: swarm) { changes[node.id] = true }
        }
        return changes
    }

    private static func isWorthWaiting(on node: String, in swarm: SwarmSnapshot) -> Bool {
        let background = tasks(constrainedBy: Labels.notVacated, in: swarm).filter { $0.node == node }
        guard background.count >= fewestToDelay else { return false }
        return tasks(constrainedBy: Labels.notLost, in: swarm).contains { task in
            !task.isComplete && (task.node == node || !task.isServing)
        }
    }

    private static func tasks(constrainedBy constraint: String, in swarm: SwarmSnapshot) -> [Docker.Task] {
        let services = swarm.services.filter {
            $0.spec.taskTemplate?.placement?.constraints?.contains(constraint) == true
        }
        let ids = Set(services.map(\.id))
        return swarm.tasks.filter { $0.isWanted && ids.contains($0.service ?? "") }
    }
}
