extension Ceph.Client {
    /// Returns the CephFS file systems and their metadata servers.
    package func fileSystems() async throws -> Ceph.FileSystems { try await ask(["fs", "dump"]) }

    /// Lists the clients that have CephFS mounted.
    package func sessions(rank: Int = 0) async throws -> [Ceph.Session] {
        try await ask(["tell", "mds.\(rank)", "client", "ls"])
    }

    /// Evicts a CephFS client, which releases its open files and locks.
    package func evict(session id: Int, rank: Int = 0) async throws {
        try await ceph(["tell", "mds.\(rank)", "client", "evict", "id=\(id)"])
    }
}
