import Estate
import Planning
import Systems

/// The data that the operator has named for a backup.
struct BackupScope: Sendable {
    /// The names as they were typed. No names mean everything.
    var names: [String]
    /// The data of those names that are stacks.
    var stacks: [String: StackData] = [:]
    /// The databases in the estate file. The hosts do not list those that were empty when they last looked.
    var databases: [BackupItem] = []
    /// One possible dump for each service, because only its host knows whether it is a database server. The list is
    /// nil if the stacks' files cannot be read.
    var dumps: [BackupItem]? = []

    /// Returns the items of a name. A stack's name includes its other data even if its database has that name too,
    /// because that does no harm.
    func items(named name: String, among known: [BackupItem]) -> [BackupItem] {
        let stack: StackData? = stacks[name]
        return BackupItem.named(name, among: known) + known.filter { stack?.contains($0) == true }
    }

    /// Returns a sentence for each kind of data that the backup leaves out, because no host could list it.
    ///
    /// - Parameter absent: the services with files that run on none of the hosts that respond, or nil if that is unknown.
    func omissions(in known: EstateBackups, absent: Set<String>? = []) -> [String] {
        let unseen: [String] = unseenDumps(in: known, absent: absent)
        return names.isEmpty ? unlistedKinds(in: known) + known.silentHosts + unseen : unseen
    }

    /// Only the host that runs a stack's database server offers its dump.
    private func unseenDumps(in known: EstateBackups, absent: Set<String>?) -> [String] {
        guard !known.missing.isEmpty else { return [] }
        let hosts: String = known.missing.keys.sorted().joined(separator: " or ")
        let doubt = "\(hosts) does not respond, and may run a stack's database server"
        guard let dumps else { return [doubt] }
        let offered = Set(known.items)
        let unseen: [BackupItem] = dumps.filter { !offered.contains($0) && known.settings?.excludes($0) != true }
        let place = "may run on \(hosts), which does not respond"
        let sentences: [String] = unseen.compactMap { (dump: BackupItem) -> String? in
            if known.saved(dump) != nil { return "\(dump) was not backed up; its server \(place)" }
            guard let absent else { return doubt }
            return absent.contains(dump.service) ? "\(dump.service) \(place); any database in it was not dumped" : nil
        }
        return sentences.unique
    }

    private func unlistedKinds(in known: EstateBackups) -> [String] {
        // A host that lists MariaDB offers its users, even if all databases are empty.
        let offered = Set(known.items.map { $0.kind == .users ? .database : $0.kind })
        return ([.volume] + databases.map(\.kind)).unique.compactMap { (kind: BackupItem.Kind) -> String? in
            let hosts: [String] = known.hosts.filter { $0.unlisted?.contains(kind.rawValue) == true }.map(\.host)
            guard !hosts.isEmpty, !offered.contains(kind) else { return nil }
            let engine: String = kind == .database ? "MariaDB " : kind == .postgres ? "PostgreSQL " : ""
            return "no \(engine)\(kind.noun) was backed up, because \(hosts.joined(separator: ", ")) cannot list them"
        }
    }

    /// Returns the kinds whose lists must be current for the backup. A name that is unknown may be of any kind.
    func refresh(given known: [BackupItem]) -> BackupRefresh {
        guard !names.isEmpty else { return BackupRefresh.all }
        var meant: [BackupItem] = []
        for name in names {
            var found: [BackupItem] = BackupItem.named(name, among: known)
            // A stack that declares no volumes may still have those of its images.
            if let stack = stacks[name] { found += stack.items + [BackupItem(.volume)] }
            if let typed = BackupItem(rawValue: name), typed.rawValue == name { found.append(typed) }
            guard !found.isEmpty else { return BackupRefresh.all }
            meant += found + BackupItem.named(name, among: databases)
        }
        return BackupRefresh(meant.map(\.kind))
    }
}
