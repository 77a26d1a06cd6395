package import FoundationEssentials

/// The state of a host's CephFS mount.
package struct CephMountStatus: Sendable, Equatable, Codable {
    package enum State: String, Sendable, Codable {
        case working
        /// Requests to the mount block without a response.
        case hung
        /// Ceph rejects the mount's client, because other hosts considered this host lost.
        case blocklisted
        /// Requests to the mount fail with an error.
        case broken
        case missing
    }

    package var state: State
    /// When the mount entered its current state, or nil while it works.
    package var since: Date?
    /// The error message of a broken mount.
    package var words: String?
    /// The address of the mount's Ceph client, such as `10.0.0.2:0/2224108165`.
    package var client: String?
    /// Ceph's OSDs on this host.
    package var osds: [Int]?
    /// The host's other kernel clients, such as a backup's, or nil when there are none.
    package var otherClients: [String]?

    package init(
        _ state: State,
        since: Date? = nil,
        words: String? = nil,
        client: String? = nil,
        osds: [Int]? = nil
    ) {
        self.state = state
        self.since = since
        self.words = words
        self.client = client
        self.osds = osds
    }

    /// Describes what is wrong with the host's mount, or returns nil if it works.
    ///
    /// - Parameter now: the current time on that host's clock.
    package func problem(of host: String, now: Date?) -> String? {
        switch state {
        case .working: return nil
        case .hung:
            let seconds = since.flatMap { start in now.map { Int(max(0, $0.timeIntervalSince(start))) } }
            return "CephFS on \(host) is not responding" + (seconds.map { " (for \($0) s)" } ?? "")
        case .blocklisted: return "the CephFS client on \(host) is blocklisted, so CephFS is being remounted"
        case .broken: return "CephFS on \(host) cannot be used: \(words ?? "unknown error")"
        case .missing: return "CephFS is not mounted on \(host)"
        }
    }
}
