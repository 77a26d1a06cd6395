import DataStores
import Estate
import Hosts
import Planning
import Systems

extension VolumeFiles {
    /// Volume → its snapshots in the order of their names.
    func snapshots(within seconds: Double) async throws -> [String: [String]] {
        guard try config().engine == .ceph else { return [:] }
        return try await read(within: seconds) { root in
            try Self.volumes(root).reduce(into: [String: [String]]()) { all, name in
                // Those that CephFS shows of a directory above begin with `_`.
                let own = try FileSystem.names(in: "\(root)/volumes/\(name)/.snap").filter { !$0.hasPrefix("_") }
                if !own.isEmpty { all[name] = own }
            }
        }
    }

    func makeSnapshot(_ snapshot: String, of name: String) async throws {
        try refuseOnDirectory()
        try await succeed("the snapshot \(snapshot) of \(name)") {
            $0.keeping("make_snapshot", [name, snapshot], within: 60)
        }
    }

    func removeSnapshot(_ snapshot: String, of name: String) async throws {
        try refuseOnDirectory()
        try await succeed("taking away the snapshot \(snapshot) of \(name)") {
            $0.keeping("remove_snapshot", [name, snapshot], within: 60)
        }
    }

    func refuseOnDirectory() throws {
        guard try config().engine == .directory else { return }
        throw Planning.Failure(
            .invalid,
            "there are no snapshots here: the volumes lie in a plain directory, and only CephFS can make them",
            next: "`storage: { engine: ceph }` needs three hosts with disks"
        )
    }
}
