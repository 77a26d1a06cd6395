/// The Ceph daemons, keys and disks found on one reachable host.
package struct HostCeph: Sendable, Equatable, Codable {
    /// A Ceph monitor's data directory.
    package struct Monitor: Sendable, Equatable, Codable {
        package var name: String
        /// The ID of the monitor's cluster, or nil if the monitor is unfinished or was not created by Trivet.
        package var fsid: String?

        package init(name: String, fsid: String?) {
            self.name = name
            self.fsid = fsid
        }
    }

    /// An OSD's directory.
    package struct OSD: Sendable, Equatable, Codable {
        package var id: Int
        package var uuid: String
        package var fsid: String
        /// The major and minor number of the OSD's disk, or nil if the disk is missing or has been replaced.
        package var device: String?
        /// The device path that the OSD links to, even if that disk is missing.
        package var path: String?

        package init(id: Int, uuid: String, fsid: String, device: String?, path: String? = nil) {
            self.id = id
            self.uuid = uuid
            self.fsid = fsid
            self.device = device
            self.path = path
        }
    }

    /// A block device or file that the estate file lists.
    package struct Disk: Sendable, Equatable, Codable {
        /// The BlueStore label that identifies a disk as a Ceph OSD.
        package struct Label: Sendable, Equatable, Codable {
            package var uuid: String
            /// The OSD's ID, or nil if the OSD is unfinished or the host has no tool to read the label.
            package var osd: Int?
            package var fsid: String?

            package init(uuid: String, osd: Int? = nil, fsid: String? = nil) {
                self.uuid = uuid
                self.osd = osd
                self.fsid = fsid
            }
        }
        package var device: String
        package var bytes: Int
        /// Descriptions of the disk's contents, such as `gpt partition table`. A blank disk has none.
        package var contents: [String]
        package var label: Label?

        package init(device: String, bytes: Int = 0, contents: [String] = [], label: Label? = nil) {
            self.device = device
            self.bytes = bytes
            self.contents = contents
            self.label = label
        }

        /// These prefixes are part of the format in which `ceph.sh` and the agents report a disk's contents.
        private static let activeUsePrefixes = ["mounted at", "in use"]

        /// The entries of ``contents`` which show that the kernel is using the disk.
        var activeUses: [String] {
            contents.filter { entry in Self.activeUsePrefixes.contains { entry.hasPrefix($0) } }
        }
    }

    package struct Service: Sendable, Equatable, Codable {
        package var isActive: Bool
        package var isEnabled: Bool

        package init(isActive: Bool = true, isEnabled: Bool = true) {
            self.isActive = isActive
            self.isEnabled = isEnabled
        }
    }

    package var monitors: [Monitor] = []
    /// Whether the host stores the keys of a cluster that is being bootstrapped.
    package var hasSeed: Bool
    /// The state of each Ceph daemon, by systemd unit name.
    package var services: [String: Service]
    /// The hashes of the keys stored on the host, by Ceph user.
    package var keys: [String: String] = [:]
    package var osds: [OSD]
    /// The disks that the estate file lists, by path. Missing disks have no entry.
    package var disks: [String: Disk]
    /// The UUIDs of partly created OSDs, by disk path.
    package var unfinished: [String: String] = [:]
    /// The state of Ceph's file, or nil if it neither exists nor is listed.
    package var file: CephFileState?

    package init(
        hasSeed: Bool = false,
        services: [String: Service] = [:],
        osds: [OSD] = [],
        disks: [String: Disk] = [:]
    ) {
        self.hasSeed = hasSeed
        self.services = services
        self.osds = osds
        self.disks = disks
    }
}
