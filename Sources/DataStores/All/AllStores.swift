import Systems

package enum AllStores {
    /// All data stores, in the order of a rollback. Databases come first, so that nothing has changed yet if they
    /// refuse.
    package static let all: [any DataStore] = [MariaDBStore(), VolumeStore()]
}

extension BackupItem {
    /// The item's data store, or nil for Trivet's own items, such as the registry.
    package var store: (any DataStore)? { AllStores.all.first { $0.kind == kind } }
}
