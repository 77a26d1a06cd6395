import Escaping

/// Ports of every host at which visitors reach a service that is no web page, such as mail.
/// They are no key of a stack: `trivet deploy` would have to load the firewall on all hosts, and it needs one manager only.
package struct OpenPorts: Codable, Sendable, Equatable {
    package var ports: ClosedRange<Int>
    /// `tcp`, `udp` or `sctp`.
    package var transport: String
    /// Who is let in; nil for everybody.
    package var sources: [AddressRange]?

    package init(_ ports: ClosedRange<Int>, _ transport: String = "tcp", from sources: [AddressRange]? = nil) {
        self.ports = ports
        self.transport = transport
        self.sources = sources
    }

    /// Reads `25`, `25565/udp`, `10000-10100/udp`.
    package init?(_ text: String) {
        let halves = text.splitBytes(at: "/", keepingEmpty: true)
        let transport = halves.count == 2 ? halves[1] : "tcp"
        let ends = halves[0].split(separator: "-", omittingEmptySubsequences: false).map { Names.port(String($0)) }
        guard halves.count <= 2, ["tcp", "udp", "sctp"].contains(transport), ends.count <= 2,
            let first = ends.first ?? nil, let last = ends.last ?? nil, first <= last
        else { return nil }
        self.init(first...last, transport)
    }

    /// Whether these are among the ports.
    package func overlaps(_ other: OpenPorts) -> Bool { transport == other.transport && ports.overlaps(other.ports) }
}

extension OpenPorts: CustomStringConvertible {
    /// `25`, `10000-10100`
    package var numbers: String {
        ports.count == 1 ? "\(ports.lowerBound)" : "\(ports.lowerBound)-\(ports.upperBound)"
    }
    package var description: String { transport == "tcp" ? numbers : "\(numbers)/\(transport)" }
}
