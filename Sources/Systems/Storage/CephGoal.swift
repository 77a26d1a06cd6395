/// The desired state of the Ceph cluster.
package struct CephGoal: Sendable, Equatable {
    package struct Member: Sendable, Equatable {
        package var host: String
        package var address: String
        package var isMonitor: Bool
        /// Whether the host runs a Ceph manager and a metadata server.
        package var isServer: Bool
        /// The paths of the block devices and of the file, each of which holds one OSD.
        package var disks: [String]
        /// The size of the file, or nil if the host has none.
        package var fileBytes: Int?
    }

    package struct Pool: Sendable, Equatable {
        package var name: String
        package var placementGroups: Int
        /// The pool's application tag. It is nil for CephFS pools, which Ceph tags itself.
        package var application: String?
    }

    /// An option in Ceph's configuration database.
    package struct Setting: Sendable, Equatable {
        package var who: String
        package var name: String
        package var value: String

        package init(_ who: String, _ name: String, _ value: String) {
            self.who = who
            self.name = name
            self.value = value
        }
    }

    package struct User: Sendable, Equatable {
        /// The Ceph user name, such as `client.trivet`.
        package var name: String
        /// The user's permissions by daemon type, such as `mon` or `osd`.
        package var capabilities: [String: String]
    }

    /// The disk usage ratios at which Ceph warns, stops moving data to a disk, and refuses writes.
    package struct Ratios: Sendable, Equatable {
        package var nearFull: Double
        package var backfillFull: Double
        package var full: Double
    }

    package struct FileSystem: Sendable, Equatable {
        package var name: String
        package var metadataPool: String
        package var dataPool: String
        /// The file system's options, named as in `ceph fs set`.
        package var settings: [String: Int]
    }

    /// The cluster's identity, a UUID.
    package var fsid: String
    /// Every host of the estate.
    package var members: [Member]
    package var settings: [Setting]
    package var ratios: Ratios
    /// The codes of harmless health warnings to mute, each with the reason.
    package var muted: [String: String]
    package var pools: [Pool]
    package var fileSystem: FileSystem
    /// The Ceph users whose keys are installed on every host.
    package var users: [User]

    package func member(_ host: String) -> Member? { members.first { $0.host == host } }
}
