import Escaping

/// The port or protocol of a VPN that terminates on the hosts. The firewall allows it from any IPv4 or IPv6 address.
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

    /// Parses `1194/udp` or `esp`. A port must include its protocol, because most VPNs use UDP while a bare number
    /// means TCP in other settings.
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
