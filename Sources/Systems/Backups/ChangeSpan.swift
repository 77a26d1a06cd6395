package import EngineTypes

/// Finds the range of the binary logs to replay between a backup and a point in time. Add the logs in order.
package struct ChangeSpan: Sendable, Equatable {
    package struct Place: Sendable, Equatable {
        package var log: String
        package var position: Int

        package init(log: String, position: Int) {
            self.log = log
            self.position = position
        }
    }

    /// The GTID domain of a MariaDB that is no member of a cluster.
    package static let standaloneDomain = 0

    /// The sequence number of the backup's last transaction, for each GTID domain that is replayed.
    private let backup: [Int: Int]
    /// The time to restore to, in seconds since 1970.
    private let moment: Int
    private var last: [Int: Int]
    /// The transaction of a standalone server that the logs must show, to prove that they continue its history.
    private var awaited: Int?
    private var isOver = false

    /// The position of the first transaction after the backup, or nil if there is none.
    package private(set) var first: Place?
    /// The position of the first transaction at or after the target time, or the end of the logs.
    package private(set) var end: Place?
    /// Whether transactions are missing between two logs, because the member received a state transfer in between.
    package var hasGap: Bool { hasSkipped || awaited != nil }
    private var hasSkipped = false

    /// - Parameters:
    ///   - domain: the GTID domain whose sequence numbers are the same on all members.
    ///   - standalone: the backup's last transaction, if its server has become the cluster's first member since.
    package init(domain: Int, after backup: Int, standalone: Int? = nil, until moment: Int) {
        last = [domain: backup]
        if let standalone { last[Self.standaloneDomain] = standalone }
        self.backup = last
        self.moment = moment
        awaited = standalone
    }

    package mutating func add(_ log: BinaryLog, named name: String) {
        guard !isOver else { return }
        for (domain, before) in log.before {
            if before > last[domain] ?? .max { hasSkipped = true }
            see(before, in: domain)
        }
        for change in log.changes {
            guard change.time < moment else {
                end = Place(log: name, position: change.position)
                isOver = true
                return
            }
            guard let saved = backup[change.domain] else { continue }
            see(change.number, in: change.domain)
            last[change.domain] = max(last[change.domain] ?? saved, change.number)
            if first == nil, change.number > saved { first = Place(log: name, position: change.position) }
        }
        end = Place(log: name, position: log.end)
    }

    private mutating func see(_ number: Int, in domain: Int) {
        if domain == Self.standaloneDomain, number >= awaited ?? .max { awaited = nil }
    }
}
