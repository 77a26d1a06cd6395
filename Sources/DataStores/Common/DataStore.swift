package import FoundationEssentials
package import Planning
package import Systems

/// A place where applications keep data: volumes, the databases of one engine, or the database servers in stacks.
///
/// Backups, restore tests and restores access data only through this protocol. Methods that take a
/// ``StoreHost`` run in that host's agent, and those that take a ``JobContext`` in one of its backup jobs. Methods that
/// take a ``StoreAccess`` run on the operator's machine.
package protocol DataStore: Sendable {
    var kind: BackupItem.Kind { get }

    // MARK: Backups

    /// Returns the items that this host can back up, or nil if they cannot be listed right now.
    func inventory(on host: StoreHost, settings: BackupSettings) async -> StoreInventory?
    /// Whether a name from an untrusted source is safe as an argument of the store's programs.
    func isValid(_ item: BackupItem) -> Bool
    func save(_ item: BackupItem, in context: JobContext) async throws
    /// Restores the latest backup as a test, and throws if it is faulty. `rows` is the row count of the previous test.
    func test(_ item: BackupItem, rows: Int?, in context: JobContext) async throws

    // MARK: Restores

    /// Whether the store supports point-in-time restores, by replaying a log of changes on top of a backup.
    var replaysChanges: Bool { get }
    /// Whether any host has the change log (such as MariaDB's binary log) needed to restore to a time after the given
    /// backup. It is always true for a store that uses no such log.
    func canReachLaterMoments(from backup: Date, on hosts: [HostBackups]) -> Bool
    /// Throws if the operator's restore request is not valid for this store.
    func check(_ restore: BackupRestore) throws
    /// Whether the restore's target name, which may come from an untrusted source, is safe to use.
    func isValidTarget(of restore: BackupRestore) -> Bool
    /// Whether `host` can perform the restore. `hosts` holds the names of all hosts that take part.
    func canRun(_ restore: BackupRestore, on host: HostBackups, among hosts: [HostBackups]) -> Bool
    /// Restores a backup. A ``ReplaceableStore`` does so under a name that is not in use.
    func restore(_ restore: BackupRestore, in context: JobContext) async throws
}
