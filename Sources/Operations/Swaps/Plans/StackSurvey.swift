import DataStores
import EngineTypes
import Estate
import Planning
import Systems
import Workspace

/// A stack as the hosts have it now: its services, its data and its backups.
struct StackSurvey: Sendable {
    let data: StackData
    let design: Design
    let services: [Docker.Service]
    let sources: RestoreSources
    /// The complete backups, newest first.
    let backups: [Restic.Snapshot]
    /// The volumes and databases that exist, and the dumps that have a backup.
    let existing: [BackupItem]
    /// The names for replaced data that an interrupted swap has only begun to fill. They do not count as existing.
    let halfKept: [BackupItem]

    /// - Parameter isForTime: whether the operator has named a time, for which snapshots may be enough.
    init(of data: StackData, in context: OperationContext, via access: StoreAccess, isForTime: Bool = false)
        async throws
    {
        let design = try await context.workspace.intent()
        self.design = design
        services = try await access.services()
        let hasOnlyVolumes: Bool = data.items.allSatisfy { [.volume, .dump].contains($0.kind) }
        sources = try await RestoreSources(context, needsBackups: !isForTime || !hasOnlyVolumes)
        backups = sources.catalog.complete
        let saved: [BackupItem] = (backups + sources.snapshots).flatMap(\.tags).unique.compactMap(BackupItem.init)
        let dumps = saved.filter { $0.kind == .dump }
        let stack: Stack? = design.stacks.first { $0.name == data.stack }
        let whole = data.includingImageVolumes(of: stack, services: services, saved: saved)
        self.data = whole
        var stored: [BackupItem] = []
        var begun: [BackupItem] = []
        for store in AllStores.replaceable where whole.items.contains(where: { $0.kind == store.kind }) {
            stored += try await store.existingItems(via: access)
            for swap in try await store.unfinishedReplacements(via: access) {
                let sources: [BackupItem] = [BackupItem(store.kind, swap.name), BackupItem(store.kind, swap.other)]
                stored = stored.filter { !sources.contains($0) } + sources
                begun.append(BackupItem(store.kind, swap.aside))
            }
        }
        halfKept = begun
        existing = stored.filter { !begun.contains($0) }.sorted() + dumps.unique
    }

    var report: EstateBackups { sources.report }
    /// The name that commands accept for the stack, whatever else has its name.
    var name: String { StackData.prefix + data.stack }
    var undoCommand: String { "trivet restore \(name) --undo" }

    /// The restore or undo of this stack that was interrupted, if there is one.
    var unfinished: PendingSwap? { PendingSwap.all(among: services).first { $0.name == name && $0.stamp != nil } }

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
