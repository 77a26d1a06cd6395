import Estate
import Planning

/// Gives all hosts one time zone. A schedule would otherwise shift with the Swarm's leader, and the database's `NOW()`
/// with the member that is asked.
package struct SharedTimeZone {
    private let design: Design
    /// The estate's `timezone` if a host has it, or else the zone of most hosts, or of the first if there is a tie. New
    /// hosts count only in a new estate.
    private let zone: String?

    package init(_ design: Design) {
        self.design = design
        let all = design.estate.hosts.compactMap { design.facts[$0.name] }
        let members = all.filter { $0.identity != nil }
        let zones = (members.isEmpty ? all : members).compactMap(\.timeZone)
        let most = zones.map { zone in zones.count { $0 == zone } }.max()
        zone =
            zones.first { $0 == design.estate.timezone } ?? zones.first { zone in zones.count { $0 == zone } == most }
    }

    func resources(for host: Host) -> [Resource] {
        guard let zone, let facts = design.facts[host.name], facts.timeZone != zone else { return [] }
        // An unreachable host could change the majority.
        let isDecided = design.estate.hosts.allSatisfy { design.facts[$0.name] != nil }
        return isDecided || facts.identity == nil ? [.timeZone(HostTimeZone(zone))] : []
    }

    /// Names the running hosts whose zone changes. Programs read it only when they start.
    package var warnings: [String] {
        design.estate.hosts.filter { design.facts[$0.name]?.identity != nil && !resources(for: $0).isEmpty }.map {
            "The programs on \($0.name) keep its old time zone until they restart. Run `trivet host reboot \($0.name)` afterwards."
        }
    }
}
