import DataStores
import EngineTypes
import Estate
import Planning
import Systems
import Workspace

/// A stack as the hosts have it now: its services, its data and its backups.
struct StackSurvey: Sendable {
    struct UnfinishedRestore: Sendable {
        var stamp: String
        var command: String
        var items: [BackupItem]
    }

    let data: StackData
    let design: Design
    let services: [Docker.Service]
    let report: EstateBackups
    /// The complete backups, newest first.
    let backups: [Restic.Snapshot]
    /// The volumes and databases that exist, and the dumps that have a backup.
    let existing: [BackupItem]

    static func read(_ data: StackData, in context: OperationContext) async throws -> StackSurvey {
        let design = try await context.workspace.intent()
        let client = BackupClient(context)
        return try await client.withStoreAccess {
            try await StackSurvey(of: data, in: design, backups: client, via: $0)
        }
    }

    private init(of data: StackData, in design: Design, backups client: BackupClient, via access: StoreAccess)
        async throws
    {
        self.design = design
        services = try await access.services()
        report = try await client.report()
        backups = try await client.catalog().complete
        let saved: [BackupItem] = backups.flatMap(\.tags).compactMap(BackupItem.init)
        let dumps = saved.filter { $0.kind == .dump }
        let stack: Stack? = design.stacks.first { $0.name == data.stack }
        let whole = data.includingImageVolumes(of: stack, services: services, saved: saved)
        self.data = whole
        existing = try await Self.existingItems(like: whole.items, via: access) + dumps.unique
    }

    /// Lists the stores that hold any of the items.
    static func existingItems(like items: [BackupItem], via access: StoreAccess) async throws -> [BackupItem] {
        var existing: [BackupItem] = []
        for store in AllStores.replaceable where items.contains(where: { $0.kind == store.kind }) {
            existing += try await store.existingItems(via: access)
        }
        return existing.sorted()
    }

    /// The name that commands accept for the stack, whatever else has its name.
    var name: String { StackData.prefix + data.stack }
    var undoCommand: String { "trivet restore \(name) --undo" }

    /// The restore or undo of this stack that was interrupted, if there is one.
    var unfinished: UnfinishedRestore? {
        for swap in PendingSwap.all(among: services) where swap.name == name {
            if case .stackRestore(let stamp) = swap.operation {
                return UnfinishedRestore(stamp: stamp, command: swap.command, items: swap.items)
            }
        }
        return nil
    }

    func exists(_ item: BackupItem) -> Bool {
        let host = host(of: item)
        return existing.contains {
            $0.withoutHost == item.withoutHost && (host == nil || [nil, host].contains($0.host))
        }
    }

    /// Returns the item for each copy of its replaced data. A local volume has one on each of its hosts.
    func keptForms(of item: BackupItem, _ stamp: String) -> [BackupItem] {
        existing.filter { $0.withoutHost == StackNames.replaced.item(for: item, stamp) }.map { kept in
            kept == kept.withoutHost ? item : BackupItem(item.kind, "\(item.name)@\(kept.host ?? "")")
        }
    }

    /// Returns the request to put `other` in the place of a volume or database.
    func replacement(of item: BackupItem, by other: String, keeping aside: BackupItem) -> Replacement {
        // An interrupted swap may have renamed the volume already, and the agent refuses a name that is taken.
        let suffix = exists(aside) ? "_2" : ""
        let name = item.withoutHost.name
        return Replacement(name: name, other: other, aside: aside.withoutHost.name + suffix, host: host(of: item))
    }

    /// Returns the request to load a dump. The backup of the replaced data keeps the name that its first attempt gave it.
    func load(of item: BackupItem, from snapshot: Restic.Snapshot, keeping kind: StackNames, _ stamp: String)
        -> BackupRestore
    {
        let attempts = existing.count { $0.name.hasPrefix(kind.item(for: item, stamp).name) }
        let label = kind.name(for: item, stamp) + (attempts == 0 ? "" : "-\(attempts + 1)")
        var restore = BackupRestore(item: item, snapshot: snapshot, into: label)
        restore.awaitsStop = true
        return restore
    }

    /// The host of a local volume or of host data, unless it has left the estate.
    private func host(of item: BackupItem) -> String? {
        guard item.kind.isFiles else { return nil }
        return item.host.flatMap { design.estate.host(named: $0)?.name }
    }
}
