enum StorageReader {
    /// Parses `storage:`. The default engine depends on how many hosts have disks.
    static func read(_ cursor: Cursor?, hosts: [Host]) -> StorageSpec {
        var storage = StorageSpec(engine: .usual(for: hosts))
        guard let cursor else { return storage }
        if case .scalar = cursor.node.content {
            storage.engine = cursor.oneOf(StorageEngine.self) ?? storage.engine
            return storage
        }
        let mapping = cursor.mapping(
            "`storage: { engine: ceph }`",
            known: ["engine", "keep_removed", "client", "fsync_guard"]
        )
        storage.engine = mapping?["engine"]?.oneOf(StorageEngine.self) ?? storage.engine
        storage.keepRemovedDays = mapping?["keep_removed"].flatMap(days) ?? storage.keepRemovedDays
        storage.client = mapping?["client"]?.oneOf(CephFSClient.self) ?? storage.client
        storage.hasFsyncGuard = mapping?["fsync_guard"]?.flag() ?? storage.hasFsyncGuard
        if storage.engine == .ceph, storage.client != .fuse, !storage.hasFsyncGuard {
            mapping?["fsync_guard"]?.warn(
                "without the fsync guard, the kernel's CephFS client can acknowledge writes that are lost, unless the kernel is fixed. `client: fuse` is safe without it"
            )
        }
        return storage
    }

    private static func days(_ cursor: Cursor) -> Int? {
        let seconds = cursor.text(
            "one or more whole days, such as `keep_removed: 7d`",
            as: "a valid number of days",
            where: { Periods.seconds($0).map { $0 >= Periods.day && $0 % Periods.day == 0 } == true }
        )
        return seconds.flatMap(Periods.seconds).map { $0 / Periods.day }
    }
}
