package import EngineTypes
import Escaping
import Estate
package import FoundationEssentials
import Hosts
package import Planning
package import Systems

/// Backs up and restores MariaDB databases. A backup is an SQL dump, and replaying the binary log on top of it restores
/// the state at any later time.
package struct MariaDBStore: ReplaceableStore {
    private static let longestName = 64

    package let kind = BackupItem.Kind.database
    package let command = "db"
    package let replaysChanges = true
    package let exchangesAtomically = true
    package var reportsLosses: Bool { true }

    package init() {}

    package func inventory(on host: StoreHost, settings: BackupSettings) async -> StoreInventory? {
        guard let listing = try? await Shell.run(BackupCommands.databases) else { return nil }
        guard listing.succeeded else {
            return listing.status == BackupCommands.Status.behind ? StoreInventory(items: []) : nil
        }
        let start = try? await Shell.run(BackupCommands.changes).lines.first
        let seconds = start.flatMap { text in Double(text.drop { $0 == " " }) }
        let swaps: [Replacement]? = try? await StepwiseSwap.allUnfinished { statements in
            try await Shell.check(DatabaseCommands.run(Secret(statements))).lines
        }
        return StoreInventory(
            items: [BackupItem(.users)] + listing.lines.map { BackupItem(kind, $0) },
            changesSince: seconds.map(Date.init(timeIntervalSince1970:)),
            unsaved: (swaps ?? []).map {
                "\($0.name) is not backed up until `trivet db replace \($0.name) \($0.other)` has finished".visible
            }
        )
    }

    package func isValid(_ item: BackupItem) -> Bool {
        Paths.staysInside(item.name) && item.name.unicodeScalars.count <= Self.longestName
    }

    package func removalCommand(for name: String) -> String? { "trivet db drop \(name)" }

    package func save(_ item: BackupItem, in context: JobContext) async throws {
        let command = BackupCommands.saveDatabase(item.name, estate: context.settings.estate)
        try await SnapshotMaking(context: context).run(command)
    }

    package func test(_ item: BackupItem, rows: Int?, in context: JobContext) async throws {
        try await DatabaseRestoreTest(item: item, context: context).run(rows: rows)
    }

    package func canReachLaterMoments(from backup: Date, on hosts: [HostBackups]) -> Bool {
        hosts.contains { $0.hasChanges(since: backup) }
    }

    package func check(_ restore: BackupRestore) throws {
        guard restore.into.utf8.count > Self.longestName else { return }
        throw Failure(
            .invalid,
            "`\(restore.into)` is too long for a database name",
            next: "choose a shorter name with --as NAME"
        )
    }

    /// Rejects empty names and names with a leading dash, which the MariaDB client would parse as an option.
    package func isValidTarget(of restore: BackupRestore) -> Bool {
        !restore.into.isEmpty && !restore.into.hasBytePrefix("-")
    }

    /// Whether the host can restore a database. It must run a database server, which is recognised by its ability to
    /// back up the database accounts. For a point-in-time restore, it must also have the binary logs since the backup.
    package func canRun(_ restore: BackupRestore, on host: HostBackups, among hosts: [HostBackups]) -> Bool {
        host.offers.contains(BackupItem(.users))
            && (restore.until == nil || host.hasChanges(since: restore.snapshot.time))
    }

    package func restore(_ restore: BackupRestore, in context: JobContext) async throws {
        try await DatabaseRestore(restore: restore, context: context).run()
    }
}

/// Restore points, which let an update be rolled back together with its databases.
extension MariaDBStore {
    package func snapshotItems(on host: StoreHost) -> [BackupItem] { [] }

    package func capture(
        _ stack: StackUpdates,
        services: [Docker.Service],
        in point: inout RestorePoint,
        on host: StoreHost
    ) async throws {
        try await point.addLoggedItems(stack.items.filter { $0.kind == kind })
    }

    package func remainingRollback(_ replacement: Replacement, to point: RestorePoint, via access: StoreAccess)
        async throws -> ItemRollback?
    {
        let isDone =
            try await access.lines(of: DatabaseReplacement(replacement).look, on: server(via: access)).last == "1"
        return isDone ? nil : ItemRollback(replacement: replacement, source: .backup)
    }

    package func writes(to name: String, since time: Date, in point: RestorePoint, via access: StoreAccess) async throws
        -> String
    {
        let tables = try await access.lines(of: point.changedTables(of: name), on: server(via: access))
        return tables.isEmpty ? "MariaDB reports no table written since then" : "written since: \(tables.abridged)"
    }
}
