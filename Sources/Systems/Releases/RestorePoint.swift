package import FoundationEssentials
package import Planning

/// The state of a stack's data before a release, to which it can be rolled back.
package struct RestorePoint: Sendable, Equatable, Codable {
    /// The time of the restore point, as a whole second. All earlier database changes were made by the previous release.
    package var time: Date
    private var volumes: [String] = []
    private var databases: [String] = []
    private var otherItems: [String]?
    /// Whether the volumes have snapshots. If not, a rollback restores them from backups.
    package var hasSnapshots: Bool
    /// The stack's data that the point does not cover, such as host paths.
    package var omitted: [String]?

    package init(time: Date, items: [BackupItem] = [], hasSnapshots: Bool = false) {
        self.time = time
        self.hasSnapshots = hasSnapshots
        self.items = items
    }

    /// The data that the point covers, with the databases first.
    package var items: [BackupItem] {
        get { StoredItems(volumes: volumes, databases: databases, others: otherItems).items }
        set {
            let stored = StoredItems(newValue)
            (volumes, databases, otherItems) = (stored.volumes, stored.databases, stored.others)
        }
    }

    package var snapshot: String { Self.snapshot(at: time) }

    /// Returns a volume's pre-update snapshots that are older than a week or not among the ten newest.
    package static func expired(among names: [String], now: Date) -> [String] {
        let limit = snapshot(at: now - 7 * 86_400)
        let own = names.filter { $0.hasPrefix("before-update-") && $0.count == limit.count && $0.hasSuffix("Z") }
            .sorted(by: >)
        return own.enumerated().filter { position, name in position >= 10 || name < limit }.map(\.element)
    }

    private static func snapshot(at time: Date) -> String { "before-update-\(SnapshotRotation.stamp(time))" }
}
