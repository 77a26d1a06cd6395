import EngineTypes
import Estate
package import FoundationEssentials
import Hosts
package import Planning
import Systems
import Workspace

extension BackupClient {
    /// Returns a local command that prints the newest SQL dump of a database from `time` or earlier.
    package func downloadCommand(for name: String, at time: Date?) async throws -> Command {
        let limit = time ?? Date.distantFuture
        let all = try await snapshots().filter { $0.time <= limit }
        let tags: Set<String> = Set(all.flatMap(\.tags))
        let items: [BackupItem] = tags.compactMap { BackupItem(rawValue: $0) }
        let found = BackupItem.named(name, among: items.filter { [.dump, .database, .postgres].contains($0.kind) })
        guard found.count == 1, let snapshot = all.first(where: { $0.tags.contains(found[0].rawValue) }) else {
            let absence = "there is no dump of `\(name)`" + (time == nil ? "" : " from that time or earlier")
            throw Failure(
                .invalid,
                found.isEmpty ? absence : "`\(name)` matches several dumps",
                next: "use a full name from `trivet backup list`"
            )
        }
        let hosts = try workspace.draft().hosts
        let reached: String = try await connections.withAny(hosts, fallback: false) { $0.name }
        let host = hosts.first { $0.name == reached } ?? hosts[0]
        let dump = Command(BackupsSystem.program, ["dump", "--no-lock", "--", snapshot.id, "/\(snapshot.folder)"])
        return workspace.connector.command(for: host, script: "exec \(dump)")
    }
}
