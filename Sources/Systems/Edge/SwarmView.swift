import Escaping

/// The part of Swarm's state that locates tasks. The routing table is computed from it.
package struct SwarmView: Sendable, Equatable, Codable {
    package struct Service: Sendable, Equatable, Codable {
        package var id: String
        /// The full Swarm service name: `stack_service`.
        package var name: String
        package var stack: String
        package var routes: [RouteLabel]
        /// Whether the service was paused on purpose. Older agents omit this field.
        package var isPaused: Bool?
        /// The port and path at which the service's tasks expose metrics.
        package var metrics: MetricsLabel?
        /// See ``RoutingTable/Route/provenTasks``.
        package var provenTasks: [String]?

        package init(
            id: String,
            name: String,
            stack: String,
            routes: [RouteLabel],
            isPaused: Bool? = nil,
            metrics: MetricsLabel? = nil,
            provenTasks: [String]? = nil
        ) {
            self.id = id
            self.name = name
            self.stack = stack
            self.routes = routes
            self.isPaused = isPaused
            self.metrics = metrics
            self.provenTasks = provenTasks
        }
    }

    package struct Node: Sendable, Equatable, Codable {
        package var id: String
        package var name: String
        package var address: String
        package var ready: Bool
        package var leader: Bool

        package init(id: String, name: String, address: String, ready: Bool, leader: Bool = false) {
            self.id = id
            self.name = name
            self.address = address
            self.ready = ready
            self.leader = leader
        }
    }

    package struct Task: Sendable, Equatable, Codable {
        package struct Port: Sendable, Equatable, Codable {
            /// The port inside the container.
            package var target: Int
            /// The port on the host.
            package var published: Int
            package var isHostMode: Bool

            package init(target: Int, published: Int, isHostMode: Bool = true) {
                self.target = target
                self.published = published
                self.isHostMode = isHostMode
            }
        }

        package var id: String
        package var service: String
        package var node: String
        /// The task's replica number, or nil for a global service.
        package var slot: Int?
        package var container: String?
        package var isRunning: Bool
        /// Whether the task's desired state is running. It becomes false as soon as Swarm decides to stop the task.
        package var isWanted: Bool
        package var ports: [Port]
        /// The time at which the task entered its current state, in seconds since 1970.
        package var since: Int?

        package init(
            id: String,
            service: String,
            node: String,
            slot: Int? = nil,
            container: String? = nil,
            isRunning: Bool,
            isWanted: Bool,
            ports: [Port],
            since: Int? = nil
        ) {
            self.id = id
            self.service = service
            self.node = node
            self.slot = slot
            self.container = container
            self.isRunning = isRunning
            self.isWanted = isWanted
            self.ports = ports
            self.since = since
        }
    }

    package var services: [Service]
    package var nodes: [Node]
    package var tasks: [Task]

    package init(services: [Service] = [], nodes: [Node] = [], tasks: [Task] = []) {
        self.services = services
        self.nodes = nodes
        self.tasks = tasks
    }
}

/// The port and path at which a container exposes Prometheus metrics.
package struct MetricsLabel: Sendable, Equatable, Codable {
    package var port: Int
    package var path: String

    package init(port: Int, path: String) {
        self.port = port
        self.path = path
    }

    /// Reads the label `Labels.metrics`.
    package init?(_ label: String?) {
        guard let label, let port = Int(label.bytes(before: "/")), (1...65535).contains(port) else { return nil }
        self.init(port: port, path: label.bytes(after: "/").map { "/" + $0 } ?? "")
    }
}

/// A route, as `name` or `name/path`, and the container port that it leads to.
package struct RouteLabel: Sendable, Equatable, Codable {
    package var host: String
    package var port: Int

    /// Parses the value of the `Labels.routes` label, skipping malformed entries.
    package static func parse(_ label: String) -> [RouteLabel] {
        label.split(separator: " ").compactMap { word in
            guard let colon = word.lastIndex(of: ":"), let port = Int(word[word.index(after: colon)...]),
                (1...65535).contains(port), colon > word.startIndex
            else { return nil }
            return RouteLabel(host: word[..<colon].lowercased(), port: port)
        }
    }
}
