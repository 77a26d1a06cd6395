package import FoundationEssentials

/// Decides which snapshots of all volumes together are made and removed. See docs/internals/files.md, "The past".
package enum AutomaticSnapshots {
    package struct Work: Sendable, Equatable {
        package var isDue = false
        /// The snapshots that have expired.
        package var expired: [String] = []
        /// The snapshots that go early, because Ceph needs their space.
        package var yielding: [String] = []
    }

    /// From this share of Ceph's space on, the oldest snapshots go.
    private static let tightUsage = 0.7
    /// From this share on, there are no automatic snapshots.
    package static let highestUsage = 0.8
    /// The start of the name of a snapshot that exists only for a copy of a stack.
    package static let copyPrefix = "copy-"
    /// The directory in the storage root where a restore leaves the name of the snapshot that it reads.
    package static let claims = ".claims"
    /// The seconds for which such a claim keeps the snapshot, so that an interrupted restore can be finished.
    package static let claimTime = 86_400.0
    static let prefix = "auto-"
    /// It is half a minute short of 15, because the agent looks twice a minute.
    private static let interval = 870.0
    /// How many of the newest snapshots stay, and for how many hours and days the last one does.
    private static let kept: [(period: Double, count: Int)] = [(1, 17), (3600, 24), (86_400, 9)]
    /// The snapshots that stay while space is tight. They cover the last hour.
    private static let fewest = 5

    /// - Parameter secret: random text. An application can read the snapshots of its volume, so its visitors must not be
    ///   able to guess their names.
    package static func name(at time: Date, secret: String) -> String {
        "\(prefix)\(SnapshotRotation.stamp(time))-\(secret)"
    }

    /// Counts snapshots instead of comparing their ages, so that neither a wrong clock nor an outage removes them all.
    ///
    /// - Parameters:
    ///   - existing: the names of all snapshots of the volumes' parent, including those that Trivet did not make.
    ///   - used: the snapshots that copies of stacks read.
    ///   - usage: the share of Ceph's space that is taken, from 0 to 1.
    package static func work(existing: [String], used: Set<String>, usage: Double, now: Date) -> Work {
        let own: [(name: String, time: Date)] = existing.compactMap { name in
            SnapshotRotation.time(of: name, after: prefix).map { (name, $0) }
        }.sorted { $0.time > $1.time }
        let ofCopies: [String] = existing.filter { $0.hasPrefix(copyPrefix) }
        guard usage < highestUsage else { return Work(yielding: own.reversed().map(\.name) + ofCopies) }
        var wanted: Set<String> = used
        for (period, count) in kept {
            var periods: Set<Double> = []
            let lasts = own.filter { periods.insert(($0.time.timeIntervalSince1970 / period).rounded(.down)).inserted }
            wanted.formUnion(lasts.prefix(count).map(\.name))
        }
        var work = Work(expired: (own.reversed().map(\.name) + ofCopies).filter { !wanted.contains($0) })
        work.isDue = !own.contains { abs(now.timeIntervalSince($0.time)) < interval }
        // Ceph frees the space in the background, so each pass removes only one.
        let spare: [String] = own.dropFirst(fewest).map(\.name).filter { wanted.contains($0) && !used.contains($0) }
        if usage >= tightUsage, let oldest = spare.last { work.yielding = [oldest] }
        return work
    }
}
