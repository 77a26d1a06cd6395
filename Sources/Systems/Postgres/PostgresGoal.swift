package import Estate
package import Planning

/// The desired state of PostgreSQL, and what each host is able to run.
package struct PostgresGoal: Sendable {
    /// The memory that Patroni, etcd and a few sessions need besides the shared buffers.
    private static let overhead = 384 << 20

    let estate: Estate
    let spec: PostgresSpec
    let cluster: PostgresCluster
    private let facts: [String: Facts]

    package init(_ estate: Estate, _ spec: PostgresSpec, facts: [String: Facts] = [:]) {
        self.estate = estate
        self.spec = spec
        self.facts = facts
        cluster = PostgresCluster(spec, in: estate)
    }

    var settings: PatroniSettings { PatroniSettings(estate: estate, spec: spec) }

    /// The major version of the host's Debian release.
    func version(on host: String) -> Int { PostgresNames.version(of: facts[host]?.release ?? "") }

    /// The settings that take effect only at a restart.
    func limits(on host: String) -> PostgresLimits {
        PostgresLimits(
            connections: settings.maxConnections,
            sharedBuffers: settings.sharedBuffers(memory: facts[host]?.memoryBytes ?? 0)
        )
    }

    /// The reasons why the members cannot run what the estate file asks for.
    ///
    /// - Parameter running: the settings of the servers that already run. These are not refused for their memory.
    func obstacles(running: [String: PostgresLimits]) -> [Failure] {
        let old = cluster.hosts.filter { facts[$0]?.release == "bookworm" }
        let memory = cluster.hosts.filter { running[$0]?.sharedBuffers != limits(on: $0).sharedBuffers }.compactMap(
            lackOfMemory
        )
        return (old.isEmpty ? [] : obstaclesOnDebian12(old.joined(separator: ", "))) + memory
    }

    private func obstaclesOnDebian12(_ hosts: String) -> [Failure] {
        let upgrade = "upgrade \(hosts) to Debian 13 (docs/guides/maintain-hosts.md)"
        let extensions = Set(spec.databases.flatMap(\.extensions)).filter(PostgresExtension.needsDebian13).sorted()
        let replication = Failure(
            .invalid,
            "three members of PostgreSQL need Debian 13, because Debian 12's Patroni can promote a member that lacks commits",
            next: "\(upgrade), or set `postgres.members: 1` to do without failover"
        )
        return (cluster.isReplicated ? [replication] : [])
            + extensions.map { Failure(.invalid, "Debian 12 has no package of the extension \($0)", next: upgrade) }
    }

    private func lackOfMemory(on name: String) -> Failure? {
        guard let host = estate.host(named: name), let total = facts[name]?.memoryBytes, total > 0 else { return nil }
        // The kernel keeps up to a fifth of a small server's memory for itself.
        let others = StorageSystem.memoryNeeded(by: host, of: estate) * 800_000_000
        let own = limits(on: name).sharedBuffers + Self.overhead
        guard total < others + own else { return nil }
        return Failure(
            .invalid,
            "PostgreSQL needs \(ByteCount.text(own)) of memory besides \(ByteCount.text(others)) for the platform, "
                + "but the host has \(ByteCount.text(total))",
            host: name,
            next: spec.memory == nil ? "use a larger server" : "lower `postgres.memory`, or use a larger server"
        )
    }
}

/// The settings of a server that Trivet can change, and that need a restart.
package struct PostgresLimits: Sendable, Equatable, Codable {
    static let query = """
        SELECT json_build_object('connections', current_setting('max_connections')::int,
          'sharedBuffers', pg_size_bytes(current_setting('shared_buffers')));
        """

    var connections: Int
    /// In bytes.
    var sharedBuffers: Int
}
