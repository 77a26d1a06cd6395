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
        /// The data comes from a snapshot. The command copies it, and can run on any host.
        case snapshot(Command)
        /// An interrupted run has made the copy already.
        case copy
    }

    package var replacement: Replacement
    package var source: Source
    /// False when an interrupted run has set the present data aside already.
    package var isInPlace = true
}

/// The snapshot of a restore point no longer exists.
package struct SnapshotExpired: Error {}

package struct StoreInventory: Sendable {
    package var items: [BackupItem]
    /// The time at which the host's oldest change log, such as a binary log, starts.
    package var changesSince: Date?
}

extension [String] {
    /// Lists the first few of many names. They come from applications, so control characters are made visible.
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
