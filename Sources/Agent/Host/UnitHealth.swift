import EngineTypes
import Hosts
import Planning
import Systems

/// Checks that the systemd units and firewall tables that Trivet set up on this host are active.
struct UnitHealth: Sendable {
    var manifest: @Sendable () -> [Facts.Record] = { HostManifest.records() }
    var states: @Sendable ([String]) async -> [String: SystemBus.Values]? = {
        await SystemBus.read([.active], of: $0, within: .seconds(1))
    }
    var isGone: @Sendable (_ table: String) -> Bool = { Netfilter.lacks($0) }

    /// The units to skip, because other health checks report them with more specific messages.
    private static let known: Set<String> = ["docker.service", "caddy.service", DatabaseNames.unit, FsyncGuard.unit]

    /// Returns one clause per problem, such as `docker-registry.service is failed`. Units are omitted if systemd does
    /// not respond.
    func problems() async -> [String] {
        let records = manifest().map(\.resource)
        let units = records.filter { $0.kind == Unit.kind && !Self.known.contains($0.name) }.map(\.name)
        let stopped = (await states(units) ?? [:]).compactMapValues { $0[.active].map(UnitState.init(name:)) }
            .filter { ![.active, .activating, .reloading].contains($0.value) }
        let tables = records.filter { $0.kind == Firewall.kind }.map(\.name).filter(isGone)
        return stopped.map { "\($0) is \($1)" }.sorted() + tables.map { "the firewall table \($0) is missing" }
    }
}
