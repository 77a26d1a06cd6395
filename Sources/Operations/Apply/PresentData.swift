import AgentAPI
import Estate
import Planning
import Systems

/// Finds out which volumes exist, and which databases and registries are not empty.
enum PresentData {
    private static let registryTest = Command(
        "sh",
        ["-c", "test -e \(VolumeConfig.root)/registry/docker || test -e /var/lib/docker-registry/docker"],
        timeout: 20
    )

    /// Returns the items that no host can show to have data.
    static func missing(among items: [BackupItem], in estate: Estate, _ hosts: any HostAccess) async -> [BackupItem] {
        var present: [BackupItem] = []
        for kind in Set(items.map(\.kind)) {
            present += await names(of: kind, in: estate, hosts).map { BackupItem(kind, $0) }
        }
        return items.filter { !present.contains($0) }
    }

    private static func names(of kind: BackupItem.Kind, in estate: Estate, _ hosts: any HostAccess) async -> [String] {
        switch kind {
        case .volume:
            let listing: EstateVolumes? = try? await hosts.ask(VolumesAPI.estate)
            return listing?.volumes.map(\.name) ?? []
        case .path, .localVolume:
            let follower = BackupFollower(hosts, stopping: { false }, progress: { _ in })
            let refresh = BackupRefresh([kind])
            _ = try? await follower.request([], refreshing: refresh)
            let report: EstateBackups? = try? await follower.awaitLists { _ in refresh }
            return report?.items.filter { $0.kind == kind }.map(\.volume) ?? []
        case .database: return await successes(of: BackupCommands.databases, hosts).flatMap(\.lines)
        case .registry: return await successes(of: registryTest, hosts).isEmpty ? [] : [""]
        case .postgres:
            for member in estate.postgresMembers.map(\.name) where hosts.reachable.contains(member) {
                let client = PostgresClient(PostgresLogin()) { try await hosts.run($0, on: member) }
                if let filled = try? await client.filledDatabases() { return filled }
            }
            return []
        case .estate, .users, .certificates, .dump, .postgresBase: return []
        }
    }

    private static func successes(of command: Command, _ hosts: any HostAccess) async -> [CommandResult] {
        let results = await hosts.each { try await hosts.run(command, on: $0) }.byHost
        return results.values.filter(\.succeeded)
    }
}
