package import EngineTypes

/// A request for a temporary container with the settings of a service. See docs/internals/swarm.md, "One-off
/// containers".
package struct OneOffRun: Codable, Sendable {
    /// The prefix of the Swarm services that hold these containers.
    package static let prefix = "trivet-run-"
    /// The Debian package with a statically linked shell, which runs in any image.
    package static let shellPackage = "mksh"
    package static let shellOnHost = "/bin/mksh-static"
    /// The path at which the container has that shell.
    package static let shell = "/.trivet/mksh"

    package var id: String
    /// The name of the service whose settings are copied.
    package var service: String
    /// The ID of the node to run on. If it is nil, the service's placement constraints apply.
    package var node: String?
    package var user: String?
    /// The login for the image's registry. Swarm does not reveal the one that it stores for the service.
    package var login: Docker.Login?

    package init(id: String, service: String) {
        self.id = id
        self.service = service
    }

    /// How to remove a container to which the client has already sent SIGTERM.
    package enum Ending: String, Sendable {
        /// The container is stopping, and the client waits for its end.
        case awaited
        /// The container is stopping, and holds nothing that the operator's next command could need.
        case unawaited

        /// The query parameter of the request that removes the container.
        package static let parameter = "ending"
    }

    package enum State: Codable, Sendable, Equatable {
        case unscheduled(reason: String)
        case starting(host: String)
        case running(host: String, container: String)
        case ended(reason: String)
    }
}
