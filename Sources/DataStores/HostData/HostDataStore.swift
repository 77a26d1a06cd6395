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
        let survey = HostDataSurvey(data: data, host: host.name, places: HostPlaces(settings))
        guard let found = try? await Self.runInOwnUnit(survey) else { return nil }
        return StoreInventory(items: found.filled, unsaved: found.refusals)
    }

    /// The agent's own unit hides the home directories.
    private static func runInOwnUnit(_ survey: HostDataSurvey) async throws -> HostDataSurvey.Findings {
        let job = try survey.command(program: JobPlaces().program)
        let options: [String] = ["--quiet", "--wait", "--pipe", "--collect", "--description=Trivet host data survey"]
        let words: [String] = options + ["--property=RuntimeMaxSec=30", "--", job.executable] + job.arguments
        let result = try await Shell.run(Command("systemd-run", words, input: job.input, timeout: 5))
        return try HostJobOutput<HostDataSurvey>.reply(in: result, from: survey.host)
    }

    func isValid(_ item: BackupItem) -> Bool { item.host.map(VolumeName.isValid) ?? false }

    private func find(_ item: BackupItem, in settings: BackupSettings?) throws -> HostData {
        if let data = declared(in: settings).first(where: { $0.item == item.withoutHost }) { return data }
        throw Failure(.invalid, "no stack writes to \(item)", next: "add its stack again, then run `trivet apply`")
    }

    private func locate(_ data: HostData, in context: JobContext) async throws -> String {
        try await HostPlaces(context.settings, places: context.places).locate(data.source).path
    }

    func save(_ item: BackupItem, in context: JobContext) async throws {
        let data = try find(item, in: context.settings)
        let path: String = try await locate(data, in: context)
        guard Inode(path) != nil else { throw JobFailure(BackupCommands.Status.missing) }
        let tree = try await FileTree(
            path,
            skipping: data.paths(among: context.settings.without),
            hiding: [HostPlace.innerCopies],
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
        let label: String = Self.label(in: restore.into, of: restore.item.volume) ?? ""
        try await HostDataRestore(restore: restore, source: data.source, context: context).run(as: label)
    }
}

/// Swaps, which only the restore of a stack requests.
extension HostDataStore {
    private struct Exchange: DataExchange {
        /// The restore of the stack stops the services itself.
        let users: [String] = []
        let pending: PendingSwap? = nil
        let swap: HostDataSwap
        let host: String
        let access: StoreAccess

        func run() async throws -> String {
            if let kept = try await access.hosts.runJob(swap, on: host, timeout: 600) {
                access.say("the replaced files are kept in \(kept.visible) on \(host)")
            }
            return "\(swap.source.visible) is replaced"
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
            let survey = HostDataSurvey(data: data, host: host, places: HostPlaces(settings))
            items += try await access.hosts.runJob(survey, on: host).existing
        }
        return items.sorted()
    }

    private func exchange(for replacement: Replacement, via access: StoreAccess) async throws -> Exchange {
        let settings: BackupSettings? = try await access.hosts.ask(BackupsAPI.estate).settings
        let data = try find(BackupItem(kind, replacement.name), in: settings)
        let copies: [BackupItem] = try await existingItems(like: [data], in: settings, via: access)
        let holders: [String] = copies.filter { $0.volume == replacement.other }.compactMap(\.host)
        guard let host = replacement.host ?? holders.first,
            let other = Self.label(in: replacement.other, of: replacement.name),
            let aside = Self.label(in: replacement.aside, of: replacement.name)
        else { throw Failure(.refused, "no host that responds has \(replacement.other)", next: "trivet status") }
        let swap = HostDataSwap(source: data.source, other: other, aside: aside, places: HostPlaces(settings))
        return Exchange(swap: swap, host: host, access: access)
    }

    func prepare(_ replacement: Replacement, via access: StoreAccess) async throws -> any DataExchange {
        try await exchange(for: replacement, via: access)
    }

    func removalCommand(for name: String) -> String? { nil }

    func check(_ replacement: Replacement, in estate: Estate) throws {}

    func plan(of replacement: Replacement) -> String { "\(replacement.name): replace it with \(replacement.other)" }

    func losses(of replacement: Replacement, via access: StoreAccess) -> String? { nil }

    func obstacle(to replacement: Replacement, via access: StoreAccess) async throws -> String? {
        let found = try await exchange(for: replacement, via: access)
        let check = HostDataCheck(source: found.swap.source, places: found.swap.places)
        return try await access.hosts.runJob(check, on: found.host)?.visible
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
