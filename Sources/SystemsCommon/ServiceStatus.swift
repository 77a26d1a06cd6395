package import EngineTypes
package import FoundationEssentials

/// One Swarm service: how many of its tasks run, and what the last update did.
package struct ServiceStatus: Sendable, Equatable, Codable {
    /// The service's state in automatic image updates.
    package struct Images: Sendable, Equatable, Codable {
        /// The available update, such as `3.2.1 → 3.2.4`.
        package var new: String?
        package var link: String?
        /// The reason why the new image was rejected.
        package var refusal: String?
        package var canGoBack = false

        package init() {}

        package var words: String? { new.map { "\(refusal == nil ? "new" : "refused"): \($0)" } }
    }

    /// An unfinished volume replacement or data rollback that keeps a service stopped.
    package struct Hold: Sendable, Equatable, Codable {
        /// The unfinished operation, such as `the replacement of site_pages`.
        package var reason: String
        /// The command that finishes the volume replacement or data rollback if it was interrupted.
        package var command: String

        package init(reason: String, command: String) {
            self.reason = reason
            self.command = command
        }
    }

    /// A fixed port that the service's Compose file publishes.
    package struct Port: Sendable, Equatable, Codable {
        package var number: Int
        /// The protocol: `tcp`, `udp` or `sctp`.
        package var transport: String
        /// The hosts on which the service runs, and the port therefore responds.
        package var hosts: [String]

        package init(number: Int, transport: String, hosts: [String]) {
            self.number = number
            self.transport = transport
            self.hosts = hosts
        }
    }

    package var id: String
    /// The stack's name, or an empty string if the service belongs to no stack.
    package var stack: String
    /// The service's name without the stack prefix.
    package var service: String
    package var image: String
    package var running: Int
    package var desired: Int
    /// The state of the service's last update, as Docker reports it.
    package var update: Docker.UpdateState?
    package var updateMessage: String?
    package var updateEnd: Date?
    /// The error message of the last failed task.
    package var problem: String?
    /// The replica count to restore when the service is resumed, or nil if it is not paused.
    package var paused: Int?
    package var hold: Hold?
    /// True if the service writes to a volume or to data on its host, and nil otherwise.
    package var keepsFiles: Bool?
    /// The result of a finished job: `done` or `failed`.
    package var outcome: String?
    /// The status of automatic image updates, or nil if there is nothing to report.
    package var images: Images?
    /// The published ports, or nil if there are none.
    package var ports: [Port]?
    /// The hosts that have the files of a service that cannot fail over. It is nil for all other services.
    package var hostsWithFiles: [String]?

    package init(
        id: String,
        stack: String,
        service: String,
        image: String,
        running: Int,
        desired: Int,
        update: Docker.UpdateState? = nil,
        problem: String? = nil,
        paused: Int? = nil
    ) {
        self.id = id
        self.stack = stack
        self.service = service
        self.image = image
        self.running = running
        self.desired = desired
        self.update = update
        self.problem = problem
        self.paused = paused
    }

    /// The full Swarm name, in the form `stack_service`.
    package var name: String { stack.isEmpty ? service : "\(stack)_\(service)" }

    package var isUpdating: Bool { update == .updating || update == .rollbackStarted }

    /// Whether Swarm paused or rolled back the last update.
    package var updateFailed: Bool {
        [.paused, .rollbackStarted, .rollbackPaused, .rollbackCompleted].contains(update)
    }
}

/// The status of one route from a host name to a service.
package struct RouteStatus: Sendable, Equatable, Codable {
    package var host: String
    /// The service's full Swarm name, in the form `stack_service`.
    package var service: String
    package var upstreams: Int
    package var problem: String?
    /// Whether the front page responds without a server error. It is nil if that is unknown, or was not asked.
    package var works: Bool?
    /// The front page's server error, such as `example.org/ responded with 500`.
    package var failure: String?
    /// Whether the front page was requested, and did not respond in time.
    package var isLate: Bool?

    package init(host: String, service: String, upstreams: Int, problem: String? = nil) {
        self.host = host
        self.service = service
        self.upstreams = upstreams
        self.problem = problem
    }
}
