import DataStores
import Estate
import Hosts
import Planning
import Systems

extension VolumeFiles {
    /// Returns the sorted snapshot names of each volume.
    func snapshots(within seconds: Double) async throws -> [String: [String]] {
        guard try config().engine == .ceph else { return [:] }
        return try await read(within: seconds) { root in
            try Self.volumes(root).reduce(into: [String: [String]]()) { all, name in
                // Skip names with a leading `_`, which CephFS uses for the snapshots of parent directories.
                let own = try FileSystem.names(in: "\(root)/volumes/\(name)/.snap").filter { !$0.hasPrefix("_") }
                if !own.isEmpty { all[name] = own }
            }
        }
    }

    /// Returns the snapshots whose names tell their time, and what all snapshots hold.
    func past(within seconds: Double) async throws -> VolumePast {
        guard try config().engine == .ceph else { return VolumePast() }
        let own: [VolumePast.Snapshot] = try await snapshots(within: seconds).flatMap { volume, names in
            names.compactMap { VolumePast.Snapshot(own: $0, of: volume) }
        }
        return try await read(within: seconds) { root in
            let automatic = try FileSystem.names(in: "\(root)/volumes/.snap").compactMap { name in
                // The rotation may remove a snapshot meanwhile.
                let volumes = try? FileSystem.names(in: "\(root)/volumes/.snap/\(name)", directoriesOnly: true)
                return VolumePast.Snapshot(automatic: name, of: (volumes ?? []).filter(VolumeName.isValid))
            }
            let facts = try FileSystem.facts(root)
            let current: Int? = FileSystem.number("ceph.dir.rbytes", of: root)
            return VolumePast(
                snapshots: (automatic + own).sorted { ($0.time, $0.name) < ($1.time, $1.name) },
                heldBytes: current.map { max(0, facts.size - facts.available - $0) }
            )
        }
    }

    func makeSnapshot(_ snapshot: String, of name: String) async throws {
        try requireSnapshotSupport()
        try await succeed("creating the snapshot \(snapshot) of \(name)") {
            $0.keeping("make_snapshot", [name, snapshot], within: 60)
        }
    }

    /// Makes snapshots of several volumes at one moment, for their next backups. Plain directories have no snapshots.
    func freezeForBackup(_ names: [String]) async throws {
        guard try config().engine == .ceph else { return }
        try await succeed("creating snapshots of \(names.joined(separator: ", "))") {
            $0.keeping("freeze", names, within: 60)
        }
    }

    func removeSnapshot(_ snapshot: String, of name: String) async throws {
        try requireSnapshotSupport()
        try await succeed("removing the snapshot \(snapshot) of \(name)") {
            $0.keeping("remove_snapshot", [name, snapshot], within: 60)
        }
    }

    func requireSnapshotSupport() throws {
        guard try config().engine == .directory else { return }
        throw Planning.Failure(
            .invalid,
            "snapshots require CephFS, but this estate stores its volumes in a plain directory",
            next: "set `storage: { engine: ceph }`, which needs three hosts with disks"
        )
    }
}
