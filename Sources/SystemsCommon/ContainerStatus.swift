package import EngineTypes
package import FoundationEssentials

/// The status of one container, whether it was started by Swarm or by hand.
package struct ContainerStatus: Sendable, Equatable, Codable {
    package var host: String
    /// The container's stack. It is empty if Swarm does not manage the container.
    package var stack: String
    package var service: String
    package var id: String
    package var name: String
    package var image: String
    package var state: Docker.ContainerState
    /// The result of the health check, or nil if the container has none.
    package var health: Docker.Health?
    package var since: Date?
    /// The ports in the format of `docker ps`, such as `10.0.0.1:32768->80/tcp`.
    package var ports: [String]
    /// The memory usage in bytes, excluding the file cache. It is nil if the container is not running.
    package var memory: Int?
    /// The CPU time since the container started, in nanoseconds.
    package var processorTime: Int?

    package init(
        host: String,
        stack: String,
        service: String,
        id: String,
        name: String,
        image: String,
        state: Docker.ContainerState,
        health: Docker.Health? = nil,
        since: Date? = nil,
        ports: [String] = []
    ) {
        self.host = host
        self.stack = stack
        self.service = service
        self.id = id
        self.name = name
        self.image = image
        self.state = state
        self.health = health
        self.since = since
        self.ports = ports
    }
}

extension ContainerStatus {
    /// The full name of the container's Swarm service, or the container's own name if it has no service.
    package var owner: String { service.isEmpty ? name : stack.isEmpty ? service : "\(stack)_\(service)" }
}

/// The containers of all hosts, and the hosts that did not respond.
package struct EstateContainers: Sendable, Equatable, Codable {
    package var containers: [ContainerStatus]
    /// The error of each host that did not respond, by host name.
    package var missing: [String: String] = [:]

    package init(containers: [ContainerStatus]) { self.containers = containers }
}
