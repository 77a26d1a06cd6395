import Escaping
import Estate
import Planning

/// The state of PostgreSQL and etcd on the hosts, as an apply sees it.
package struct ObservedPostgres: Sendable {
    struct Host: Sendable, Equatable {
        /// The major version of the data, or nil if the host has none.
        var dataVersion: Int?
        /// The major version of the programs that Patroni would start.
        var programsVersion: Int?
        /// The members that the last apply has named.
        var knownMembers: [String] = []
        var hasEtcdData = false
        var isEtcdRunning = false
        /// Whether etcd's settings have changed since it started.
        var isEtcdStale = false
        var isPatroniRunning = false
        var etcd: EtcdClient.Identity?
        var server: PostgresServer?
        var limits: PostgresLimits?
    }

    /// The hosts that have responded, whether they are members or not.
    var hosts: [String: Host] = [:]
    /// The members of etcd, or nil if it has no quorum.
    var etcdMembers: [EtcdClient.Member]?
    /// A host whose etcd is part of the quorum.
    var witness: String?
    /// The settings that all Patronis share.
    var settings: String?
    /// The hosts that Patroni would accept as the primary.
    var candidates: [String] = []
    /// The primary's databases and roles, or nil if there is no primary.
    var contents: PostgresContents?

    var primary: String? { hosts.filter { $0.value.server?.isPrimary == true }.keys.min() }

    /// The standbys that have every acknowledged commit.
    var synchronousStandbys: [String] { primary.flatMap { hosts[$0]?.server?.synchronousStandbys } ?? [] }
}

extension ObservedPostgres {
    init(of goal: PostgresGoal, through access: any HostAccess) async {
        hosts = await access.each { host in try await Host { try await access.run($0, on: host) } }.byHost
        async let found = Self.contents(of: goal, on: primary, through: access)
        // The estate's members come first, because the others may be about to leave.
        let responding = (goal.cluster.hosts + access.reachable).unique.filter { hosts[$0]?.etcd != nil }
        for host in responding where witness == nil {
            let etcd = EtcdClient { try await access.run($0, on: host) }
            async let members = etcd.members()
            guard let keys = try? await etcd.keys(), let members = try? await members else { continue }
            (witness, etcdMembers, settings, candidates) = (host, members, keys.settings, keys.candidates)
        }
        contents = await found
    }

    private static func contents(of goal: PostgresGoal, on primary: String?, through access: any HostAccess) async
        -> PostgresContents?
    {
        guard let primary else { return nil }
        let client = PostgresClient(PostgresLogin()) { try await access.run($0, on: primary) }
        let extended = goal.cluster.databases.filter { !$0.value.extensions.isEmpty }.keys.sorted()
        return try? await client.contents(withExtensionsOf: extended)
    }
}

extension ObservedPostgres.Host {
    init(run: @escaping CommandRunner) async throws {
        let result = try await run(PostgresCommands.look)
        guard result.succeeded else {
            throw Failure(.failed, "reading PostgreSQL's state failed", words: result.errors)
        }
        func number(_ key: String) -> Int? {
            result.lines.lazy.compactMap { $0.bytes(after: "\(key) ") }.first.flatMap { Int($0) }
        }
        dataVersion = number("data")
        programsVersion = number("programs")
        knownMembers =
            result.lines.lazy.compactMap { $0.bytes(after: "cluster ") }.first.flatMap(PostgresCluster.init)?.hosts
            ?? []
        hasEtcdData = result.lines.contains("etcd-data")
        isEtcdRunning = result.lines.contains("etcd-running")
        isEtcdStale = result.lines.contains("etcd-stale")
        isPatroniRunning = result.lines.contains("patroni-running")
        let (hasEtcd, hasPatroni) = (isEtcdRunning, isPatroniRunning)
        async let identity = hasEtcd ? try? EtcdClient(run: run).identity() : nil
        async let report = hasPatroni ? try? PatroniClient(run: run).server() : nil
        async let settings: PostgresLimits? =
            hasPatroni
            ? try? PostgresClient(PostgresLogin(), run: run).value(of: PostgresLimits.query, within: 10) : nil
        (etcd, server, limits) = await (identity, report, settings)
    }
}
