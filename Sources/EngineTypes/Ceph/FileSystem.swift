extension Ceph {
    package struct FileSystems: Decodable, Sendable, Equatable {
        package struct Server: Decodable, Sendable, Equatable {
            package var name: String
            /// The metadata server's rank, which is negative for a standby.
            package var rank: Int
            /// The metadata server's state, such as `up:active` or `up:standby`.
            package var state: String
        }

        package struct FileSystem: Decodable, Sendable, Equatable {
            package struct Map: Decodable, Sendable, Equatable {
                enum CodingKeys: String, CodingKey {
                    case name = "fs_name"
                    case servers = "info"
                }
                package var name: String
                /// The metadata servers, by their global daemon ID.
                package var servers: [String: Server]
            }
            enum CodingKeys: String, CodingKey { case map = "mdsmap" }
            package var map: Map
        }

        package var standbys: [Server]
        package var filesystems: [FileSystem]

        /// The metadata servers that hold a rank, sorted by rank.
        package var serving: [Server] {
            filesystems.flatMap(\.map.servers.values).filter { $0.rank >= 0 }.sorted {
                ($0.rank, $0.name) < ($1.rank, $1.name)
            }
        }
    }

    /// The session of a client that has CephFS mounted.
    package struct Session: Decodable, Sendable, Equatable {
        enum CodingKeys: String, CodingKey {
            case id
            case instance = "inst"
        }
        package var id: Int
        /// The client's name and address, such as `client.4283 10.0.0.3:0/2506239467`. Some Ceph releases prefix the
        /// address with `v1:` or `v2:`.
        package var instance: String

        package var address: String { Ceph.plain(address: String(instance.split(separator: " ").last ?? "")) }
    }

    /// The status that a `ceph-fuse` client reports.
    package struct Mounted: Decodable, Sendable, Equatable {
        package struct Metadata: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case place = "mount_point"
            }
            package var place: String?
        }

        enum CodingKeys: String, CodingKey {
            case metadata
            case written = "addr_str"
            case isBlocked = "blocklisted"
        }
        package var metadata: Metadata
        /// The client's address as Ceph prints it, such as `10.0.0.2:0/2435492072`.
        package var written: String
        /// Whether Ceph has blocklisted the client, so that all its I/O fails.
        package var isBlocked: Bool

        package var address: String { Ceph.plain(address: written) }
    }
}
