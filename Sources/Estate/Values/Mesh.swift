/// The WireGuard network that encrypts the traffic between hosts. See docs/internals/mesh.md.
package enum Mesh {
    package static let device = "trivet0"
    package static let port = 9743
    /// Fits into packets of 1,400 bytes over IPv4. It is fixed, because Docker must restart to learn another value.
    package static let mtu = 1340
    package static let defaultRange = "10.78.0.0/16"

    /// Derives a host's address from its name, so that it stays the same while other hosts come and go.
    static func address(of host: String, in range: AddressRange) -> String {
        // FNV-1a. Changing this function would move the hosts of every estate.
        let hash = host.utf8.reduce(UInt32(0x811C_9DC5)) { ($0 ^ UInt32($1)) &* 0x0100_0193 }
        let usable = (UInt32(1) << UInt32(32 - range.length)) - 2
        return AddressRange.text(of: range.base + 1 + hash % usable)
    }
}

extension Estate {
    /// The address at which each host's WireGuard listens, by host name. All are of one family, preferably IPv4.
    /// It is nil if the hosts have no family in common.
    package var meshEndpoints: [String: String]? {
        for isIPv6 in [false, true] {
            var endpoints: [String: String] = [:]
            for host in hosts {
                let own = host.endpoint.map { [$0] } ?? publicAddresses(of: host)
                endpoints[host.name] = own.first { IPv6Range.isAddress($0) == isIPv6 }
            }
            if endpoints.count == hosts.count { return endpoints }
        }
        return nil
    }
}
