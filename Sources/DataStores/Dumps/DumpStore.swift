import Escaping
import Estate
package import FoundationEssentials
import Hosts
package import Planning
package import Systems

/// Backs up the database servers that run in stacks, as one SQL dump for each service. A dump is restored into its
/// running server, in place of the current data.
package struct DumpStore: DataStore {
    package let kind = BackupItem.Kind.dump
    package let replaysChanges = false

    package init() {}

    package func inventory(on host: StoreHost, settings: BackupSettings) async -> StoreInventory? {
        guard let listing = try? await Shell.check(DumpInventory.command) else { return nil }
        let servers = DumpInventory(listing.lines, settings: settings)
        return StoreInventory(items: servers.items, undumped: servers.undumped, listsOnlyRunning: true)
    }

    package func isValid(_ item: BackupItem) -> Bool { VolumeName.isValid(item.name.replacingBytes("@", with: "_")) }

    package func save(_ item: BackupItem, in context: JobContext) async throws {
        try await DumpBackup(item: item, context: context).run()
    }

    package func test(_ item: BackupItem, rows: Int?, in context: JobContext) async throws {
        try await DumpRestoreTest(item: item, context: context).run(rows: rows)
    }

    package func canReachLaterMoments(from backup: Date, on hosts: [HostBackups]) -> Bool { true }

    package func check(_ restore: BackupRestore) throws {
        guard restore.table != nil else { return }
        throw Failure(.invalid, "\(restore.item) can only be restored as a whole", next: "leave --table out")
    }

    package func isValidTarget(of restore: BackupRestore) -> Bool { VolumeName.isValid(restore.into) }

    package func canRun(_ restore: BackupRestore, on host: HostBackups, among hosts: [HostBackups]) -> Bool {
        host.offers.contains(BackupItem(kind, restore.item.service))
    }

    package func restore(_ restore: BackupRestore, in context: JobContext) async throws {
        try await DumpRestore(restore: restore, context: context).run()
    }
}
