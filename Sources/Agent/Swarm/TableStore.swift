import FoundationEssentials
import Hosts
import Logging
import Systems

/// The last routing table on disk, so that a host that comes up without a Swarm still serves what it can.
struct TableStore: Sendable {
    let path: String

    func read() -> RoutingTable? { HostFile.json(RoutingTable.self, at: path) }

    /// Saves the table. A failure is only logged, because routing uses the copy in memory and must survive a full disk.
    func write(_ table: RoutingTable) {
        guard let data = try? JSONEncoder().encode(table) else { return }
        Logger.agent.attempt("writing \(path)") { try data.write(to: URL(filePath: path), options: .atomic) }
    }
}
