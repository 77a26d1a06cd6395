extension EstateValidator {
    /// Checks that at least three hosts have disks when Ceph is used, one for each replica.
    func storage() {
        guard estate.storage.engine == .ceph, let written = root["storage"] else { return }
        let equipped = (root["hosts"]?.entries ?? []).filter { $0.value.mappingValue("disks")?.items.isEmpty == false }
        guard equipped.count < StorageEngine.minimumHosts else { return }
        let names = equipped.map(\.key).joined(separator: " and ")
        let found =
            switch equipped.count {
            case 0: "no host has any"
            case 1: "only \(names) has any"
            default: "only \(names) have any"
            }
        (written.mappingValue("engine") ?? written).fault(
            "Ceph needs disks on three hosts for its three replicas, but \(found)",
            "set `disks: [/dev/disk/by-id/…]` or `disks: [{ file: 100G }]` for three hosts, or `engine: directory`"
        )
    }
}
