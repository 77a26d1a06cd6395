/// The storage backend for volumes.
package enum StorageEngine: String, Sendable, Codable, CaseIterable {
    /// CephFS with three replicas, which needs at least three hosts with disks. Volumes follow their services to any
    /// host.
    case ceph
    /// A local directory on each host. Volumes do not follow their services to other hosts.
    case directory

    /// Returns the default engine: Ceph if at least three hosts have disks, and local directories otherwise.
    package static func usual(for hosts: [Host]) -> StorageEngine {
        hosts.count { !$0.disks.isEmpty } >= minimumHosts ? .ceph : .directory
    }

    /// The minimum number of hosts with disks that Ceph needs, one for each replica.
    package static let minimumHosts = 3
}

/// The program with which hosts mount CephFS.
package enum CephFSClient: String, Sendable, Codable, CaseIterable {
    /// Uses the kernel's CephFS client if the kernel supports the fsync guard (Trivet's protection against silently
    /// lost writes), and `ceph-fuse` otherwise.
    case auto
    case kernel
    case fuse
}

/// The estate's settings for volume storage.
package struct StorageSpec: Sendable, Equatable, Codable {
    package var engine: StorageEngine
    /// The number of days for which a removed volume can still be restored.
    package var keepRemovedDays = 7
    package var client = CephFSClient.auto
    /// Whether hosts run the fsync guard, which keeps the kernel's CephFS client from acknowledging lost writes.
    package var hasFsyncGuard = true
}

/// The estate file's settings for one named volume of a stack.
package struct VolumeSpec: Sendable, Equatable, Codable {
    /// The volume's name in the Compose file, without the stack prefix.
    package var name: String
    /// The size limit in bytes, or nil for no limit.
    package var quota: Int?
    /// Whether only one host at a time may mount the volume, even for reading.
    package var exclusive = true
    package var snapshots: SnapshotSchedule?
}

/// The interval and retention of a volume's automatic snapshots.
package struct SnapshotSchedule: Sendable, Equatable, Codable {
    /// The interval between snapshots, in seconds.
    package var every: Int
    package var keep: Int
}
