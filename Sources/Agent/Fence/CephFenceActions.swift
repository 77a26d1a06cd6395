import Engines
import FoundationEssentials
import Systems
import Timeouts

/// Performs the fencing operations against the real Ceph cluster and the other agents.
struct CephFenceActions: FenceActions {
    /// The name of the RADOS lock on each volume's object.
    private static let lock = "holder"
    private static let pool = CephNames.fencePool
    /// How long a client stays blocklisted, in seconds: effectively forever. If the entry expired, a host that was
    /// still cut off could later flush stale writes. A returning host remounts CephFS as a new client.
    static let blocklistSeconds = 365 * 86400

    let host: String
    let ceph: Ceph.Client
    let mounts: MountWatch
    let neighbours: Neighbours
    let known: PeerMountCache

    func client() async throws -> String { try await mounts.client() }

    func look(at volume: String) async throws -> Handover.Lock? {
        try await ceph.lockers(of: volume, lock: Self.lock, pool: Self.pool).first.map { locker in
            let holder = VolumeHolder(locker.description)
            // Fall back to the RADOS lock's cookie for the host name, because a manually taken lock has no description.
            return Handover.Lock(
                locker: locker.name,
                cookie: locker.cookie,
                host: holder?.host ?? locker.cookie,
                client: holder?.client
            )
        }
    }

    func take(_ volume: String, for client: String) async throws -> Bool {
        let holder = VolumeHolder(host: host, client: client, since: TaskClock.unixTime)
        return try await ceph.takeLock(
            on: volume,
            lock: Self.lock,
            pool: Self.pool,
            cookie: host,
            description: holder.text
        )
    }

    func breakLock(_ lock: Handover.Lock, of volume: String) async throws -> Bool {
        let locker = Ceph.Locker(name: lock.locker, cookie: lock.cookie, description: "")
        return try await ceph.breakLock(on: volume, lock: Self.lock, pool: Self.pool, of: locker)
    }

    func ask(_ host: String, for volume: String) async -> Handover.ReleaseResult {
        await neighbours.ask(host, toYield: volume)
    }

    func mayBeStoppingTask(on host: String) async -> Bool { await neighbours.mayBeStoppingTask(on: host) }

    func judge(_ host: String) async -> Absence { await neighbours.judge(host) }

    func blocked() async throws -> Set<String> { Set(try await ceph.blocklist().map(\.address)) }

    /// Returns the host's CephFS clients. The metadata server does not respond during its own failover, so it is
    /// queried only if the host has never reported its client.
    func mounted(on host: String) async -> Set<String>? {
        if let client = known[host]?.client { return [client] }
        return (try? await sessions(of: host)).map { Set($0.map(\.address)) }
    }

    /// Finds the host's CephFS sessions by IP address, because its hostname may differ from its name in the estate.
    private func sessions(of host: String) async throws -> [Ceph.Session] {
        let address = neighbours.settings.address(of: host) ?? host
        return try await ceph.within(.seconds(2)).sessions().filter { $0.address.hasPrefix("\(address):") }
    }

    /// Blocklists `client` and, for a remote host, its other known clients. The metadata server notices this by itself
    /// and releases their open files.
    func blocklist(_ host: String, client: String?) async throws {
        var clients = Set([client].compactMap { $0 })
        if host != self.host { clients.formUnion(await mounted(on: host) ?? []) }
        for client in clients.sorted() { try await ceph.block(client, seconds: Self.blocklistSeconds) }
    }
}
