package import FoundationEssentials
package import Systems

package enum SwarmAPI {
    package static let containers = AgentRoute<NoContent, [ContainerStatus]>(.get, "/v1/containers")
    package static let estateContainers = AgentRoute<NoContent, EstateContainers>(.get, "/v1/estate/containers")
    /// Lists the Swarm's services. With `local=true`, a worker fails instead of forwarding the request to a manager.
    package static let services = AgentRoute<NoContent, [ServiceStatus]>(.get, "/v1/services")
    /// The published ports of this host's tasks, by task.
    package static let ports = AgentRoute<NoContent, [String: [SwarmView.Task.Port]]>(.get, "/v1/ports")
    package static let dockerStart = AgentRoute<NoContent, Date?>(.get, "/v1/docker/start")
    package static let hint = AgentRoute<ContainerChangeNotice, NoContent>(.post, "/v1/hint")
}

/// The notification that an agent sends to its peers when a container on its host changes state.
package struct ContainerChangeNotice: Codable, Sendable, Equatable {
    /// The containers or tasks that are stopping.
    package var gone: [String]
    /// The tasks that have just become healthy. Older agents omit this field.
    package var healthy: [HealthyTask]?

    package init(gone: [String]) { self.gone = gone }
}

/// A task whose container has passed its health check.
package struct HealthyTask: Codable, Sendable, Equatable {
    package var id: String
    package var container: String
    package var ports: [SwarmView.Task.Port]

    package init(id: String, container: String, ports: [SwarmView.Task.Port]) {
        self.id = id
        self.container = container
        self.ports = ports
    }
}
