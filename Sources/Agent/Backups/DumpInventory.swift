import Hosts
import Planning
import Systems

/// Finds the database servers that run in stacks on this host.
enum DumpInventory {
    /// Returns nil if Docker does not respond.
    static func items(_ settings: BackupSettings) async -> [BackupItem]? {
        guard let listing = try? await Shell.check(StackDumps.listContainers) else { return nil }
        var items: Set<BackupItem> = []
        for candidate in StackDumps.candidates(in: listing.lines, settings: settings) {
            // Keep a container whose probe fails, so that a database is never skipped silently.
            if let probe = candidate.probe, let processes = try? await Shell.check(probe),
                !StackDumps.hasServer(among: processes.lines)
            {
                continue
            }
            items.insert(candidate.item)
        }
        return items.sorted()
    }
}
