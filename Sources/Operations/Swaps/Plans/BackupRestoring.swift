import DataStores
import EngineTypes
import Escaping
import Estate
package import FoundationEssentials
import Planning
import Systems
import Workspace

/// Restores data from a backup or a snapshot under a new name, and optionally replaces the current data with it.
package struct BackupRestoring: Workflow {
    package let context: OperationContext
    /// The database, volume or path to restore. If it is nil, everything that is missing is restored.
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

    /// The time to restore to, together with the text that the operator typed.
    package struct Moment: Sendable {
        var text: String
        var time: Date

        package init(text: String, time: Date) {
            self.text = text
            self.time = time
        }
    }

    /// Whether the copy is named after the second of its data. A repeated command can then trust a copy that exists.
    private var reusesCopy: Bool { replace && name == nil }

    func restoreItems(from sources: RestoreSources) async throws {
        let restores = try await choose(from: sources)
        guard let first = restores.first else {
            throw Failure(
                .invalid,
                "there is no backup from that time or earlier",
                next: "run `trivet backup list` to see all backups"
            )
        }
        if first.item.kind == .dump { return try await restoreDump(first) }
        if what != nil, first.item.kind.isHostData { return try await restoreHostData(first.item) }
        for restore in restores { try restore.item.store?.check(restore) }
        let replacer = replace ? try replacer(for: first) : nil
        let without = try workspace.estate().backup?.without ?? []
        var warnings: [String] =
            restores.filter { $0.snapshot.cephSnapshot == nil }.compactMap(sources.catalog.warning)
            + restores.flatMap { $0.omissions(without: without) }
        if what != nil, first.path == nil, table == nil, let hint = await stackHint(for: first.item) {
            warnings.append(hint)
        }
        let lines: [String] = restores.map { "  + \(Self.plan($0))" } + warnings.map { "  ! \($0)" }
        let skipsPresent: Bool = what == nil || (replacer != nil && reusesCopy)
        let copy = CopyStep(lines: lines, restores: restores, skipsPresent: skipsPresent)
        if let replacer { return try await replacer.plan(after: copy).run(in: context) }
        for line in lines { say(line) }
        try dialogue.agree("Restore it?", otherwise: "nothing was restored")
        try await copy.restoreBackups(in: context)
    }

    private func restoreDump(_ restore: BackupRestore) async throws {
        let restoring = DumpRestoring(context, item: restore.item, snapshot: restore.snapshot)
        guard replace, name == nil, table == nil else {
            throw Failure(
                .invalid,
                "\(restore.item) can only be restored as a whole, in place of the current data",
                next: "run `\(restoring.command)`, or get the SQL with `trivet backup dump \(restore.item) > dump.sql`"
            )
        }
        try await restoring.plan().run(in: context)
    }

    /// Points to the restore of the whole stack if the item is only a part of its data.
    private func stackHint(for item: BackupItem) async -> String? {
        guard let design = try? await workspace.intent() else { return nil }
        let stacks = design.stacks.map { StackData($0, in: design.estate) }
        let owner = stacks.first { $0.contains(item) && $0.items.count(where: { $0.kind != .dump }) > 1 }
        return owner.map {
            "this is only a part of the stack \($0.stack); `trivet restore \(StackData.prefix)\($0.stack)` restores all its data to one moment"
        }
    }

    private func choose(from sources: RestoreSources) async throws -> [BackupRestore] {
        // Snapshots would bring back the volumes that were removed on purpose within their week.
        let saved = sources.catalog.backups
        let all = what == nil ? saved : sources.adding(to: saved, isForTime: moment != nil)
        let snapshots = all.filter { $0.time <= moment?.time ?? .distantFuture }
        let newest = Self.newest(among: snapshots)
        let every = try workspace.estate().backup?.every ?? 0
        guard let what else {
            for item in newest.keys.sorted() where item.kind == .dump && item.name == item.service {
                say("  ! \(item) is not loaded; restore it separately if its database's volume has no usable backup")
            }
            let whole = Self.everything(newest, among: snapshots, every: every)
            guard whole.contains(where: { $0.item.kind.isHostData }) else { return whole }
            let used: [BackupItem] = sources.report.settings?.hostData?.map(\.item) ?? []
            let unused: [BackupItem] = whole.map(\.item).filter { $0.kind.isHostData && !used.contains($0.withoutHost) }
            for item in unused { say("  ! \(item) is not restored, because no stack writes to it") }
            return whole.filter { !unused.contains($0.item) }
        }
        var restore = try named(find(what, among: newest))
        if let moment, restore.item.store?.replaysChanges == true {
            restore = pointInTimeRestore(restore, to: min(moment.time, Date()), by: sources.report.hosts)
        }
        if reusesCopy, restore.path == nil, restore.item.replaceableStore != nil {
            let stamp = StackNames.stamp(restore.until ?? restore.snapshot.time)
            restore.into = StackNames.copy.name(for: BackupItem(restore.item.kind, stem(restore.item)), stamp)
        }
        return [restore]
    }

    /// Returns the workflow that replaces the current data with the restored data. Returns nil for a single path within
    /// a volume, because the restore job replaces that itself.
    private func replacer(for restore: BackupRestore) throws -> DataReplacer? {
        guard restore.path == nil, let store = restore.item.replaceableStore else { return nil }
        return try DataReplacer(context, store: store, name: restore.item.volume, other: restore.into, table: table)
    }

    private func find(_ text: String, among newest: [BackupItem: Restic.Snapshot]) throws -> BackupRestore {
        let items = newest.keys.filter(\.kind.isData).sorted()
        var found = BackupItem.named(text, among: items)
        // A database service often has the same name as its volume. The short name then means the volume.
        if found.contains(where: { $0.kind != .dump }) { found.removeAll { $0.kind == .dump } }
        var path: String?
        // The text may be a path in a volume, such as `site_pages/wxsim/latest.csv`.
        if found.isEmpty, let rest = text.bytes(after: "/") {
            found = BackupItem.named(text.bytes(before: "/"), among: items).filter { $0.kind == .volume }
            path = rest
        }
        guard found.count < 2 else {
            throw Failure(
                .invalid,
                "`\(text)` is ambiguous: it matches \(found.map(\.rawValue).joined(separator: " and "))",
                next: "use the full name"
            )
        }
        guard let item = found.first, let snapshot = newest[item] else {
            let time = moment.map { " from \($0.text) or earlier" } ?? ""
            throw Failure(
                .invalid,
                "there is no backup of `\(text)`\(time)",
                next: try workspace.estate().backup == nil
                    ? "without backups only volumes can be restored; `trivet volume snapshots NAME` lists their snapshots"
                    : "run `trivet backup list` to see all backups"
            )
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

    /// Names the restored data. Unless the operator chose a name, it includes the date of the backup.
    private func named(_ found: BackupRestore) throws -> BackupRestore {
        if let name, !VolumeName.isValid(name) {
            throw Failure(
                .invalid,
                "`\(name)` is not a valid name for the restored data",
                next: "use letters, digits, `_`, `.` and `-`"
            )
        }
        // A day has many snapshots, so their copies are named after the minute.
        let time: String = LocalTime.text(found.snapshot.time)
        let minute: String = time.prefix(16).filter { $0 != ":" }.map { $0 == " " ? "-" : String($0) }.joined()
        let day: String = found.snapshot.cephSnapshot == nil ? String(time.prefix(10)) : minute
        var restore = found
        if let file = found.path?.splitBytes(at: "/").last {
            restore.into = name ?? (replace ? LocalTime.replaced(file, at: Date()) : "\(day)-\(file)")
        } else {
            restore.into = name ?? "\(stem(found.item))_\(day.replacingBytes("-", with: "_"))"
        }
        return restore
    }

    private func stem(_ item: BackupItem) -> String { item.volume + (table.map { "_\($0)" } ?? "") }

    /// Turns a database restore into a point-in-time restore, if a member still has the binary logs since the backup.
    private func pointInTimeRestore(_ restore: BackupRestore, to moment: Date, by hosts: [HostBackups]) -> BackupRestore
    {
        // There is nothing to replay if the operator gave the backup's exact time.
        guard moment.timeIntervalSince(restore.snapshot.time) >= 1,
            restore.item.store?.canReachLaterMoments(from: restore.snapshot.time, on: hosts) == true
        else { return restore }
        var restore = restore
        // Round to whole seconds, so that the job equals the one that the host reports back.
        restore.until = Date(timeIntervalSince1970: moment.timeIntervalSince1970.rounded(.down))
        let time = LocalTime.text(moment).prefix(16).filter { $0 != ":" }.map { $0.isNumber ? $0 : "_" }
        restore.into = name ?? "\(stem(restore.item))_\(String(time))"
        return restore
    }

    /// - Parameter snapshots: the backups, newest first.
    static func newest(among snapshots: [Restic.Snapshot]) -> [BackupItem: Restic.Snapshot] {
        var newest: [BackupItem: Restic.Snapshot] = [:]
        for snapshot in snapshots {
            for item in snapshot.tags.compactMap(BackupItem.init) where newest[item] == nil { newest[item] = snapshot }
        }
        return newest
    }

    /// Returns a restore for every item that existed at the time of the latest backups, skipping items that were
    /// removed long before. If a volume has backups both with and without an `@host` suffix, the newer form wins.
    static func everything(
        _ newest: [BackupItem: Restic.Snapshot],
        among all: [Restic.Snapshot],
        every: Int
    ) -> [BackupRestore] {
        // Measure age in days on which some backup was made, so that a long outage does not make items look long
        // removed.
        func nights(since time: Date) -> Int {
            Set(all.filter { $0.time > time }.map { Int($0.time.timeIntervalSince1970 / 86_400) }).count
        }
        let recent = newest.filter { item, snapshot in
            guard ![.estate, .users, .dump, .postgresBase].contains(item.kind) else { return false }
            // Host data that has moved to another host has left its last backup behind.
            let hasMoved: Bool = newest.contains { other, later in
                item.kind.isHostData && other.withoutHost == item.withoutHost
                    && later.time.timeIntervalSince(snapshot.time) > Double(2 * max(every, 86_400))
            }
            guard !hasMoved else { return false }
            let others = newest.filter { other, _ in
                other.kind == item.kind && other.volume == item.volume
                    && (other.name == other.volume) != (item.name == item.volume)
            }
            return nights(since: snapshot.time) <= max(7, 2 * every / 86_400)
                && others.values.allSatisfy { $0.time <= snapshot.time }
        }
        let restores: [BackupRestore] = recent.map { BackupRestore(item: $0, snapshot: $1, into: $0.volume) }
        // A path is restored only while it is empty, so it precedes the paths inside it and its own older backups.
        return restores.sorted { one, other in
            guard one.item.kind.isHostData, one.item.kind == other.item.kind else { return one.item < other.item }
            guard one.into == other.into else { return one.into < other.into }
            return (other.snapshot.time, one.item) < (one.snapshot.time, other.item)
        }
    }

    private static func plan(_ restore: BackupRestore) -> String {
        let origin: String = restore.snapshot.cephSnapshot == nil ? "" : "the snapshot of "
        let time = origin + LocalTime.zonedText(restore.snapshot.time)
        if let path = restore.path, restore.isInPlace == true {
            return
                "\(path) from \(time), at its original path in the volume \(restore.item.volume); the current version is kept as \(restore.into)"
        }
        if let path = restore.path {
            return "\(path) from \(time), as \(restore.into) in the volume \(restore.item.volume)"
        }
        let table = restore.table.map { "\($0) of " } ?? ""
        let what = restore.item.kind == .registry ? "the registry's images" : "\(table)\(restore.item)"
        if let moment = restore.until {
            return
                "\(what) as it was at \(LocalTime.zonedText(moment)), as \(restore.into): its backup from \(time), and the changes since"
        }
        return "\(what) from \(time)" + (restore.into == restore.item.volume ? "" : ", as \(restore.into)")
    }
}

extension BackupRestore {
    /// Returns a warning for each path that the restore covers but that backups skip.
    func omissions(without: [String]) -> [String] {
        guard snapshot.cephSnapshot == nil else { return [] }
        guard item.kind == .volume else {
            let skipped: [String] = without.filter { item.holds($0) }
            return skipped.map { "`backup.without` excludes \($0), so its contents may be missing" }
        }
        let paths = BackupSpec.paths(in: item.volume, among: without).filter { skipped in
            guard let path else { return true }
            return "\(skipped)/".hasBytePrefix("\(path)/") || path.hasBytePrefix("\(skipped)/")
        }
        return paths.map { "`backup.without` excludes \($0) in \(item.volume), so its contents may be missing" }
    }
}
