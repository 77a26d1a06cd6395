package import FoundationEssentials

extension Ceph {
    package struct OSDTree: Decodable, Sendable, Equatable {
        package struct Node: Decodable, Sendable, Equatable {
            /// The node's ID, which is negative for everything except an OSD.
            package var id: Int
            package var name: String
            /// The node's type: `root`, `host` or `osd`.
            package var type: String
            package var children: [Int]?
            /// The state of an OSD: `up` or `down`.
            package var status: String?
            /// The OSD's reweight value, which is 0 if the OSD is marked out.
            package var reweight: Double?
        }

        package var nodes: [Node]

        /// The OSDs of each host, by host name.
        package var hosts: [String: [Node]] {
            let all = Dictionary(nodes.map { ($0.id, $0) }) { first, _ in first }
            return nodes.filter { $0.type == "host" }.reduce(into: [:]) { hosts, host in
                hosts[host.name] = (host.children ?? []).compactMap { all[$0] }.sorted { $0.id < $1.id }
            }
        }
    }

    package struct OSDUsage: Decodable, Sendable, Equatable {
        package struct Node: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case id
                case kilobytes = "kb"
                case usedKilobytes = "kb_used"
                case groups = "pgs"
            }
            package var id: Int
            package var kilobytes: Int
            package var usedKilobytes: Int
            /// The number of placement groups that have a replica on this OSD.
            package var groups: Int?
        }
        package var nodes: [Node]
    }

    /// The fields of `ceph osd dump` that show when OSDs went down. Ceph numbers each change of the map with an epoch.
    package struct OSDMap: Decodable, Sendable, Equatable {
        package struct OSD: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case id = "osd"
                case up
                case downAt = "down_at"
            }
            package var id: Int
            package var up: Int
            /// The map epoch in which the OSD was last marked down.
            package var downAt: Int
        }
        enum CodingKeys: String, CodingKey {
            case osds
            case written = "modified"
        }
        package var osds: [OSD]
        /// The time of the map's last change, such as `2026-11-23T09:32:02.134912+0000`.
        package var written: String

        package var changed: Date? { try? Date(String(written.prefix(19)) + "Z", strategy: .iso8601) }
    }

    /// A client that is blocklisted.
    package struct Blocked: Decodable, Sendable, Equatable {
        enum CodingKeys: String, CodingKey { case address = "addr" }
        /// The client's address, such as `10.0.0.2:0/2224108165`.
        package var address: String
    }

    /// Strips the protocol prefix from a client address, leaving the form that OSDs use: `10.0.0.2:0/2224108165`.
    package static func plain(address: String) -> String {
        for prefix in ["v1:", "v2:", "any:"] where address.hasPrefix(prefix) {
            return String(address.dropFirst(prefix.count))
        }
        return address
    }
}
