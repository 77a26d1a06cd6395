package import Estate
import FoundationEssentials

/// The volume settings in `/etc/trivet/volumes.json`. `trivet apply` writes the file, and the agent reads it on each
/// use.
package struct VolumeConfig: Sendable, Equatable, Codable {
    package struct Entry: Sendable, Equatable, Codable {
        /// The quota in bytes, or nil if the estate sets none.
        package var quota: Int?
        package var exclusive: Bool
        package var snapshots: SnapshotSchedule?

        package init(quota: Int? = nil, exclusive: Bool = true, snapshots: SnapshotSchedule? = nil) {
            self.quota = quota
            self.exclusive = exclusive
            self.snapshots = snapshots
        }
    }

    /// The storage settings of the image registry, whose files are stored next to the volumes.
    package struct Registry: Sendable, Equatable, Codable {
        /// The quota in bytes, or nil for a quarter of the total space.
        package var quota: Int?

        package init(quota: Int? = nil) { self.quota = quota }

        /// Returns the registry's quota. It defaults to a quarter of `total`, so that images leave free space for
        /// volumes.
        package func quota(of total: Int) -> Int { quota ?? total / 4 }
    }

    package static let path = "/etc/trivet/volumes.json"
    /// The root directory of the estate's data on every host, with any storage engine.
    package static let root = DeployableVolume.storageRoot

    package var engine: StorageEngine
    package var root: String
    package var keepRemovedDays: Int
    /// The settings by volume name, such as `site_pages`. Manually created volumes are not listed.
    package var volumes: [String: Entry]
    /// The image registry's storage settings, or nil if it stores nothing on CephFS.
    package var registry: Registry?
    /// True while a single server grows, and still has all volumes. Their backups then keep their names.
    package var isOnOneHost: Bool?

    package init(
        engine: StorageEngine,
        root: String = VolumeConfig.root,
        keepRemovedDays: Int = 7,
        volumes: [String: Entry] = [:],
        registry: Registry? = nil
    ) {
        self.engine = engine
        self.root = root
        self.keepRemovedDays = keepRemovedDays
        self.volumes = volumes
        self.registry = registry
    }

    package init(estate: Estate, stacks: [Stack]) {
        let storage = estate.storage
        let registry = storage.engine == .ceph ? estate.registry.map { Registry(quota: $0.quota) } : nil
        self = VolumeConfig(engine: storage.engine, keepRemovedDays: storage.keepRemovedDays, registry: registry)
            .adopting(stacks)
    }

    /// Returns a copy with the volume settings of these stacks. A volume that they borrow from another stack is added if
    /// it is missing, and a volume that now has another driver is dropped. Other volumes are unchanged.
    package func adopting(_ stacks: [Stack]) -> VolumeConfig {
        var config = self
        for name in stacks.flatMap(\.sharing.foreignVolumes) { config.volumes[name] = nil }
        let missing = stacks.flatMap(\.sharing.borrowedVolumes).filter { volumes[$0.name] == nil }
        for volume in missing + stacks.flatMap(\.volumes) {
            config.volumes[volume.name] = Entry(
                quota: volume.quota,
                exclusive: volume.exclusive,
                snapshots: volume.snapshots
            )
        }
        return config
    }

    /// Parses the JSON text, or returns nil if it is not valid.
    package init?(text: String) {
        guard let config = try? JSONDecoder().decode(VolumeConfig.self, from: Data(text.utf8)) else { return nil }
        self = config
    }

    /// Whether the volume allows only one writer at a time, which is the default.
    package func isExclusive(_ name: String) -> Bool { volumes[name]?.exclusive ?? true }

    package func path(of name: String) -> String { "\(root)/volumes/\(name)" }

    package var text: String { JSONEncoder.fileText(self) }
}
