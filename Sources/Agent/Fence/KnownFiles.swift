import Escaping
import Estate
import Synchronization
import Systems

/// What other hosts had of Ceph when they last answered: the client of their mount, their OSDs.
final class KnownFiles: Sendable {
    private let all = Mutex<[String: FilesStatus]>([:])

    subscript(host: String) -> FilesStatus? { all.withLock { $0[host] } }

    /// The hosts whose CephFS mount did not work at their last report. Without Ceph every host reports its mount as missing, and none counts.
    ///
    /// - Parameter engine: the estate's storage engine, or nil when this host cannot read it.
    func hostsWithoutFiles(engine: StorageEngine?) -> Set<String> {
        guard engine != .directory else { return [] }
        return all.withLock { all in Set(all.filter { $0.value.state != .working }.keys) }
    }

    /// A host that has no client at the moment may still write through the last one.
    /// Clients at any other address than the host's are ignored, because they would be blocklisted when the host is lost.
    func put(_ status: FilesStatus, of host: String, at address: String) {
        let isOwn = { (client: String) in client.hasBytePrefix("\(address):") }
        all.withLock { all in
            var fresh = status
            fresh.client = status.client.flatMap { isOwn($0) ? $0 : nil } ?? all[host]?.client
            fresh.otherClients = status.otherClients?.filter(isOwn)
            all[host] = fresh
        }
    }
}
