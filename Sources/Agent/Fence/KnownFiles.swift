internal import Escaping
internal import Synchronization
internal import Systems

/// What other hosts had of Ceph when they last answered: the client of their mount, their OSDs.
final class KnownFiles: Sendable {
    private let all = Mutex<[String: FilesStatus]>([:])

    subscript(host: String) -> FilesStatus? { all.withLock { $0[host] } }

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
