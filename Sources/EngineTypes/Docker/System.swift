extension Docker {
    package struct Version: Decodable, Sendable, Equatable {
        enum CodingKeys: String, CodingKey {
            case version = "Version"
            case apiVersion = "ApiVersion"
            case minAPIVersion = "MinAPIVersion"
        }
        package var version: String
        package var apiVersion: String
        package var minAPIVersion: String?
    }

    package struct Info: Decodable, Sendable, Equatable {
        package struct Swarm: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case nodeID = "NodeID"
                case state = "LocalNodeState"
                case isManager = "ControlAvailable"
                case error = "Error"
            }
            package var nodeID: String?
            package var state: MembershipState?
            package var isManager: Bool?
            package var error: String?
        }

        package struct Plugins: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case volume = "Volume"
            }
            /// The names of the loaded volume drivers.
            package var volume: [String]?
        }

        enum CodingKeys: String, CodingKey {
            case name = "Name"
            case serverVersion = "ServerVersion"
            case containersRunning = "ContainersRunning"
            case swarm = "Swarm"
            case plugins = "Plugins"
            case root = "DockerRootDir"
        }
        package var name: String?
        package var serverVersion: String?
        package var containersRunning: Int?
        package var swarm: Swarm?
        package var plugins: Plugins?
        /// Docker's data directory, which stores images and containers.
        package var root: String?
    }
}
