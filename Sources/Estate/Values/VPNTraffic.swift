import Escaping

/// The packets that carry a VPN which ends on the hosts. The firewall admits them from everywhere, by IPv4 and IPv6.
package enum VPNTraffic: Sendable, Equatable {
    /// The IP protocols of tunnels that have no port.
    package enum TunnelProtocol: String, Sendable {
        case esp, gre, ipip, sit

        package var number: Int {
            switch self {
            case .esp: 50
            case .gre: 47
            case .ipip: 4
            case .sit: 41
            }
        }
    }

    case ports(OpenPorts)
    case portless(TunnelProtocol)

    /// Reads `1194/udp` or `esp`. A port must name its transport: most VPNs use UDP, and a bare number means TCP elsewhere.
    package init?(_ text: String) {
        if let portless = TunnelProtocol(rawValue: text) {
            self = .portless(portless)
        } else if text.containsBytes("/"), let ports = OpenPorts(text) {
            self = .ports(ports)
        } else {
            return nil
        }
    }
}
