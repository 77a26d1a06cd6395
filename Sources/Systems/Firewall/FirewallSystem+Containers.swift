import Escaping
import Estate
package import Planning

/// The rules for connections that containers and builds open to other machines.
extension FirewallSystem {
    /// The addresses at which providers serve a server's user data and credentials. Azure, Alibaba and Oracle use some
    /// outside of the link-local range.
    private static let metadata = [
        "ip daddr { 169.254.0.0/16, 168.63.129.16, 100.100.100.200, 192.0.0.192 }",
        "ip6 daddr { fd00:ec2::254, fd20:ce::254, fd00:c1::a9fe:a9fe, fd00:42::42, fd00:a9fe:a9fe::1 }",
    ]
    private static let nameLookups = "meta l4proto { 6, 17 } th dport 53"

    /// - Parameter ports: the ports that containers may reach on any host.
    static func containersChain(_ estate: Estate, ports: String, sshPorts: [Int]) -> String {
        """
        \tchain containers {
        \t\tct status dnat drop
        \(metadataRules(estate.network))\
        \t\tip daddr @hosts tcp dport != \(ports) drop
        \t\tip daddr @hosts meta l4proto != tcp drop
        \(outerAddressRules(estate, sshPorts: sshPorts) + egressRules(estate.network))\
        \t\taccept
        \t}
        """
    }

    /// Several providers have their DNS resolver at the same address. A rejection lets a library that looks for
    /// credentials there continue at once.
    private static func metadataRules(_ network: Network) -> String {
        guard !network.allowsMetadata else { return "" }
        return metadata.map { "\t\t\($0) \(nameLookups) accept\n\t\t\($0) reject\n" }.joined()
    }

    /// Warns if running containers are about to lose the metadata, from which some take their cloud credentials.
    package static func metadataWarnings(about plan: Plan) -> [String] {
        let changes = plan.steps.filter { $0.resource.kind == Firewall.kind && $0.change.action == .change }
        let lines = changes.flatMap(\.change.diff).filter { $0.text.containsBytes(metadata[0]) }
        guard lines.contains(where: { $0.mark == .new }) else { return [] }
        return [
            "Containers lose access to the provider's metadata. If one needs the server's cloud role, set `network.metadata: true`."
        ]
    }

    /// Keeps containers from SSH and WireGuard at the other hosts' outer addresses, where they would pass for their
    /// own host.
    private static func outerAddressRules(_ estate: Estate, sshPorts: [Int]) -> String {
        let addresses = Set(estate.publicAddresses + estate.hosts.compactMap(\.endpoint)).sorted()
        guard estate.hosts.count > 1, !addresses.isEmpty else { return "" }
        let hosts = "\t\tip daddr { \(addresses.joined(separator: ", ")) }"
        return "\(hosts) tcp dport \(set(sshPorts)) drop\n\(hosts) udp dport \(Mesh.port) drop\n"
    }

    /// Renders `network.egress`. It applies to the bridge of the Swarm's tasks, so builds keep their access.
    private static func egressRules(_ network: Network) -> String {
        guard let ranges = network.egress else { return "" }
        let allowed = [nameLookups, "ip daddr @hosts"] + ranges.map { "ip daddr \($0)" }
        return allowed.map { "\t\t\($0) accept\n" }.joined() + "\t\tiifname \"docker_gwbridge\" reject\n"
    }
}
