package import EngineTypes
import Escaping
import Estate
package import FoundationEssentials
import Planning

/// The CephFS snapshots from which volumes can be restored.
package struct VolumePast: Sendable, Equatable, Codable {
    package struct Snapshot: Sendable, Equatable, Codable {
        package var name: String
        package var time: Date
        package var volumes: [String]

        /// Returns nil unless the name is that of an automatic snapshot.
        package init?(automatic name: String, of volumes: [String]) {
            self.init(name, of: volumes, prefixes: [AutomaticSnapshots.prefix])
        }

        /// Returns nil unless Trivet has chosen the name, which then tells the time.
        package init?(own name: String, of volume: String) {
            self.init(name, of: [volume], prefixes: [SnapshotRotation.prefix, "manual-", "before-update-"])
        }

        private init?(_ name: String, of volumes: [String], prefixes: [String]) {
            guard let time = prefixes.lazy.compactMap({ SnapshotRotation.time(of: name, after: $0) }).first else {
                return nil
            }
            self.name = name
            self.time = time
            self.volumes = volumes
        }

        package var isAutomatic: Bool { VolumePast.isOfAllVolumes(name) }
    }

    package var snapshots: [Snapshot] = []
    /// The bytes that only snapshots still refer to. Ceph does not count them, so this is an estimate.
    package var heldBytes: Int?

    package init(snapshots: [Snapshot] = [], heldBytes: Int? = nil) {
        self.snapshots = snapshots
        self.heldBytes = heldBytes
    }

    /// The snapshots in the form of backups, so that a restore chooses among both in one way.
    package var asBackups: [Restic.Snapshot] {
        snapshots.map { Restic.Snapshot(cephSnapshot: $0.name, of: $0.volumes, at: $0.time) }
    }

    /// Returns the path of a volume's files in a snapshot, relative to the storage root.
    package static func path(of volume: String, in snapshot: String) -> String {
        "\(directory(of: snapshot, volume: volume))/\(snapshot)" + (isOfAllVolumes(snapshot) ? "/\(volume)" : "")
    }

    /// Returns the `.snap` directory that lists a snapshot, relative to the storage root.
    package static func directory(of snapshot: String, volume: String) -> String {
        isOfAllVolumes(snapshot) ? "volumes/.snap" : "volumes/\(volume)/.snap"
    }

    package static func isOfAllVolumes(_ snapshot: String) -> Bool {
        [AutomaticSnapshots.prefix, AutomaticSnapshots.copyPrefix].contains(where: snapshot.hasPrefix)
    }
}

extension Restic.Snapshot {
    private static let cephPrefix = "ceph:"

    /// Describes a CephFS snapshot as a backup of its volumes.
    package init(cephSnapshot name: String, of volumes: [String], at time: Date) {
        let tags: [String] = volumes.map { BackupItem(.volume, $0).rawValue }
        self.init(id: Self.cephPrefix + name, time: time, paths: [], tags: tags)
    }

    /// The name of the CephFS snapshot that this stands for, or nil if it is in the backup repository.
    package var cephSnapshot: String? {
        let name: String = id.trimmingBytePrefix(Self.cephPrefix)
        return name != id && VolumeName.isValid(name) ? name : nil
    }

    /// The word for it in messages.
    package var noun: String { cephSnapshot == nil ? "backup" : "snapshot" }
}
