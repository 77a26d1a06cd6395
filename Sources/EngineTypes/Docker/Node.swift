import Escaping

extension Docker {
    package struct Node: Decodable, Sendable, Equatable {
        package struct Spec: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case role = "Role"
                case availability = "Availability"
                case labels = "Labels"
            }
            package var role: NodeRole?
            package var availability: Availability?
            package var labels: [String: String]?
        }

        package struct Description: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case hostname = "Hostname"
                case resources = "Resources"
            }
            package var hostname: Hostname?
            package var resources: JSONValue?
        }

        package struct Status: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case state = "State"
                case address = "Addr"
                case message = "Message"
            }
            package var state: NodeState?
            package var address: String?
            package var message: String?
        }

        package struct Manager: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case leader = "Leader"
                case reachability = "Reachability"
                case address = "Addr"
            }
            package var leader: Bool?
            package var reachability: Reachability?
            /// The manager's address, including the port.
            package var address: String?
        }

        enum CodingKeys: String, CodingKey {
            case id = "ID"
            case spec = "Spec"
            case description = "Description"
            case status = "Status"
            case manager = "ManagerStatus"
        }
        /// The node ID, which changes whenever the host rejoins the Swarm.
        package var id: String
        package var spec: Spec?
        package var description: Description?
        package var status: Status?
        package var manager: Manager?
        /// The node's host in the estate, which ``Roster`` determines. It is nil if the host has left the estate.
        package internal(set) var host: String?

        /// The name of the node's host. A node without one gets a description that no host can have as its name.
        package var name: String { host ?? "\(hostname.text) (\(addresses.first ?? id))" }
        package var hostname: Hostname { description?.hostname ?? Hostname("") }
        /// The addresses that Docker reports. A manager's own comes first, because its status may say `0.0.0.0`.
        var addresses: [String] { [manager?.address?.bytes(before: ":"), status?.address].compactMap(\.self) }
        package var isReady: Bool { status?.state == .ready }
        package var isDrained: Bool { spec?.availability == .drain }
    }
}
