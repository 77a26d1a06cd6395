import DataStores
import Estate
import Hosts
import Planning
import Systems
import Timeouts

/// Makes and removes the automatic snapshots of all volumes, as ``AutomaticSnapshots`` decides.
struct PastKeeper: Sendable {
    let files: VolumeFiles
    let journal: Journal
    /// Returns the snapshots that copies of stacks read.
    let used: @Sendable () async throws -> Set<String>

    func pass() async throws {
        let (existing, facts) = try await files.read(within: 60) { root in
            (try FileSystem.names(in: "\(root)/volumes/.snap"), try FileSystem.facts(root))
        }
        let usage: Double = 1 - Double(facts.available) / Double(max(1, facts.size))
        // A copy claims its snapshot before that exists, so the claims are read after the names.
        let claims = await Result.of {
            try await used().union(files.read(within: 60) { try Self.claimsOfRestores(in: $0) })
        }
        let work = AutomaticSnapshots.work(
            existing: existing,
            used: (try? claims.get()) ?? Set(existing),
            usage: usage,
            now: TaskClock.date
        )
        for name in work.yielding + work.expired { try await files.removeSnapshot(name, of: VolumeScripts.allVolumes) }
        if !work.yielding.isEmpty {
            let detail = "\(work.yielding.count), because Ceph is \(Int(usage * 100)) % full"
            await journal.note(what: JournalEntry.What.snapshotsYielded, subject: "volumes", detail: detail)
        }
        if work.isDue {
            let secret: String = Digest.hex((0..<8).map { _ in UInt8.random(in: 0...255) })
            try await files.makeSnapshot(
                AutomaticSnapshots.name(at: TaskClock.date, secret: secret),
                of: VolumeScripts.allVolumes
            )
        }
        _ = try claims.get()
    }

    /// Also removes the claims that have run out.
    private static func claimsOfRestores(in root: String) throws -> [String] {
        let directory = "\(root)/\(AutomaticSnapshots.claims)"
        return try FileSystem.names(in: directory).filter { name in
            guard let made = HostFile.text("\(directory)/\(name)").flatMap({ Int($0) }) else { return true }
            let isOver: Bool = Double(TaskClock.unixTime - made) > AutomaticSnapshots.claimTime
            if isOver { try HostFile.remove("\(directory)/\(name)") }
            return !isOver
        }
    }
}
