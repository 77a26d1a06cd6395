package import EngineTypes
package import FoundationEssentials

/// One container on one host, whether Swarm started it or somebody by hand.
package struct ContainerStatus: Sendable, Equatable, Codable {
    package var host: String
    /// Empty where Swarm has no part in it.
    package var stack: String
    package var service: String
    package var id: String
    package var name: String
    package var image: String
    package var state: Docker.ContainerState
    /// `healthy`, `unhealthy`, `starting`; nil without a health check.
    package var health: Docker.Health?
    package var since: Date?
    /// `10.0.0.1:32768->80/tcp`, as Docker's own listing writes them.
    package var ports: [String]
    /// Bytes, without files that the kernel keeps for later; nil where it does not run.
    package var memory: Int?
    /// Processor time since its start, in nanoseconds.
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
    /// The service as Swarm names it, else the container's own name.
    package var owner: String { service.isEmpty ? name : stack.isEmpty ? service : "\(stack)_\(service)" }
}

/// The containers of all hosts, and the hosts that did not say.
package struct EstateContainers: Sendable, Equatable, Codable {
    package var containers: [ContainerStatus]
    /// Host name → why it did not answer.
    package var missing: [String: String]

    package init(containers: [ContainerStatus], missing: [String: String] = [:]) {
        self.containers = containers
        self.missing = missing
    }
}
