import FoundationEssentials

/// The holder of an exclusive volume, as stored in the description of its Ceph lock.
package struct VolumeHolder: Sendable, Equatable, Codable {
    package var host: String
    /// The Ceph client of the host's CephFS mount, such as `10.0.0.2:0/2224108165`.
    package var client: String
    /// When the lock was acquired, as Unix time.
    package var since: Int

    package init(host: String, client: String, since: Int) {
        self.host = host
        self.client = client
        self.since = since
    }

    /// Parses a lock's description. Returns nil if it was not written by an agent.
    package init?(_ text: String) {
        guard let holder = try? JSONDecoder().decode(VolumeHolder.self, from: Data(text.utf8)) else { return nil }
        self = holder
    }

    package var text: String { StatusCoding.encoder().text(self) }
}
