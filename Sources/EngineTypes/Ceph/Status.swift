extension Ceph {
    package struct Status: Decodable, Sendable, Equatable {
        package struct Monitors: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey { case count = "num_mons" }
            package var count: Int?
        }

        package struct OSDs: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case count = "num_osds"
                case up = "num_up_osds"
                case `in` = "num_in_osds"
            }
            package var count: Int?
            package var up: Int?
            package var `in`: Int?
        }

        package struct FileSystem: Decodable, Sendable, Equatable {
            package struct Rank: Decodable, Sendable, Equatable {
                package var name: String
                /// The metadata server's state, such as `up:active` or `up:replay`.
                package var status: MetadataServerState
            }
            enum CodingKeys: String, CodingKey {
                case ranks = "by_rank"
                case standbys = "up:standby"
            }
            package var ranks: [Rank]?
            package var standbys: Int?
        }

        enum CodingKeys: String, CodingKey {
            case health
            case quorum = "quorum_names"
            case monitors = "monmap"
            case osds = "osdmap"
            case groups = "pgmap"
            case fileSystem = "fsmap"
        }
        package var health: Health
        /// The monitors that form the quorum.
        package var quorum: [String]?
        package var monitors: Monitors?
        package var osds: OSDs?
        package var groups: PlacementGroups?
        package var fileSystem: FileSystem?
    }

    /// Statistics of Ceph's placement groups, whose states show the health of the stored data.
    package struct PlacementGroups: Decodable, Sendable, Equatable {
        package struct State: Decodable, Sendable, Equatable {
            enum CodingKeys: String, CodingKey {
                case name = "state_name"
                case count
            }
            /// The state's name, such as `active+clean` or `active+undersized+degraded`.
            package var name: String
            package var count: Int
        }

        enum CodingKeys: String, CodingKey {
            case states = "pgs_by_state"
            case count = "num_pgs"
            case objects = "num_objects"
            case used = "bytes_used"
            case available = "bytes_avail"
            case total = "bytes_total"
            case degraded = "degraded_objects"
            case degradedShare = "degraded_ratio"
            case misplaced = "misplaced_objects"
            case unfound = "unfound_objects"
            case recoveredObjects = "recovering_objects_per_sec"
            case recoveredBytes = "recovering_bytes_per_sec"
        }
        package var states: [State]?
        package var count: Int?
        package var objects: Int?
        /// The space used on all disks, in bytes.
        package var used: Int?
        package var available: Int?
        package var total: Int?
        /// The number of missing object replicas.
        package var degraded: Int?
        package var degradedShare: Double?
        /// The number of object replicas that must move to another OSD.
        package var misplaced: Int?
        package var unfound: Int?
        /// The objects recovered per second. Ceph reports this only during recovery.
        package var recoveredObjects: Int?
        package var recoveredBytes: Int?
    }

    package struct Health: Decodable, Sendable, Equatable {
        package struct Check: Decodable, Sendable, Equatable {
            package struct Words: Decodable, Sendable, Equatable { package var message: String }
            /// Either `HEALTH_WARN` or `HEALTH_ERR`.
            package var severity: String
            package var summary: Words
            /// The detailed messages, which only `ceph health detail` reports.
            package var detail: [Words]?
            package var muted: Bool?
        }

        /// One of `HEALTH_OK`, `HEALTH_WARN` and `HEALTH_ERR`.
        package var status: String
        /// The failing health checks by code, such as `OSD_DOWN`.
        package var checks: [String: Check]?
    }

    package struct Usage: Decodable, Sendable, Equatable {
        package struct Pool: Decodable, Sendable, Equatable {
            package struct Numbers: Decodable, Sendable, Equatable {
                enum CodingKeys: String, CodingKey {
                    case left = "max_avail"
                }
                /// Bytes that can still be written.
                package var left: Int
            }
            package var name: String
            package var stats: Numbers
        }
        package var pools: [Pool]
    }
}
