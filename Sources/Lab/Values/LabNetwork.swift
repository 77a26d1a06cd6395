import Estate

/// The two networks that a lab's hosts are plugged into.
package enum Side: String, Sendable, Codable, CaseIterable {
    /// The private network between the hosts.
    case inside = "in"
    /// The network that simulates the Internet and carries the default route.
    case outside = "out"

    /// The interface's name inside a host.
    package var interface: String {
        switch self {
        case .inside: "eth0"
        case .outside: "eth1"
        }
    }
}

/// The subnets, addresses and interface names of a lab, all derived from its number.
package struct LabNetwork: Sendable, Equatable {
    package let number: Int
    /// The MTU of the private network, or nil for the default.
    package var mtu: Int?
    /// Whether the hosts have only their outside address. Their private cable then only records whether they are cut.
    package var isRented = false

    package static let numbers = 1...99
    /// The last byte of this machine's own address in both lab networks.
    package static let machinePlace = 254

    package var privateRange: String { "10.\(100 + number).0.0/24" }
    /// The simulated public subnet. It is part of 198.18.0.0/15, which is reserved for network tests and never routed.
    package var outsideRange: String { "198.18.\(number).0/24" }
    package func privateAddress(_ place: Int) -> String { "10.\(100 + number).0.\(place)" }
    package func outsideAddress(_ place: Int) -> String { "198.18.\(number).\(place)" }
    /// This machine's address in the simulated public network, from which the operator's connections come.
    package var machineOutside: String { outsideAddress(Self.machinePlace) }

    /// The ACME directory URL of the lab's certificate authority.
    package var authority: String { "https://\(machineOutside):14000/dir" }
    /// The URL of Pebble's management API, which serves its root certificate. The root changes on every start.
    package var authorityManagementURL: String { "https://\(machineOutside):15000" }

    /// The port on this machine at which the proxy to the lab's sites listens.
    package var proxyPort: Int { 8000 + number }

    /// Returns the URL at which a browser on this machine can open a lab's site. The host name ends in `.localhost`,
    /// which browsers resolve without DNS.
    package func site(_ route: String) -> String {
        let key = RouteKey(route)
        return "http://\(key.name)\(key.name.hasSuffix(".localhost") ? "" : Self.suffix):\(proxyPort)\(key.path)/"
    }

    /// The suffix that is appended to site names in local URLs. The lab's proxy strips it from the `Host` header.
    package static let suffix = ".lab.localhost"

    /// The network that carries the traffic between hosts.
    var betweenHosts: Side { isRented ? .outside : .inside }

    package func bridge(_ side: Side) -> String { "tl\(number)-\(side.rawValue)" }
    package var table: String { "trivet_lab_\(number)" }

    package func address(_ place: Int, on side: Side) -> String {
        switch side {
        case .inside: privateAddress(place)
        case .outside: outsideAddress(place)
        }
    }
}
