extension Ceph.Client {
    package func status() async throws -> Ceph.Status { try await ask(["status"]) }

    package func health() async throws -> Ceph.Health { try await ask(["health", "detail"]) }

    /// Returns all Ceph monitors and which of them form the quorum.
    package func monitors() async throws -> Ceph.Monitors { try await ask(["mon", "dump"]) }

    /// Returns the used and free space of the Ceph cluster.
    package func usage() async throws -> Ceph.Usage { try await ask(["df"]) }
}
