package import Estate
import FoundationEssentials

/// What an agent is told of the estate's volumes: `/etc/trivet/volumes.json`, written by `trivet apply` and read again
/// each time it is needed.
package struct VolumeConfig: Sendable, Equatable, Codable {
    package struct Entry: Sendable, Equatable, Codable {
        /// In bytes; nil where the estate does not say.
        package var quota: Int?
        package var exclusive: Bool
        package var snapshots: SnapshotSchedule?

        package init(quota: Int? = nil, exclusive: Bool = true, snapshots: SnapshotSchedule? = nil) {
            self.quota = quota
            self.exclusive = exclusive
            self.snapshots = snapshots
        }
    }

    /// The registry's files, which lie beside the volumes.
    package struct Registry: Sendable, Equatable, Codable {
        /// In bytes; nil for a share of what there is.
        package var quota: Int?

        package init(quota: Int? = nil) { self.quota = quota }

        /// So that images, however many, leave room for volumes.
        package func quota(of total: Int) -> Int { quota ?? total / 4 }
    }

    package static let path = "/etc/trivet/volumes.json"
    /// Where the estate's files lie on every host, whatever the engine.
    package static let root = "/srv/trivet"

    package var engine: StorageEngine
    package var root: String
    package var keepRemovedDays: Int
    /// By name, such as `site_pages`; volumes that somebody made by hand are not here.
    package var volumes: [String: Entry]
    /// Nil where it has no files on CephFS.
    package var registry: Registry?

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

    /// With what these stacks say of their volumes; all else stays.
    package func adopting(_ stacks: [Stack]) -> VolumeConfig {
        var config = self
        for volume in stacks.flatMap(\.volumes) {
            config.volumes[volume.name] = Entry(
                quota: volume.quota,
                exclusive: volume.exclusive,
                snapshots: volume.snapshots
            )
        }
        return config
    }

    /// Nil where it is not a config.
    package init?(text: String) {
        guard let config = try? JSONDecoder().decode(VolumeConfig.self, from: Data(text.utf8)) else { return nil }
        self = config
    }

    /// One writer at a time, unless the estate says otherwise.
    package func isExclusive(_ name: String) -> Bool { volumes[name]?.exclusive ?? true }

    package func path(of name: String) -> String { "\(root)/volumes/\(name)" }

    package var text: String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        // A value of strings, numbers and booleans always encodes.
        let data = (try? encoder.encode(self)) ?? Data()
        return String(decoding: data, as: UTF8.self) + "\n"
    }
}
