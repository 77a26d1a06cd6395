import Escaping

/// A range of ports that the firewall opens on every host for a non-HTTP service, such as mail.
///
/// Ports are configured per estate instead of per stack, so that `trivet deploy` needs only one Swarm manager and never
/// reloads every host's firewall.
package struct OpenPorts: Codable, Sendable, Equatable {
    package var ports: ClosedRange<Int>
    /// The protocol: `tcp`, `udp` or `sctp`.
    package var transport: String
    /// The allowed source addresses, or nil to allow all.
    package var sources: [AddressRange]?

    package init(_ ports: ClosedRange<Int>, _ transport: String = "tcp", from sources: [AddressRange]? = nil) {
        self.ports = ports
        self.transport = transport
        self.sources = sources
    }

    /// Parses a port or range such as `25`, `25565/udp` or `10000-10100/udp`.
    package init?(_ text: String) {
        let halves = text.splitBytes(at: "/", keepingEmpty: true)
        let transport = halves.count == 2 ? halves[1] : "tcp"
        let ends = halves[0].split(separator: "-", omittingEmptySubsequences: false).map { Names.port(String($0)) }
        guard halves.count <= 2, ["tcp", "udp", "sctp"].contains(transport), ends.count <= 2,
            let first = ends.first ?? nil, let last = ends.last ?? nil, first <= last
        else { return nil }
        self.init(first...last, transport)
    }

    /// Whether two ranges have the same protocol and share at least one port.
    package func overlaps(_ other: OpenPorts) -> Bool { transport == other.transport && ports.overlaps(other.ports) }
}

extension OpenPorts: CustomStringConvertible {
    /// The port or range without its protocol, such as `25` or `10000-10100`.
    package var numbers: String {
        ports.count == 1 ? "\(ports.lowerBound)" : "\(ports.lowerBound)-\(ports.upperBound)"
    }
    package var description: String { transport == "tcp" ? numbers : "\(numbers)/\(transport)" }
}
