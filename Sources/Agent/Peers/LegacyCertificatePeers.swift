import FoundationEssentials
import Hosts
import Logging
import Synchronization
import Systems

/// Tracks the peers that still have a legacy (format 1) certificate, which all services of a host share. During an
/// upgrade, it is accepted as the agent's certificate. That ends for good once the peer presents a real agent
/// certificate.
final class LegacyCertificatePeers: Sendable {
    private let path: String
    private let names: Mutex<Set<String>>

    /// Loads the list of peers whose legacy certificates are still accepted.
    ///
    /// - Parameter path: a file with one peer name per line, written when the host was upgraded. Hosts that never had
    ///   legacy certificates have no such file.
    init(path: String) {
        self.path = path
        names = Mutex(Set((HostFile.text(path) ?? "").split(whereSeparator: \.isNewline).map(String.init)))
    }

    func contains(_ name: String) -> Bool { names.withLock { $0.contains(name) } }

    /// Stops accepting the legacy certificate of a peer that has presented an agent certificate with these names.
    func hasAgentCertificate(_ certified: [String]) {
        names.withLock { names in
            let left = names.filter { !certified.contains(AgentSettings.Peer(name: $0, address: "").certifiedName) }
            guard left != names else { return }
            names = left
            // A failed write is harmless: after a restart, the peer presents its certificate again within a second.
            Logger.agent.attempt("writing \(path)") {
                try HostFile.write(path, Array(left.sorted().map { "\($0)\n" }.joined().utf8))
            }
        }
    }
}
