import Hosts
import Planning
import Systems
import Timeouts

/// Ends a copy that endangers its host's disk, or whose files are gone.
struct CopyWatchdog: Sendable {
    /// The share of the disk that must stay free.
    private static let leastFreeShare = 0.05

    let copy: StackCopy
    let paths: CopyPaths

    /// Returns only by throwing.
    func run() async throws {
        let own: Set<String> = Set([copy.snapshot] + copy.past.compactMap(\.snapshot.cephSnapshot))
        var read: Set<String> = []
        while true {
            try await TaskClock.sleep(for: .seconds(5))
            for directory in [paths.directory, HostFile.parent(of: paths.changes)] where HostFile.exists(directory) {
                let disk = try FileSystem.facts(directory)
                guard Double(disk.available) < Double(disk.size) * Self.leastFreeShare else { continue }
                throw Failure(.refused, "the copy was removed, because its host's disk was nearly full")
            }
            // A separate process lists them, because CephFS may hang.
            let listing = Command("ls", ["-f", "\(VolumeConfig.root)/volumes/.snap"], timeout: 5)
            guard let answer = try? await Shell.run(listing), answer.succeeded else { continue }
            let present: Set<String> = own.intersection(answer.lines)
            guard present.isSuperset(of: read) else {
                throw Failure(.refused, "the copy was removed, because the snapshot of its volumes is gone")
            }
            read = present
        }
    }
}
