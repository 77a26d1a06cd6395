import Estate
import Logging
import Planning
import Systems
import Timeouts

/// Warns of database files in volumes that several hosts have mounted. Only the leader's agent searches.
struct DatabaseFileWatch: CancellableService {
    let context: AgentContext
    let files: VolumeFiles
    /// One database file for each volume that has any.
    let found = ObservableValue<[String: String]>([:])

    private static let interval = Duration.seconds(60)
    /// After a search, a volume is left alone for this many times as long as the search took.
    private static let restFactor = 300

    func work() async {
        var due: [String: TaskClock.Instant] = [:]
        await context.leader.run("searching shared volumes for database files") {
            try await SharedTimer.wait(Self.interval)
        } leading: {
            for volume in await sharedVolumes().keys where due[volume].map({ $0 <= .now }) ?? true {
                let start = TaskClock.now
                await context.logger.attempt("searching \(volume) for database files") { try await search(volume) }
                due[volume] = .now + (.now - start) * Self.restFactor
            }
        } following: {
            due = [:]
            found.put([:])
        }
    }

    func warnings() async -> [String] {
        let found = found.value
        guard !found.isEmpty else { return [] }
        return await sharedVolumes().compactMap { volume, hosts in
            found[volume].map { DatabaseFileSearch.warning(file: $0, volume: volume, hosts: hosts) }
        }.sorted()
    }

    /// The hosts of each writable volume that is mounted on more than one.
    private func sharedVolumes() async -> [String: [String]] {
        guard let config = try? files.config(), config.engine == .ceph,
            let swarm = await context.table.lastReading()?.snapshot
        else { return [:] }
        return config.volumes.keys.filter { !config.isExclusive($0) }.reduce(into: [:]) { shared, volume in
            let hosts = swarm.hosts(sharingWritable: volume)
            if hosts.count > 1 { shared[volume] = hosts }
        }
    }

    private func search(_ volume: String) async throws {
        let command = DatabaseFileSearch.command(in: try files.config().path(of: volume))
        let file = try await files.succeed("searching the volume \(volume)") { _ in command }.lines.first
        var all = found.value
        all[volume] = file
        found.put(all)
    }
}
