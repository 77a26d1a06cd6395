import Planning

/// The state of the Ceph cluster as its monitors report it.
package struct CephCluster: Sendable, Equatable {
    package struct OSD: Sendable, Equatable {
        package var uuid: String
        package var isUp: Bool
        /// Whether Ceph may place data on this OSD.
        package var isIn: Bool
        /// The OSD's host in the CRUSH map, or nil if it has none yet.
        package var host: String?
        package var bytes: Int
        /// The bytes stored on this OSD, or nil if they were not queried.
        package var used: Int?

        package init(
            uuid: String,
            isUp: Bool = true,
            isIn: Bool = true,
            host: String? = nil,
            bytes: Int = 0,
            used: Int? = nil
        ) {
            self.uuid = uuid
            self.isUp = isUp
            self.isIn = isIn
            self.host = host
            self.bytes = bytes
            self.used = used
        }
    }

    package struct Pool: Sendable, Equatable {
        package var placementGroups: Int
        package var applications: Set<String>

        package init(placementGroups: Int, applications: Set<String>) {
            self.placementGroups = placementGroups
            self.applications = applications
        }
    }

    package struct User: Sendable, Equatable {
        /// The SHA-256 hash of the user's key.
        package var fingerprint: String
        package var capabilities: [String: String]

        package init(fingerprint: String, capabilities: [String: String]) {
            self.fingerprint = fingerprint
            self.capabilities = capabilities
        }
    }

    package struct FileSystem: Sendable, Equatable {
        package var settings: [String: Int]
        /// Whether the file system has an active metadata server.
        package var isActive: Bool

        package init(settings: [String: Int], isActive: Bool) {
            self.settings = settings
            self.isActive = isActive
        }
    }

    package var fsid: String
    /// Addresses of the monitors by name.
    package var monitors: [String: String]
    package var quorum: Set<String>
    package var osds: [Int: OSD]
    package var pools: [String: Pool]
    package var fileSystems: [String: FileSystem]
    /// The options in Ceph's configuration database, keyed by section and name: `mon mon_lease` → `2.000000`.
    package var settings: [String: String]
    package var ratios: CephGoal.Ratios
    package var users: [String: User]
    package var muted: Set<String>
    /// The number of placement groups that can serve reads and writes.
    package var activeGroups: Int
    package var groups: Int
    /// The number of placement groups that have all their replicas on the right OSDs.
    package var cleanGroups: Int
    /// Whether Ceph is copying objects right now. Counting clean placement groups does not show progress, because a
    /// large one can take hours.
    package var isCopying = false
    /// Whether a metadata server is replaying its journal or loading its cache. The monitors replace one that hangs.
    package var isReplaying = false
    /// The number of unfound objects, which have no available replica.
    package var lost: Int
    /// The bytes used by all replicas together.
    package var used: Int
    /// The hosts in the CRUSH map.
    package var places: Set<String>
    /// The hosts with the `noout` flag. Ceph does not rebuild their data elsewhere while they are down.
    package var held: Set<String>
    /// The messages of Ceph's failing health checks, except muted ones.
    package var complaints: [String]

    package init(
        fsid: String,
        monitors: [String: String],
        quorum: Set<String>,
        osds: [Int: OSD] = [:],
        pools: [String: Pool] = [:],
        fileSystems: [String: FileSystem] = [:],
        settings: [String: String] = [:],
        ratios: CephGoal.Ratios = CephGoal.Ratios(nearFull: 0.85, backfillFull: 0.9, full: 0.95),
        users: [String: User] = [:],
        muted: Set<String> = [],
        activeGroups: Int = 0,
        groups: Int = 0,
        cleanGroups: Int = 0,
        lost: Int = 0,
        used: Int = 0,
        places: Set<String> = [],
        held: Set<String> = [],
        complaints: [String] = []
    ) {
        self.fsid = fsid
        self.monitors = monitors
        self.quorum = quorum
        self.osds = osds
        self.pools = pools
        self.fileSystems = fileSystems
        self.settings = settings
        self.ratios = ratios
        self.users = users
        self.muted = muted
        self.activeGroups = activeGroups
        self.groups = groups
        self.cleanGroups = cleanGroups
        self.lost = lost
        self.used = used
        self.places = places
        self.held = held
        self.complaints = complaints
    }
}
