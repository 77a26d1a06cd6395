extension Ceph.Client {
    /// Returns the hosts and the OSDs on each.
    package func osdTree() async throws -> Ceph.OSDTree { try await ask(["osd", "tree"]) }

    /// Returns the disk usage of each OSD. This needs a running Ceph manager daemon.
    package func osdUsage() async throws -> Ceph.OSDUsage { try await ask(["osd", "df"]) }

    /// Returns the current OSD map, or the map of the epoch `change`. The monitors keep a few hundred epochs.
    package func osdMap(at change: Int? = nil) async throws -> Ceph.OSDMap {
        try await ask(["osd", "dump"] + (change.map { ["\($0)"] } ?? []))
    }

    /// Lists the client addresses that Ceph has blocklisted.
    package func blocklist() async throws -> [Ceph.Blocked] { try await ask(["osd", "blocklist", "ls"]) }

    /// Blocklists a client, so that all OSDs reject its requests. An existing entry keeps its expiry time.
    package func block(_ address: String, seconds: Int) async throws {
        try await ceph(["osd", "blocklist", "add", address, String(seconds)])
    }
}
