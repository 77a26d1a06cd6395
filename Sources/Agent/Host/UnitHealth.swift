import EngineTypes
import Hosts
import Planning
import Systems

/// Whether what Trivet set up on this host runs: the units of its manifest, and the firewall's rules.
struct UnitHealth: Sendable {
    var manifest: @Sendable () -> [Facts.Record] = { HostManifest.records() }
    var states: @Sendable ([String]) async -> [String: SystemBus.Values]? = {
        await SystemBus.read([.active], of: $0, within: .seconds(1))
    }
    var isGone: @Sendable (_ table: String) -> Bool = { Netfilter.lacks($0) }

    /// Those that are told of elsewhere, in words of their own.
    private static let known: Set<String> = ["docker.service", "caddy.service", DatabaseNames.unit, FsyncGuard.unit]

    /// One clause each, such as `docker-registry.service is failed`; empty when nothing can be asked.
    func problems() async -> [String] {
        let records = manifest().map(\.resource)
        let units = records.filter { $0.kind == Unit.kind && !Self.known.contains($0.name) }.map(\.name)
        let stopped = (await states(units) ?? [:]).compactMapValues { $0[.active].map(UnitState.init(name:)) }
            .filter { ![.active, .activating, .reloading].contains($0.value) }
        let tables = records.filter { $0.kind == Firewall.kind }.map(\.name).filter(isGone)
        return stopped.map { "\($0) is \($1)" }.sorted() + tables.map { "the firewall's table \($0) is gone" }
    }
}
