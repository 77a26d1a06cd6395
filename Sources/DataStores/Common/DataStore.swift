package import EngineTypes
package import Estate
package import FoundationEssentials
package import Planning
package import Systems

/// A place where applications keep data: volumes, or the databases of one engine.
///
/// Backups, restores, replacements and update rollbacks access data only through this protocol. Methods that take a
/// ``StoreHost`` run in that host's agent. Methods that take a ``StoreAccess`` run on the operator's machine.
package protocol DataStore: Sendable {
    var kind: BackupItem.Kind { get }
    /// The name of one item in messages, such as `database`.
    var noun: String { get }
    /// The subcommand of `trivet` that manages the store, such as `db`.
    var command: String { get }

    // MARK: Backups

    /// Returns the items that this host can back up, or nil if they cannot be listed right now.
    func inventory(on host: StoreHost, settings: BackupSettings) async -> StoreInventory?
    /// Whether a name from an untrusted source is safe as an argument of the store's programs.
    func isValid(_ item: BackupItem) -> Bool
    func saveCommand(for item: BackupItem, estate: String, on host: StoreHost) throws -> Command
    /// Returns the command that test-restores the latest backup. `rows` is the row count of the previous test.
    func testCommand(for item: BackupItem, rows: Int?, on host: StoreHost) throws -> Command

    // MARK: Restores

    /// Whether the store supports point-in-time restores, by replaying a log of changes on top of a backup.
    var replaysChanges: Bool { get }
    /// Whether a host has the log of changes since a backup. It is always true for a store that needs no log.
    func canReachLaterMoments(from backup: Date, on hosts: [HostBackups]) -> Bool
    /// Throws if the operator's restore request is not valid for this store.
    func check(_ restore: BackupRestore) throws
    /// Whether the restore's target name, which may come from an untrusted source, is safe to use.
    func isValidTarget(of restore: BackupRestore) -> Bool
    /// - Parameter hosts: the names of all hosts that take part.
    func canRun(_ restore: BackupRestore, on host: HostBackups, among hosts: Set<String>) -> Bool
    func restoreCommand(for restore: BackupRestore, on host: StoreHost) throws -> Command

    // MARK: Replacements

    /// Whether a replacement is atomic for the store's clients. If so, they keep running, and a refusal changes
    /// nothing.
    var exchangesAtomically: Bool { get }
    /// Throws if the operator's replacement request is not valid for this store.
    func check(_ replacement: Replacement, in estate: Estate) throws
    func plan(of replacement: Replacement) -> String
    /// Whether ``losses(of:via:)`` can report anything. If not, the confirmation prompt needs no connection to the
    /// hosts.
    var reportsLosses: Bool { get }
    /// Describes what the current data has and its replacement lacks, such as tables.
    func losses(of replacement: Replacement, via access: StoreAccess) async throws -> String?
    /// Checks everything that can be checked while the services still run.
    func prepare(_ replacement: Replacement, via access: StoreAccess) async throws -> any DataExchange

    // MARK: Restore points

    /// Returns the items that can be rolled back from a snapshot, and so need no backup for a restore point.
    func snapshotItems(on host: StoreHost) throws -> [BackupItem]
    /// Adds the data that a stack writes to the restore point. Writes after this call are not part of the restore
    /// point.
    func capture(_ stack: StackUpdates, services: [Docker.Service], in point: inout RestorePoint, on host: StoreHost)
        async throws
    func names(in point: RestorePoint) -> [String]
    /// Whether a service can write to the restore point's data in this store.
    func isUsed(by service: Docker.Service, in point: RestorePoint, design: Design) -> Bool
    /// The work that is left to roll one item back. It is nil when an earlier run has finished it.
    func remainingRollback(_ replacement: Replacement, to point: RestorePoint, via access: StoreAccess) async throws
        -> ItemRollback?
    /// Describes the data that was written since `time`, which a rollback would set aside.
    func writes(to name: String, since time: Date, in point: RestorePoint, via access: StoreAccess) async throws
        -> String
}

/// A validated replacement, which can run once the services that use the data have stopped.
package protocol DataExchange: Sendable {
    /// The services that must not run during the exchange.
    var users: [String] { get }
    /// The record that keeps the services stopped after an interruption. It is nil for an atomic exchange.
    var pending: PendingSwap? { get }
    /// - Returns: a message for the operator that describes the result.
    func run() async throws -> String
    /// After a failure, returns the reason why the services must stay stopped, if there is one.
    func obstacleToRestart(after failure: Failure) async -> Failure?
}
