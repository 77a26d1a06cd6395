import Systems

package enum AllStores {
    /// A rollback exchanges data in this order. Databases come first, because they may refuse, and then nothing has changed yet.
    package static let all: [any DataStore] = [MariaDBStore(), VolumeStore()]
}

extension BackupItem {
    /// Nil for the items that belong to Trivet itself, such as the registry.
    package var store: (any DataStore)? { AllStores.all.first { $0.kind == kind } }
}
