import Escaping
package import Planning

/// The kinds of items that the hosts should list again, because a backup request concerns them.
package struct BackupRefresh: Sendable, Equatable, CustomStringConvertible {
    /// The query parameter of a backup request that holds the kinds.
    package static let parameter = "refresh"
    package static let all = BackupRefresh(BackupItem.Kind.allCases)

    package let kinds: Set<BackupItem.Kind>

    package init(_ kinds: [BackupItem.Kind]) { self.kinds = Set(kinds.map(Self.listingKind)) }

    /// Reads a request. Without the parameter, it refreshes the kinds of its items, or all kinds if it has no items.
    package init(query: String?, items: [BackupItem]) {
        let implied: [BackupItem.Kind] = items.isEmpty ? BackupItem.Kind.allCases : items.map(\.kind)
        let named: [BackupItem.Kind]? = query?.splitBytes(at: ",").compactMap { BackupItem.Kind(rawValue: $0) }
        self.init(named ?? implied)
    }

    package var description: String { kinds.isEmpty ? "none" : kinds.map(\.rawValue).sorted().joined(separator: ",") }

    /// The accounts of MariaDB and the base backup of PostgreSQL are listed with the databases of their engine.
    private static func listingKind(of kind: BackupItem.Kind) -> BackupItem.Kind {
        switch kind {
        case .users: .database
        case .postgresBase: .postgres
        default: kind
        }
    }
}

extension EstateBackups {
    /// Whether a host is still listing one of the kinds, so that its offers may be outdated.
    package func isRefreshing(_ refresh: BackupRefresh) -> Bool {
        let pending: Set<String> = Set(hosts.flatMap { (host: HostBackups) -> [String] in host.refreshing ?? [] })
        return refresh.kinds.contains { pending.contains($0.rawValue) }
    }

    /// Whether no host offers the item yet, although one may do so when it has finished listing.
    package func mayAppear(_ item: BackupItem) -> Bool {
        isRefreshing(BackupRefresh([item.kind])) && !hosts.contains { $0.offers.contains(item) }
    }
}
