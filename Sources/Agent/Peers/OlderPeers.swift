import FoundationEssentials
import Hosts
import Logging
import Synchronization
import Systems

/// Peers whose certificates are of format 1: called after their host, and so the same for all that runs there. During an upgrade such a
/// peer is taken for an agent until it has shown that it has an agent's certificate; never again after that.
final class OlderPeers: Sendable {
    private let path: String
    private let names: Mutex<Set<String>>

    /// - Parameter path: a name on each line, written when the host was upgraded; no file on hosts that never had format 1.
    init(path: String) {
        self.path = path
        names = Mutex(Set((HostFile.text(path) ?? "").split(whereSeparator: \.isNewline).map(String.init)))
    }

    func contains(_ name: String) -> Bool { names.withLock { $0.contains(name) } }

    /// - Parameter certified: the names in an agent's certificate.
    func hasAgentCertificate(_ certified: [String]) {
        names.withLock { names in
            let left = names.filter { !certified.contains(AgentSettings.Peer(name: $0, address: "").certifiedName) }
            guard left != names else { return }
            names = left
            // Without the file a restart would learn the same again within a second.
            Logger.agent.attempt("writing \(path)") {
                try HostFile.write(path, Array(left.sorted().map { "\($0)\n" }.joined().utf8))
            }
        }
    }
}
