extension Docker {
    /// A container as listed by `GET /containers/json`.
    package struct Container: Decodable, Sendable, Equatable {
        package struct Port: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case address = "IP"
                case target = "PrivatePort"
                case published = "PublicPort"
                case `protocol` = "Type"
            }
            package var address: String?
            package var target: Int?
            package var published: Int?
            package var `protocol`: String?
        }

        package struct Mount: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case type = "Type"
                case name = "Name"
                case driver = "Driver"
                case source = "Source"
                case target = "Destination"
            }
            package var type: String?
            /// The volume's name, for a volume mount.
            package var name: String?
            /// The volume's driver, for a volume mount.
            package var driver: String?
            /// The path on the host.
            package var source: String?
            /// The path in the container.
            package var target: String?
        }

        enum CodingKeys: String, CodingKey {
            case id = "Id"
            case names = "Names"
            case image = "Image"
            case imageID = "ImageID"
            case created = "Created"
            case state = "State"
            case status = "Status"
            case labels = "Labels"
            case ports = "Ports"
            case mounts = "Mounts"
        }
        package var id: String
        /// The container's names, each with a leading slash.
        package var names: [String]?
        package var image: String?
        package var imageID: String?
        /// The creation time, in seconds since 1970.
        package var created: Int?
        package var state: ContainerState?
        /// Docker's status text, such as `Up 2 hours (healthy)`.
        package var status: String?
        package var labels: [String: String]?
        package var ports: [Port]?
        package var mounts: [Mount]?

        /// The full name of the container's service, or an empty string if it has none.
        package var swarmService: String { labels?["com.docker.swarm.service.name"] ?? "" }
    }

    /// The fields of `GET /containers/{id}/json` that Trivet uses.
    package struct ContainerDetail: Decodable, Sendable, Equatable {
        package struct Config: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey { case hasTerminal = "Tty" }
            package var hasTerminal: Bool?
        }

        enum CodingKeys: String, CodingKey { case config = "Config" }
        package var config: Config?
    }
}
