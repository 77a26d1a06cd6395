import Escaping

/// One thing that is saved by itself. Its snapshots carry its name as their tag: `volume/site_pages`.
package struct BackupItem: Sendable, Hashable, Codable, RawRepresentable {
    package enum Kind: String, Sendable, CaseIterable {
        /// The operator's directory, and what runs.
        case estate
        /// Users of the databases, with their rights.
        case users
        case database = "db"
        case volume
        /// The images of the estate's own registry.
        case registry
        /// Those that hosts have ordered.
        case certificates

        /// Whether it is an application's data, which a data store saves, tests and restores.
        package var isData: Bool { ![.estate, .users, .registry, .certificates].contains(self) }
    }

    package var kind: Kind
    /// Empty where there is one of its kind.
    package var name: String

    package init(_ kind: Kind, _ name: String = "") {
        self.kind = kind
        self.name = name
    }

    package init?(rawValue: String) {
        let parts = rawValue.splitBytes(at: "/", maxSplits: 1)
        guard let kind = parts.first.flatMap(Kind.init) else { return nil }
        self.init(kind, parts.count == 2 ? parts[1] : "")
    }

    package var rawValue: String { name.isEmpty ? kind.rawValue : "\(kind.rawValue)/\(name)" }

    /// Of a volume its name as Docker calls it; where each host has volumes of its own, the host's stands behind it.
    package var volume: String { name.split(separator: "@").first.map(String.init) ?? name }

    /// Whose volume it is, where each host has its own.
    package var host: String? {
        name.firstIndex(of: "@").map { String(name[name.index(after: $0)...]) }
    }

    /// Those that somebody means who types a name, with or without its kind.
    package static func named(_ text: String, among items: [BackupItem]) -> [BackupItem] {
        let exact = items.filter { $0.rawValue == text }
        return exact.isEmpty ? items.filter { $0.name == text || $0.kind.rawValue == text } : exact
    }
}

extension BackupItem: CustomStringConvertible, Comparable {
    package var description: String { rawValue }
    package static func < (left: BackupItem, right: BackupItem) -> Bool { left.rawValue < right.rawValue }
}
