import Estate
package import Planning

/// Prevents the firewall from blocking VPNs that terminate on a host.
///
/// A new SSH login does not prove that new rules admit a VPN. The VPN's packets pass as an established flow until it
/// has been idle for two minutes, and only then are they dropped.
extension FirewallSystem {
    private static let vpnComment = #"comment "vpn""#

    /// The input rules for `network.vpn`, and for the ports on which the host's WireGuard listens.
    static func vpnRules(_ network: Network, interfaces: [Facts.VPNInterface]) -> String {
        let declared = network.vpn ?? []
        let detected = interfaces.compactMap { interface -> VPNTraffic? in
            guard case .wireGuard(let port) = interface.access else { return nil }
            return .ports(OpenPorts(port...port, "udp"))
        }
        return (declared + detected.filter { !declared.contains($0) }).map { traffic in
            let match =
                switch traffic {
                case .ports(let open): "\(open.transport) dport \(open.numbers)"
                case .portless(let tunnel): "meta l4proto \(tunnel.number)"
                }
            return "\t\tiifname != \(containers) \(match) accept \(vpnComment)\n"
        }.joined()
    }

    /// Rejects firewall rules that might block a VPN in use, until the estate file declares the VPN's port.
    static func vpnObstacle(to change: Change, on host: Host, of estate: Estate, facts: Facts) -> Failure? {
        guard estate.network.vpn == nil, mayCloseVPN(change), let use = useOfUnknownVPN(on: host, facts) else {
            return nil
        }
        return Failure(
            .invalid,
            "the firewall could block a VPN whose port is not known: \(use)",
            host: host.name,
            next:
                "add the VPN's port under `network:` in the estate file, such as `vpn: [1194/udp]`. If the host connects to a VPN server as a client, set `vpn: []`"
        )
    }

    /// Returns a warning for each host whose VPN depends on `network.vpn`, because Trivet cannot verify that setting.
    package static func vpnWarnings(about plan: Plan, in design: Design) -> [String] {
        guard design.estate.network.vpn != nil else { return [] }
        return plan.steps.compactMap { step in
            guard step.resource.kind == Firewall.kind, mayCloseVPN(step.change),
                let host = step.host.flatMap(design.estate.host(named:)), let facts = design.facts[host.name],
                let use = useOfUnknownVPN(on: host, facts)
            else { return nil }
            return
                "On \(host.name), \(use). If that VPN listens on a port that is not in `network.vpn`, it stops working once it has been idle."
        }
    }

    /// Whether a firewall change could block a VPN that works now, for example by removing a VPN rule.
    private static func mayCloseVPN(_ change: Change) -> Bool {
        change.action == .create || change.diff.contains { $0.mark == .gone && $0.text.hasSuffix(vpnComment) }
    }

    private static func useOfUnknownVPN(on host: Host, _ facts: Facts) -> String? {
        let unknown = facts.vpnInterfaces.filter { $0.access == .unknown }.map(\.name)
        if let name = facts.clientInterface, unknown.contains(name) { return "you are connected through \(name)" }
        guard let name = facts.interface(with: host.address), unknown.contains(name) else { return nil }
        return "the private network runs over \(name)"
    }
}
