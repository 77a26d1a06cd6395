import Escaping
package import Estate
import FoundationEssentials
package import Planning

/// The backup settings that agents read from `/etc/trivet/backup/settings.json`.
package struct BackupSettings: Sendable, Equatable, Codable {
    package var estate: String
    package var target: String
    package var every: Int
    package var databaseEvery: Int
    package var keep: BackupSpec.Keep
    package var without: [String]
    package var appendOnly: Bool
    package var drill: Int?
    /// True if the backup target is inside the estate and would be lost with it, and nil otherwise.
    package var isInsideEstate: Bool?
    /// The stacks' `dumps` settings by full service name, or nil if there are none.
    package var dumps: [String: DumpEngine]?
    /// The names of the items that are saved at one moment, or nil if no stack has a volume.
    package var groups: [[String]]?
    /// The host paths and local volumes that the stacks write to, or nil if there are none.
    package var hostData: [HostData]?
    /// The written host paths that are saved as a part of another one, or nil if there are none.
    package var innerPaths: [String]?
    /// The sources of the host data that the stacks wait for after a recovery, or nil if there are none.
    package var awaitedData: [String]?

    package init(_ spec: BackupSpec, estate: String, isInsideEstate: Bool = false) {
        self.isInsideEstate = isInsideEstate ? true : nil
        self.estate = estate
        target = "\(spec.target)"
        every = spec.every
        databaseEvery = spec.databaseEvery
        keep = spec.keep
        without = spec.without
        appendOnly = spec.appendOnly
        drill = spec.drill
    }

    /// Parses the settings from JSON. Returns nil if the text is not valid.
    package init?(text: String) {
        guard let settings = try? JSONDecoder().decode(BackupSettings.self, from: Data(text.utf8)) else { return nil }
        self = settings
    }

    /// The repository's path, or nil if it is on a server.
    package var directory: String? { if case .directory(let path) = BackupTarget(target) { path } else { nil } }

    /// Whether the estate file turns off the backups of an item.
    package func excludes(_ item: BackupItem) -> Bool {
        guard !item.kind.isHostData else {
            return without.map { BackupItem(hostData: $0) }.contains { entry in
                entry.kind == item.kind && Paths.isWithin(item.volume, entry.name)
            }
        }
        if item.kind == .volume { return without.contains(item.volume) }
        return item.kind == .dump && dumps?[item.service] == .off
    }

    package func every(_ item: BackupItem) -> Int {
        switch item.kind {
        case .database, .dump, .postgres: databaseEvery
        // The members keep only two days of the log that follows it.
        case .postgresBase: 86_400
        case .estate, .users, .volume, .path, .localVolume, .registry, .certificates: every
        }
    }

    var text: String { JSONEncoder.fileText(self) }
}
