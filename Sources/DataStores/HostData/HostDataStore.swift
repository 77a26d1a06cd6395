import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// Backs up and restores the host paths, or the local Docker volumes, that the stacks write to.
///
/// A name is only ever looked up among the estate's ``HostData``. A forged backup therefore cannot choose where its
/// files go.
struct HostDataStore: ReplaceableStore {
    let kind: BackupItem.Kind
    let command = "restore"
    let replaysChanges = false
    let exchangesAtomically = false
    let reportsLosses = false

    private func declared(in settings: BackupSettings?) -> [HostData] {
        (settings?.hostData ?? []).filter { $0.item.kind == kind }
    }

    func inventory(on host: StoreHost, settings: BackupSettings) async -> StoreInventory? {
        let data: [HostData] = declared(in: settings).filter { !settings.excludes($0.item) }
        guard !data.isEmpty else { return StoreInventory(items: []) }
        // The agent's own unit hides the home directories.
        let survey = HostDataSurvey.command(for: data, in: settings)
        let options: [String] = ["--quiet", "--wait", "--pipe", "--collect", "--description=Trivet host data survey"]
        let words: [String] = ([survey.executable] + survey.arguments).map(Escape.dollars)
        let unit = Command("systemd-run", options + ["--property=RuntimeMaxSec=30", "--"] + words, timeout: 5)
        guard let listing = try? await Shell.check(unit) else { return nil }
        let found = HostDataSurvey(listing.lines, of: data, on: host.name)
        return StoreInventory(items: found.filled, unsaved: found.refusals)
    }

    func isValid(_ item: BackupItem) -> Bool { item.host.map(VolumeName.isValid) ?? false }

    private func find(_ item: BackupItem, in settings: BackupSettings?) throws -> HostData {
        if let data = declared(in: settings).first(where: { $0.item == item.withoutHost }) { return data }
        throw Failure(.invalid, "no stack writes to \(item)", next: "add its stack again, then run `trivet apply`")
    }

    private func locate(_ data: HostData, in context: JobContext) async throws -> String {
        let scripts = HostDataScripts(settings: context.settings, places: context.places)
        let result = try await Shell.run(scripts.call("print_location", [data.source]))
        try JobFailure.check(result.status, words: result.errors)
        return result.output
    }

    func save(_ item: BackupItem, in context: JobContext) async throws {
        let data = try find(item, in: context.settings)
        let path: String = try await locate(data, in: context)
        guard Inode(path) != nil else { throw JobFailure(BackupCommands.Status.missing) }
        let tree = try await FileTree(
            path,
            skipping: data.paths(among: context.settings.without),
            hiding: [HostDataScripts.innerCopies],
            repository: context.settings.directory
        )
        var backup = TreeBackup(item, tree: tree, volume: kind == .localVolume ? data.source : nil, context: context)
        try await backup.run()
    }

    func test(_ item: BackupItem, rows: Int?, in context: JobContext) async throws {
        let path: String = try await locate(find(item, in: context.settings), in: context)
        try await VolumeRestoreTest(item: item, current: path, context: context).run()
    }

    func canReachLaterMoments(from backup: Date, on hosts: [HostBackups]) -> Bool { true }

    func check(_ restore: BackupRestore) throws {}

    /// The label of a copy, an empty text for the item's own name, or nil for any other name.
    private static func label(in name: String, of original: String) -> String? {
        guard name != original else { return "" }
        let prefix: String = original + HostData.copyInfix
        let label: String = name.trimmingBytePrefix(prefix)
        return name.hasBytePrefix(prefix) && VolumeName.isValid(label) ? label : nil
    }

    func isValidTarget(of restore: BackupRestore) -> Bool {
        restore.path == nil && Self.label(in: restore.into, of: restore.item.volume) != nil
    }

    /// The data of a host that has left the estate goes to a host that has the item now. Failing that, it all goes to
    /// the first host, so that the paths of one service stay together.
    func canRun(_ restore: BackupRestore, on host: HostBackups, among hosts: [HostBackups]) -> Bool {
        let origin = hosts.first { $0.host == restore.item.host }
        let heir = hosts.first { other in other.offers.contains { $0.withoutHost == restore.item.withoutHost } }
        return (origin ?? heir ?? hosts.first)?.host == host.host
    }

    func restore(_ restore: BackupRestore, in context: JobContext) async throws {
        let data = try find(restore.item, in: context.settings)
        let size: Int = try await context.repository.size(of: .id(restore.snapshot.id))
        let label: String = Self.label(in: restore.into, of: restore.item.volume) ?? ""
        let arguments: [String] = [
            data.source, label, restore.snapshot.id, restore.snapshot.folder, "\(size + size / 10)",
        ]
        let scripts = HostDataScripts(settings: context.settings, places: context.places)
        try await context.run(scripts.call("restore_place", arguments, through: ["unshare", "--mount"]))
    }
}

/// Swaps, which only the restore of a stack requests.
extension HostDataStore {
    private struct Exchange: DataExchange {
        /// The restore of the stack stops the services itself.
        let users: [String] = []
        let pending: PendingSwap? = nil
        let source: String
        let swap: Command
        let host: String
        let access: StoreAccess

        func run() async throws -> String {
            let result = try await access.hosts.run(swap, on: host, "replacing \(source) failed", next: "trivet status")
            if let kept = result.lines.last { access.say("the replaced files are kept in \(kept.visible) on \(host)") }
            return "\(source) is replaced"
        }
    }

    func existingItems(via access: StoreAccess) async throws -> [BackupItem] {
        let settings: BackupSettings? = try await access.hosts.ask(BackupsAPI.estate).settings
        return try await existingItems(like: declared(in: settings), in: settings, via: access)
    }

    private func existingItems(like data: [HostData], in settings: BackupSettings?, via access: StoreAccess)
        async throws -> [BackupItem]
    {
        guard !data.isEmpty else { return [] }
        var items: [BackupItem] = []
        for host in access.hosts.reachable {
            let lines: [String] = try await access.lines(of: HostDataSurvey.command(for: data, in: settings), on: host)
            items += HostDataSurvey(lines, of: data, on: host).existing
        }
        return items.sorted()
    }

    /// Finds the host on which a replacement takes place, and the labels of its copies.
    private func site(of replacement: Replacement, via access: StoreAccess) async throws
        -> (scripts: HostDataScripts, source: String, host: String, labels: [String])
    {
        let settings: BackupSettings? = try await access.hosts.ask(BackupsAPI.estate).settings
        let data = try find(BackupItem(kind, replacement.name), in: settings)
        let copies: [BackupItem] = try await existingItems(like: [data], in: settings, via: access)
        let holders: [String] = copies.filter { $0.volume == replacement.other }.compactMap(\.host)
        guard let host = replacement.host ?? holders.first,
            let other = Self.label(in: replacement.other, of: replacement.name),
            let aside = Self.label(in: replacement.aside, of: replacement.name)
        else { throw Failure(.refused, "no host that responds has \(replacement.other)", next: "trivet status") }
        return (HostDataScripts(settings: settings), data.source, host, [other, aside])
    }

    func prepare(_ replacement: Replacement, via access: StoreAccess) async throws -> any DataExchange {
        let found = try await site(of: replacement, via: access)
        let swap = found.scripts.call("swap", [found.source] + found.labels, timeout: 600)
        return Exchange(source: found.source.visible, swap: swap, host: found.host, access: access)
    }

    func removalCommand(for name: String) -> String? { nil }

    func check(_ replacement: Replacement, in estate: Estate) throws {}

    func plan(of replacement: Replacement) -> String { "\(replacement.name): replace it with \(replacement.other)" }

    func losses(of replacement: Replacement, via access: StoreAccess) -> String? { nil }

    func obstacle(to replacement: Replacement, via access: StoreAccess) async throws -> String? {
        let found = try await site(of: replacement, via: access)
        return try await access.lines(of: found.scripts.call("obstacle", [found.source]), on: found.host).first?.visible
    }
}

/// The restore point of an update has no host data. The restore of the stack rolls that back.
extension HostDataStore {
    func snapshotItems(on host: StoreHost) throws -> [BackupItem] { [] }

    func capture(_ stack: StackUpdates, services: [Docker.Service], in point: inout RestorePoint, on host: StoreHost) {}

    func remainingRollback(_ replacement: Replacement, to point: RestorePoint, via access: StoreAccess) -> ItemRollback?
    {
        nil
    }

    func writes(to name: String, since time: Date, in point: RestorePoint, via access: StoreAccess) -> String { "" }
}
