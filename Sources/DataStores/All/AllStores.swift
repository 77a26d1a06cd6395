import Systems

package enum AllStores {
    /// All data stores, in the order in which they are rolled back. Databases come first, so that the volumes are still
    /// untouched if the database rollback is refused.
    package static let all: [any DataStore] = [MariaDBStore(), VolumeStore()]
}

extension BackupItem {
    /// The data store (volumes or MariaDB) that this backup item belongs to, or nil for Trivet's own data, such as the
    /// registry.
    package var store: (any DataStore)? { AllStores.all.first { $0.kind == kind } }
}
