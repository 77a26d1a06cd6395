package import EngineTypes
package import Estate
package import FoundationEssentials
package import Planning
package import Systems

/// A place where applications keep data: volumes, or the databases of one engine.
///
/// Backups, restores, replacements and the rollback of an update reach data only through this protocol. Methods that take a ``StoreHost`` run in
/// that host's agent. Methods that take a ``StoreAccess`` run on the operator's machine.
package protocol DataStore: Sendable {
    var kind: BackupItem.Kind { get }
    /// The name of one item in messages, such as `database`.
    var noun: String { get }
    /// The subcommand of `trivet` that manages it, such as `db`.
    var command: String { get }

    // MARK: Backups

    /// What this host can save. Nil means that the host cannot tell right now.
    func inventory(on host: StoreHost, settings: BackupSettings) async -> StoreInventory?
    /// Whether a name from an untrusted source is safe as an argument of the store's programs.
    func isValid(_ item: BackupItem) -> Bool
    func saveCommand(for item: BackupItem, estate: String, on host: StoreHost) throws -> Command
    /// Restores the newest backup aside and compares it. `rows` is the result of the previous test.
    func testCommand(for item: BackupItem, rows: Int?, on host: StoreHost) throws -> Command

    // MARK: Restores

    /// Whether a restore can go on from a backup to any later second, with a log of changes.
    var replaysChanges: Bool { get }
    /// Whether a host has the log of changes since a backup. It is always true for a store that needs no log.
    func canReachLaterMoments(from backup: Date, on hosts: [HostBackups]) -> Bool
    /// Refuses a restore that the operator has asked for wrongly.
    func check(_ restore: BackupRestore) throws
    /// Whether the new name of a restore from an untrusted source is safe.
    func isValidTarget(of restore: BackupRestore) -> Bool
    /// - Parameter hosts: the names of all hosts that take part.
    func canRun(_ restore: BackupRestore, on host: HostBackups, among hosts: Set<String>) -> Bool
    func restoreCommand(for restore: BackupRestore, on host: StoreHost) throws -> Command

    // MARK: Replacements

    /// Whether an exchange is one step for the store's clients. Then they keep running, and a refusal leaves everything as it was.
    var exchangesAtomically: Bool { get }
    /// Refuses a replacement that the operator has asked for wrongly.
    func check(_ replacement: Replacement, in estate: Estate) throws
    func plan(of replacement: Replacement) -> String
    /// Whether ``losses(of:via:)`` can find any, so that it is worth connecting to the hosts before the question.
    var reportsLosses: Bool { get }
    /// Describes what the present data has and its replacement lacks.
    func losses(of replacement: Replacement, via access: StoreAccess) async throws -> String?
    /// Checks everything that can be checked while the services still run.
    func prepare(_ replacement: Replacement, via access: StoreAccess) async throws -> any DataExchange

    // MARK: Restore points

    /// The items that a restore point can hold without a backup.
    func snapshotItems(on host: StoreHost) throws -> [BackupItem]
    /// Adds the data that a stack writes. When it returns, later writes are no longer part of the restore point.
    func capture(_ stack: StackUpdates, services: [Docker.Service], in point: inout RestorePoint, on host: StoreHost)
        async throws
    func names(in point: RestorePoint) -> [String]
    /// Whether a service can write to the restore point's data in this store.
    func isUsed(by service: Docker.Service, in point: RestorePoint, design: Design) -> Bool
    /// The work that is left to roll one item back. It is nil when an earlier run has finished it.
    func remainingRollback(_ replacement: Replacement, to point: RestorePoint, via access: StoreAccess) async throws
        -> ItemRollback?
    /// Describes what was written since a time, and would be set aside.
    func writes(to name: String, since time: Date, in point: RestorePoint, via access: StoreAccess) async throws
        -> String
}

/// A replacement that has been checked, and that can run once its users have stopped.
package protocol DataExchange: Sendable {
    /// The services that must not run during the exchange.
    var users: [String] { get }
    /// The record that keeps the users stopped after an interruption. It is nil for an atomic exchange.
    var pending: PendingSwap? { get }
    /// - Returns: what is true afterwards.
    func run() async throws -> String
    /// After a failure, returns the reason why the users must stay stopped, if there is one.
    func obstacleToRestart(after failure: Failure) async -> Failure?
}
