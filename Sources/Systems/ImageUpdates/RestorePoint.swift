package import FoundationEssentials

/// The state of a stack's data before an update, to which it can be rolled back.
package struct RestorePoint: Sendable, Equatable, Codable {
    /// A whole second: the databases' changes before it are the old image's.
    package var time: Date
    package var volumes: [String]
    package var databases: [String]
    /// Without snapshots, volumes come from their backups.
    package var hasSnapshots: Bool

    package init(time: Date, volumes: [String], databases: [String], hasSnapshots: Bool) {
        self.time = time
        self.volumes = volumes
        self.databases = databases
        self.hasSnapshots = hasSnapshots
    }

    package var snapshot: String { Self.snapshot(at: time) }

    /// Of a volume's snapshots those of updates that are older than a week, or than ten others.
    package static func expired(among names: [String], now: Date) -> [String] {
        let limit = snapshot(at: now - 7 * 86_400)
        let own = names.filter { $0.hasPrefix("before-update-") && $0.count == limit.count && $0.hasSuffix("Z") }
            .sorted(by: >)
        return own.enumerated().filter { position, name in position >= 10 || name < limit }.map(\.element)
    }

    private static func snapshot(at time: Date) -> String { "before-update-\(SnapshotRota.stamp(time))" }
}
