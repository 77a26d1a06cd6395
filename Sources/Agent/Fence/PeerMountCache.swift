import Escaping
import Estate
import Synchronization
import Systems

/// Caches the CephFS mount state, clients and OSDs that each other host last reported.
final class PeerMountCache: Sendable {
    private let all = Mutex<[String: CephMountStatus]>([:])

    subscript(host: String) -> CephMountStatus? { all.withLock { $0[host] } }

    /// The hosts whose CephFS mount did not work at their last report. The result is empty in an estate without Ceph,
    /// where every host reports its mount as missing.
    ///
    /// - Parameter engine: the estate's storage engine, or nil when this host cannot read it.
    func hostsWithoutMount(engine: StorageEngine?) -> Set<String> {
        guard engine != .directory else { return [] }
        return all.withLock { all in Set(all.filter { $0.value.state != .working }.keys) }
    }

    /// Stores a host's report of its CephFS mount. If the report names no Ceph client, the previous client is kept
    /// because it may still write. Clients at another host's address are ignored, so that losing this host cannot get
    /// them blocklisted.
    func put(_ status: CephMountStatus, of host: String, at address: String) {
        let isOwn = { (client: String) in client.hasBytePrefix("\(address):") }
        all.withLock { all in
            var fresh = status
            fresh.client = status.client.flatMap { isOwn($0) ? $0 : nil } ?? all[host]?.client
            fresh.otherClients = status.otherClients?.filter(isOwn)
            all[host] = fresh
        }
    }
}
