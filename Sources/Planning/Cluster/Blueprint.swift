/// The desired state of all hosts, derived from the estate and divided into stages that are applied in order.
package struct Blueprint: Sendable {
    package enum Stage: Sendable {
        /// The ordered resources of each host. Hosts apply them in parallel.
        case hosts([String: [Item]])
        case step(system: SystemName, any ClusterStep)
        /// Cluster-wide resources, which are applied through one Swarm manager.
        case estate([Item])
    }

    package var stages: [Stage]
    package init(stages: [Stage]) { self.stages = stages }
}
