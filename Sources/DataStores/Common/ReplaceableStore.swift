package import EngineTypes
package import Estate
package import FoundationEssentials
package import Planning
package import Systems

/// A store in which a copy of an item can exist under another name, and then take the item's place. Replacements and
/// update rollbacks access data only through this protocol.
package protocol ReplaceableStore: DataStore {
    /// The subcommand of `trivet` that manages the store, such as `db`.
    var command: String { get }
    /// Returns the `trivet` command that deletes an item, if there is one.
    func removalCommand(for name: String) -> String?

    // MARK: Replacements

    /// Lists the items that hold data now, sorted by name.
    func existingItems(via access: StoreAccess) async throws -> [BackupItem]
    /// Whether this store swaps in replacement data in one atomic step. If so, services keep running during the swap,
    /// and a refused swap changes nothing.
    var exchangesAtomically: Bool { get }
    /// Throws if the operator's replacement request is not valid for this store.
    func check(_ replacement: Replacement, in estate: Estate) throws
    func plan(of replacement: Replacement) -> String
    /// Whether this store can list the data that a replacement would lose (see ``losses(of:via:)``). If false, Trivet
    /// asks for confirmation without first connecting to the hosts.
    var reportsLosses: Bool { get }
    /// Describes what the current data has and its replacement lacks, such as tables.
    func losses(of replacement: Replacement, via access: StoreAccess) async throws -> String?
    /// Tells the operator if the swap may stop services, although ``exchangesAtomically`` is true.
    func outage(of replacement: Replacement, via access: StoreAccess) async -> String?
    /// Lists the replacements that have moved only a part of an item, which then exists under several names.
    func unfinishedReplacements(via access: StoreAccess) async throws -> [Replacement]
    /// Returns the reason why the swap would be refused, or nil if none is known. It changes nothing.
    func obstacle(to replacement: Replacement, via access: StoreAccess) async throws -> String?
    /// Validates the replacement of a volume or database before any service is stopped, and returns the swap that is
    /// ready to run.
    func prepare(_ replacement: Replacement, via access: StoreAccess) async throws -> any DataExchange

    // MARK: Restore points

    /// Returns the items that support snapshots. They need no backup before an update, because a rollback can use a
    /// snapshot.
    func snapshotItems(on host: StoreHost) throws -> [BackupItem]
    /// Records the current state of a stack's data in `point`, so that an update can be rolled back to it. Later writes
    /// are not included.
    func capture(_ stack: StackUpdates, services: [Docker.Service], in point: inout RestorePoint, on host: StoreHost)
        async throws
    /// Returns the remaining work to roll one volume or database back to the restore point, or nil if an earlier run
    /// has finished it.
    func remainingRollback(_ replacement: Replacement, to point: RestorePoint, via access: StoreAccess) async throws
        -> ItemRollback?
    /// Describes the files or tables written since `time`, to show the operator which changes a rollback would undo.
    func writes(to name: String, since time: Date, in point: RestorePoint, via access: StoreAccess) async throws
        -> String
}

extension ReplaceableStore {
    package func outage(of replacement: Replacement, via access: StoreAccess) async -> String? { nil }

    package func unfinishedReplacements(via access: StoreAccess) async throws -> [Replacement] { [] }
}

/// A validated swap of a volume or database for its replacement. It can run once the services that use the data have
/// stopped.
package protocol DataExchange: Sendable {
    /// The names of the services that must be stopped while the data is swapped.
    var users: [String] { get }
    /// A description of this swap that is stored in a label on the stopped services, so that they stay stopped if it is
    /// interrupted. It is nil for an atomic swap.
    var pending: PendingSwap? { get }
    /// Swaps the data, and returns a message for the operator that describes the result.
    func run() async throws -> String
}
