package import FoundationEssentials
package import Systems

package enum SwarmAPI {
    package static let containers = AgentRoute<NoContent, [ContainerStatus]>(.get, "/v1/containers")
    package static let estateContainers = AgentRoute<NoContent, EstateContainers>(.get, "/v1/estate/containers")
    /// With `local=true`, a worker fails instead of asking a manager.
    package static let services = AgentRoute<NoContent, [ServiceStatus]>(.get, "/v1/services")
    /// The published ports of this host's tasks, by task.
    package static let ports = AgentRoute<NoContent, [String: [SwarmView.Task.Port]]>(.get, "/v1/ports")
    package static let dockerStart = AgentRoute<NoContent, Date?>(.get, "/v1/docker/start")
    package static let hint = AgentRoute<Hint, NoContent>(.post, "/v1/hint")
    /// Takes `service` or `container`, and `follow`, `tail`, `since`, `live` and `local`.
    package static let logs = AgentRoute<NoContent, JSONLines<LogEntry>>(.get, "/v1/logs")
}

/// What an agent tells its peers when something happened to a container of its host.
package struct Hint: Codable, Sendable, Equatable {
    /// Containers or tasks that are ending.
    package var gone: [String]

    package init(gone: [String]) {
        self.gone = gone
    }
}
