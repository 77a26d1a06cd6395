import DataStores
import EngineTypes
import Escaping
import Estate
package import FoundationEssentials
import Planning
import Systems
import Workspace

/// Restores data from the backups under a new name, and puts it in the place of the present data if the operator wants that.
package struct BackupRestoring: Workflow {
    package let context: OperationContext
    /// A database, a volume or a path on a volume. Nil stands for everything that is missing.
    let what: String?
    var moment: Moment?
    /// The name for the restored data.
    var name: String?
    var table: String?
    var replace = false

    package init(
        _ context: OperationContext,
        what: String?,
        moment: Moment? = nil,
        name: String? = nil,
        table: String? = nil,
        replace: Bool = false
    ) {
        self.context = context
        self.what = what
        self.moment = moment
        self.name = name
        self.table = table
        self.replace = replace
    }

    /// A time, and how the operator wrote it.
    package struct Moment: Sendable {
        var text: String
        var time: Date

        package init(text: String, time: Date) {
            self.text = text
            self.time = time
        }
    }

    private var backups: BackupClient { BackupClient(context) }

    package func run() async throws {
        let catalog = try await backups.catalog()
        let restores = try await choose(from: catalog)
        guard let first = restores.first else {
            throw Failure(.invalid, "there is no backup of that time", next: "`trivet backup list` shows all")
        }
        for restore in restores { try restore.item.store?.check(restore) }
        let replacer = replace ? try replacer(for: first) : nil
        for restore in restores { say("  + \(Self.plan(restore))") }
        for warning in restores.compactMap(catalog.warning) { say("  ! \(warning)") }
        if let replacer { say("  ~ \(replacer.plan)") }
        try dialogue.agree("Restore it?", otherwise: "nothing was restored")
        try await backups.restore(restores, skipsPresent: what == nil)
        if let losses = try await replacer?.losses() {
            say("  - \(losses)")
            try dialogue.agree("Replace it all the same?", otherwise: "\(first.into) stays beside what is there")
        }
        try await replacer?.run()
    }

    private func choose(from catalog: BackupCatalog) async throws -> [BackupRestore] {
        let snapshots = catalog.backups.filter { $0.time <= moment?.time ?? .distantFuture }
        var newest: [BackupItem: Restic.Snapshot] = [:]
        for snapshot in snapshots {
            for item in snapshot.tags.compactMap(BackupItem.init) where newest[item] == nil { newest[item] = snapshot }
        }
        let every = try workspace.estate().backup?.every ?? 0
        guard let what else { return Self.everything(newest, among: snapshots, every: every) }
        let restore = try named(find(what, among: newest))
        guard let moment, restore.item.store?.replaysChanges == true else { return [restore] }
        return [carried(restore, to: min(moment.time, Date()), by: try await backups.report().hosts)]
    }

    /// Nil for a single path, which its host puts into place itself.
    private func replacer(for restore: BackupRestore) throws -> DataReplacer? {
        guard restore.path == nil, let store = restore.item.store else { return nil }
        return try DataReplacer(context, store: store, name: restore.item.volume, other: restore.into, table: table)
    }

    private func find(_ text: String, among newest: [BackupItem: Restic.Snapshot]) throws -> BackupRestore {
        let items = newest.keys.filter(\.kind.isData).sorted()
        var found = BackupItem.named(text, among: items)
        var path: String?
        // Such as `site_pages/wxsim/latest.csv`.
        if found.isEmpty, let rest = text.bytes(after: "/") {
            found = BackupItem.named(text.bytes(before: "/"), among: items).filter { $0.kind == .volume }
            path = rest
        }
        guard found.count < 2 else {
            throw Failure(
                .invalid,
                "`\(text)` may be \(found.map(\.rawValue).joined(separator: " or "))",
                next: "write the whole name"
            )
        }
        guard let item = found.first, let snapshot = newest[item] else {
            let time = moment.map { " of \($0.text) or before" } ?? ""
            throw Failure(.invalid, "there is no backup of `\(text)`\(time)", next: "`trivet backup list` shows all")
        }
        return BackupRestore(
            item: item,
            snapshot: snapshot,
            into: item.volume,
            path: path,
            table: table,
            isInPlace: path != nil && replace ? true : nil
        )
    }

    /// Gives the restored data the operator's name, or one with the day of its backup.
    private func named(_ found: BackupRestore) throws -> BackupRestore {
        if let name, !VolumeName.isValid(name) {
            throw Failure(.invalid, "`\(name)` cannot name it", next: "use letters, digits, `_`, `.` and `-`")
        }
        let day = LocalTime.text(found.snapshot.time).prefix(10)
        var restore = found
        if let file = found.path?.splitBytes(at: "/").last {
            restore.into = name ?? (replace ? LocalTime.replaced(file, at: Date()) : "\(day)-\(file)")
        } else {
            restore.into = name ?? "\(stem(found.item))_\(day.replacingBytes("-", with: "_"))"
        }
        return restore
    }

    private func stem(_ item: BackupItem) -> String { item.volume + (table.map { "_\($0)" } ?? "") }

    /// A database goes on from its backup to the moment itself, where a member still has the changes between.
    private func carried(_ restore: BackupRestore, to moment: Date, by hosts: [HostBackups]) -> BackupRestore {
        // With a backup's own time nothing is added.
        guard moment.timeIntervalSince(restore.snapshot.time) >= 1,
            restore.item.store?.canReachLaterMoments(from: restore.snapshot.time, on: hosts) == true
        else { return restore }
        var restore = restore
        // As it comes back from the host.
        restore.until = Date(timeIntervalSince1970: moment.timeIntervalSince1970.rounded(.down))
        let time = LocalTime.text(moment).prefix(16).filter { $0 != ":" }.map { $0.isNumber ? $0 : "_" }
        restore.into = name ?? "\(stem(restore.item))_\(String(time))"
        return restore
    }

    /// What there was in the end: not what had been removed long before, and of a volume that was once one host's and later each
    /// host's the latter.
    static func everything(
        _ newest: [BackupItem: Restic.Snapshot],
        among all: [Restic.Snapshot],
        every: Int
    ) -> [BackupRestore] {
        // Nights without any backup do not count: the hosts may have been gone for long.
        func nights(since time: Date) -> Int {
            Set(all.filter { $0.time > time }.map { Int($0.time.timeIntervalSince1970 / 86_400) }).count
        }
        let recent = newest.filter { item, snapshot in
            guard ![.estate, .users].contains(item.kind) else { return false }
            let others = newest.filter { other, _ in
                other.kind == item.kind && other.volume == item.volume
                    && (other.name == other.volume) != (item.name == item.volume)
            }
            return nights(since: snapshot.time) <= max(7, 2 * every / 86_400)
                && others.values.allSatisfy { $0.time <= snapshot.time }
        }
        return recent.sorted { $0.key < $1.key }.map { BackupRestore(item: $0, snapshot: $1, into: $0.volume) }
    }

    private static func plan(_ restore: BackupRestore) -> String {
        let time = LocalTime.text(restore.snapshot.time)
        if let path = restore.path, restore.isInPlace == true {
            return
                "\(path) of \(time), in its place in the volume \(restore.item.volume); what is there stays beside it, as \(restore.into)"
        }
        if let path = restore.path {
            return "\(path) of \(time), as \(restore.into) in the volume \(restore.item.volume)"
        }
        let table = restore.table.map { "\($0) of " } ?? ""
        let what = restore.item.kind == .registry ? "the registry's images" : "\(table)\(restore.item)"
        if let moment = restore.until {
            return
                "\(what) as it was at \(LocalTime.text(moment)), as \(restore.into): its backup of \(time), and the changes since"
        }
        return "\(what) of \(time)" + (restore.into == restore.item.volume ? "" : ", as \(restore.into)")
    }
}
