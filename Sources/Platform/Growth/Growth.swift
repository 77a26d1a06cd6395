package import Estate
package import Planning
package import Systems

/// An apply that a serving estate cannot take in one go, because its only host needs another address or its volumes move
/// to Ceph. It is split into designs that are each a working estate. See docs/internals/growth.md.
package struct Growth: Sendable {
    private static let loopback = "127.0.0.1"

    /// The estate as its file describes it.
    package let goal: Design
    package let record: GrowthRecord

    /// Returns nil if an ordinary apply will do, or if only a part of the estate is selected.
    package init?(_ design: Design, on hosts: any HostAccess) {
        var design = design
        for host in hosts.reachable { design.facts[host] = hosts.facts(of: host) }
        guard Self.isWhole(design.selection) else { return nil }
        self.init(design)
    }

    package init?(_ design: Design) {
        guard let record = GrowthRecord.newest(in: design.facts.values) ?? Self.beginning(of: design) else {
            return nil
        }
        goal = design
        self.record = record
    }

    private static func isWhole(_ selection: Selection) -> Bool {
        selection.only.isEmpty && selection.skip.isEmpty && selection.hasEstate && selection.stack == nil
    }

    private static func beginning(of design: Design) -> GrowthRecord? {
        let estate = design.estate
        let former: [Host] = estate.hosts.filter { host in
            design.facts[host.name].map { $0.identity?.estate == estate.name && $0.swarmAddress != nil } ?? false
        }
        guard let first = former.first, let facts = design.facts[first.name] else { return nil }
        if former.count == 1, facts.identity?.peers.isEmpty == true, needsAddress(first, facts, in: estate) {
            return GrowthRecord(stage: .address, formerHosts: [first.name])
        }
        let engines: [StorageEngine] = former.compactMap { design.facts[$0.name]?.storageEngine }
        guard estate.storage.engine == .ceph, engines.contains(.directory), !engines.contains(.ceph) else { return nil }
        return GrowthRecord(stage: .preparation, formerHosts: former.map(\.name))
    }

    /// The loopback address suits a single host, whatever its private address is.
    private static func needsAddress(_ host: Host, _ facts: Facts, in estate: Estate) -> Bool {
        guard estate.hosts.count > 1 else { return ![loopback, host.address].contains(facts.swarmAddress) }
        return [facts.swarmAddress, facts.identity?.address].contains { $0 ?? host.address != host.address }
    }

    /// Refuses any other plan while a growth is due, because that plan would expect the volumes in Ceph.
    package static func obstacles(to design: Design) -> [Failure] {
        guard design.growth == nil, let growth = Growth(design), growth.record.stage != .start else { return [] }
        let change: String =
            growth.record.revision > 0
            ? "finish its growth"
            : growth.movesVolumes ? "move its volumes to Ceph" : "change its host's address"
        return [
            Failure(
                .refused,
                "the estate has yet to \(change), which cannot be applied in parts",
                next: "run `trivet apply` for the whole estate first"
            )
        ]
    }

    package var movesVolumes: Bool { goal.estate.storage.engine == .ceph }
    package var formerHosts: [Host] { goal.estate.hosts.filter { record.formerHosts.contains($0.name) } }
    package var newHosts: [String] { goal.estate.hosts.map(\.name).filter { !record.formerHosts.contains($0) } }
}

/// The designs that a growth goes through, in order.
extension Growth {
    /// The systems that would deploy or publish something that the cluster cannot serve yet.
    private static let last: Set<SystemName> = [StacksSystem.name, DNSSystem.name, TunnelSystem.name]

    package var forecast: Design { design(.forecast) }

    /// Moves anonymous volumes into Trivet's, and ties services to their host's files, before any container restarts.
    package var takeovers: Design {
        var design = former
        design.growth?.scope = .takeovers
        design.selection.only = [StacksSystem.name]
        return design
    }

    /// Gives a host that runs on the loopback address its private network, which interrupts nothing.
    package var network: Design? {
        guard goal.facts[record.formerHosts[0]]?.identity?.address == Self.loopback else { return nil }
        var design = former
        design.selection.only = [BaseSystem.name, MeshSystem.name, FirewallSystem.name]
        return design
    }

    /// Restarts the only host's engines on the private address.
    package var address: Design {
        var design = former
        design.selection.skip = Self.last.union([MonitoringSystem.name, BackupsSystem.name, JobsSystem.name])
        return design
    }

    /// Joins the new hosts and forms Ceph, while the volumes stay local.
    ///
    /// - Parameter keepsStandalone: whether MariaDB stays a single server for now.
    package func cluster(keepsStandalone: Bool) -> Design {
        var design = design(.everything)
        design.estate.storage.engine = .directory
        design.growth?.stagesCeph = true
        design.selection.skip = Self.last
        if keepsStandalone { design.estate.database?.engine = .mariadb }
        return design
    }

    /// Installs what the later designs need, so that they are quick.
    package var packages: Design {
        var design = design(.packages)
        design.selection.only = [DatabaseSystem.name, VolumesSystem.name, RegistrySystem.name]
        return design
    }

    /// Mounts Ceph in place of the local volumes.
    package var mounts: Design {
        var design = design(.everything)
        design.selection.only = [VolumesSystem.name]
        return design
    }

    /// Undoes ``mounts``.
    package var localMounts: Design {
        var design = cluster(keepsStandalone: false)
        design.selection = Selection(only: [VolumesSystem.name], hosts: Set(record.formerHosts))
        return design
    }

    package var completion: Design { design(.everything) }

    private func design(_ scope: GrowthTerms.Scope) -> Design {
        var design = goal
        design.growth = GrowthTerms(scope, formerHosts: record.formerHosts)
        return design
    }

    /// The estate without its new hosts.
    private var former: Design {
        var design = design(.everything)
        design.estate.hosts = formerHosts
        design.estate.storage.engine = .directory
        if formerHosts.count < StorageEngine.minimumHosts { design.estate.database?.engine = .mariadb }
        return design
    }
}

extension GrowthRecord {
    static func newest(in facts: some Sequence<Facts>) -> GrowthRecord? {
        facts.compactMap(\.growth).max { $0.revision < $1.revision }
    }

    package static func newest(on hosts: any HostAccess) -> GrowthRecord? {
        newest(in: hosts.reachable.compactMap(hosts.facts))
    }
}
