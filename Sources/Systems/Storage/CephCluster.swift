import Planning

/// The state of the Ceph cluster as its monitors report it.
package struct CephCluster: Sendable, Equatable {
    package struct OSD: Sendable, Equatable {
        package var uuid: String
        package var isUp = true
        /// Whether Ceph may place data on this OSD.
        package var isIn = true
        /// The OSD's host in the CRUSH map, or nil if it has none yet.
        package var host: String?
        package var bytes = 0
        /// The bytes stored on this OSD, or nil if they were not queried.
        package var used: Int?
    }

    package struct Pool: Sendable, Equatable {
        package var placementGroups: Int
        package var applications: Set<String>
    }

    package struct User: Sendable, Equatable {
        /// The SHA-256 hash of the user's key.
        package var fingerprint: String
        package var capabilities: [String: String]
    }

    package struct FileSystem: Sendable, Equatable {
        package var settings: [String: Int]
        /// Whether the file system has an active metadata server.
        package var isActive: Bool
    }

    package var fsid: String
    /// Addresses of the monitors by name.
    package var monitors: [String: String]
    package var quorum: Set<String>
    package var osds: [Int: OSD] = [:]
    package var pools: [String: Pool] = [:]
    package var fileSystems: [String: FileSystem] = [:]
    /// The options in Ceph's configuration database, keyed by section and name: `mon mon_lease` → `2.000000`.
    package var settings: [String: String] = [:]
    package var ratios = CephGoal.Ratios(nearFull: 0.85, backfillFull: 0.9, full: 0.95)
    package var users: [String: User] = [:]
    package var muted: Set<String> = []
    /// The number of placement groups that can serve reads and writes.
    package var activeGroups = 0
    package var groups = 0
    /// The number of placement groups that have all their replicas on the right OSDs.
    package var cleanGroups = 0
    /// Whether Ceph is copying objects right now. Counting clean placement groups does not show progress, because a
    /// large one can take hours.
    package var isCopying = false
    /// Whether a metadata server is replaying its journal or loading its cache. The monitors replace one that hangs.
    package var isReplaying = false
    /// The number of unfound objects, which have no available replica.
    package var lost = 0
    /// The bytes used by all replicas together.
    package var used = 0
    /// The hosts in the CRUSH map.
    package var places: Set<String> = []
    /// The hosts with the `noout` flag. Ceph does not rebuild their data elsewhere while they are down.
    package var held: Set<String> = []
    /// The messages of Ceph's failing health checks, except muted ones.
    package var complaints: [String] = []
}
