import Escaping
package import FoundationEssentials
package import Planning
package import Systems

/// A request to replace the volume or database `name` with `other`. The current data is kept under the name `aside`.
package struct Replacement: Sendable, Equatable {
    package var name: String
    package var other: String
    package var aside: String
    /// The only table to replace, or nil for the whole database.
    package var table: String?
    /// The host to use if several hosts have local data of that name.
    package var host: String?
    /// Whether no other data changes with it, so that its store chooses the services to stop.
    package var isAlone = false

    package init(name: String, other: String, aside: String, table: String? = nil, host: String? = nil) {
        self.name = name
        self.other = other
        self.aside = aside
        self.table = table
        self.host = host
    }
}

/// The rollback of one volume or database to a restore point.
package struct ItemRollback: Sendable, Equatable {
    package enum Source: Sendable, Equatable {
        case backup
        /// The old data is restored from the restore point's snapshot.
        case snapshot
        /// The old data needs no restoring, because an earlier, interrupted rollback has already copied it.
        case copy
    }

    package var replacement: Replacement
    package var source: Source
    /// Whether the current data still has its original name. It is false if an interrupted rollback has already renamed
    /// it.
    package var isInPlace = true
}

/// Thrown when a rollback needs a volume snapshot that no longer exists.
package struct SnapshotExpired: Error {}

package struct StoreInventory: Sendable {
    package var items: [BackupItem]
    /// The time at which the host's oldest change log, such as a binary log, starts.
    package var changesSince: Date?
    /// The database servers that the store has found but cannot back up.
    package var undumped: [UndumpedServer] = []
    /// A sentence for each piece of data that the store has found but cannot back up at all.
    package var unsaved: [String] = []
    /// Whether an item is listed only while its service runs. Its backup is then not late just after a pause.
    package var listsOnlyRunning = false
}

extension StoreInventory {
    package init(unsaved sentence: String) { self.init(items: [], unsaved: [sentence]) }
}

extension [String] {
    /// The first few names, joined for display. Control characters are escaped, because applications choose these
    /// names.
    var abridged: String {
        let shown = 8
        let rest = count > shown ? " and \(count > 10_000 ? "over " : "")\(count - shown) more" : ""
        return prefix(shown).joined(separator: ", ").visible + rest
    }
}

extension BackupRestore {
    /// The components of a path, or nil when one is empty, `.` or `..`.
    static func components(of path: String) -> [String]? {
        let names = path.splitBytes(at: "/", keepingEmpty: true)
        return names.contains { ["", ".", ".."].contains($0) } ? nil : names
    }
}

extension RestorePoint {
    /// Adds items that a log of changes restores, and waits until the clock reaches the point's time. A restore takes
    /// only whole seconds, so the wait separates earlier writes from later ones.
    mutating func addLoggedItems(_ logged: [BackupItem]) async throws {
        guard !logged.isEmpty else { return }
        items += logged
        try await Task.sleep(for: .seconds(max(0, min(1, time.timeIntervalSinceNow))))
    }
}
