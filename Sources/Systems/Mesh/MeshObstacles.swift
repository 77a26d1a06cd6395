import Estate
package import Planning

/// Finds changes to the mesh that would cut a running cluster apart, or the operator off.
package struct MeshObstacles {
    private let design: Design

    package init(_ design: Design) { self.design = design }

    package var all: [Failure] {
        design.estate.hosts.compactMap { host in
            guard let facts = design.facts[host.name] else { return nil }
            return (changedNetwork(facts) ?? changedAddress(of: host, facts) ?? collision(facts))?.on(host.name)
        }
    }

    private var network: Network { design.estate.network }

    /// Ceph's monitors and the Swarm's managers know each other by their addresses.
    private func changedNetwork(_ facts: Facts) -> Failure? {
        let hadMesh = facts.manifest.contains { $0.resource.name == MeshSystem.unit }
        guard facts.identity?.peers.isEmpty == false, hadMesh != network.isMesh else { return nil }
        return Failure(
            .refused,
            "a running cluster cannot move \(hadMesh ? "from" : "to") WireGuard, because Ceph and the Swarm cannot change their addresses",
            next:
                "restore `network.private`. To change the network, recover the estate from a backup onto fresh servers"
        )
    }

    private func changedAddress(of host: Host, _ facts: Facts) -> Failure? {
        guard network.isMesh, facts.identity?.peers.isEmpty == false || !facts.cephMonitors.isEmpty,
            let present = facts.interfaces.first(where: { $0.name == Mesh.device })?.addresses.first,
            present != host.address
        else { return nil }
        return Failure(
            .invalid,
            "the host's address in the mesh would change from \(present) to \(host.address)",
            next: "add `address: \(present)` to the host in the estate file, and keep the mesh's range"
        )
    }

    /// The mesh's route would take over the packets for another network, or those for the operator.
    private func collision(_ facts: Facts) -> Failure? {
        guard network.isMesh, let range = network.privateRange else { return nil }
        let interface = facts.interfaces.first {
            $0.name != Mesh.device && $0.addresses.contains(where: range.contains)
        }
        let client = facts.client.flatMap { client in
            range.contains(client) && !design.estate.hosts.contains { $0.address == client } ? client : nil
        }
        let user = interface.map { "the interface \($0.name)" } ?? client.map { "your own address \($0)" }
        return user.map {
            Failure(
                .invalid,
                "\($0) is inside the mesh's range \(range)",
                next: "choose another range under `network:`, such as `private: { wireguard: 10.79.0.0/16 }`"
            )
        }
    }
}
