import Escaping
import Estate
import Hosts
import Planning
import Systems

/// Finds the unfinished swaps of this host's MariaDB for `trivet status`.
struct SwapProbe: Sendable {
    var directory: String = DatabaseNames.data
    var query: @Sendable (String) async throws -> [String] = { (statements: String) in
        try await Shell.check(DatabaseCommands.run(Secret(statements))).lines
    }

    /// Starting a client for every status would be slow, so the server is asked only if the file with a database's
    /// options has the comment of a swap.
    func unfinished() async throws -> [UnfinishedSwap] {
        let databases: [String] = (try? FileSystem.names(in: directory, directoriesOnly: true)) ?? []
        let hasRecord: Bool = databases.contains { (name: String) -> Bool in
            HostFile.text("\(directory)/\(name)/db.opt")?.containsBytes(DatabaseNames.swapping) == true
        }
        guard hasRecord else { return [] }
        let lines: [String] = try await query("SET NAMES utf8mb4;\n\(UnfinishedSwap.listing)")
        return try lines.compactMap { (line: String) -> UnfinishedSwap? in try UnfinishedSwap(line: line) }
    }
}
