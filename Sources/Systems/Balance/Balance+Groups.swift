import EngineTypes

extension [Balance.Service] {
    /// Merges the services of each volume group into a single entry, because they can only move together.
    package func merging(_ groups: [VolumeGroup]) -> [Balance.Service] {
        groups.reduce(self) { services, group in
            let names = Set(group.members.map(\.spec.name))
            let members = services.filter { names.contains($0.name) }.sorted { $0.name < $1.name }
            guard var merged = members.first else { return services }
            let hosts = members.flatMap(\.hosts)
            merged.companions = members.dropFirst().map(\.name)
            merged.hosts = [String](hosts.prefix(1))
            merged.weight = hosts.count
            merged.sites = members.reduce(0) { $0 + $1.sites * $1.hosts.count }
            merged.memory = members.reduce(0) { $0 + $1.memory * $1.hosts.count }
            merged.allowed = members.reduce(merged.allowed) { $0.intersection($1.allowed) }
            merged.ports = Set(members.flatMap(\.ports))
            merged.startsFirst = false
            merged.hindrance =
                group.obstacleToMoving
                ?? members.compactMap { member in
                    member.hindrance.map { "\(member.name) shares a volume with it and cannot move: \($0)" }
                }.first
            return services.filter { !names.contains($0.name) } + [merged]
        }
    }
}
