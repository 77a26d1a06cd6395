extension EstateValidator {
    /// Checks that the hosts of a WireGuard mesh can find each other, and that SSH does not depend on the mesh.
    func mesh() {
        guard estate.network.isMesh, let range = estate.network.privateRange else {
            for written in hosts where written.host.endpoint != nil {
                written.cursor.fault("only WireGuard uses `endpoint`", "remove it, or set `network.private: wireguard`")
            }
            return
        }
        for written in hosts {
            let host = written.host
            if host.server != nil {
                written.ssh.fault(
                    "a cloud server cannot join a WireGuard mesh, because it gets the cloud's private network",
                    "order the server yourself, and give the host its `ssh` login. Only an estate of one host can switch to a range such as `private: 10.0.0.0/24`"
                )
            } else if let inside = outerAddresses(of: host).first(where: range.contains) {
                written.cursor.fault(
                    "`\(inside)` is inside the mesh's range \(range), so the host would depend on the mesh to be reached",
                    "use the host's public address, or another range such as `private: { wireguard: 10.79.0.0/16 }`"
                )
            } else if estate.hosts.contains(where: { $0.endpoint != nil }) {
                privateEndpoint(of: written)
            } else {
                endpoint(of: written)
            }
            derivedAddress(of: written)
        }
    }

    private func outerAddresses(of host: Host) -> [String] {
        let known = estate.publicAddresses(of: host) + [host.endpoint].compactMap(\.self)
        guard case .remote(_, let place, _) = host.ssh else { return known }
        return [place] + known
    }

    /// A host without an endpoint would send from its public address, which the other hosts' firewalls drop.
    private func privateEndpoint(of written: ParsedHost) {
        let remedy = "give it its own address in the provider's private network, such as `endpoint: 10.0.0.2`"
        guard let own = written.host.endpoint else {
            return written.cursor.fault("the host has no `endpoint`, although other hosts have one", remedy)
        }
        guard let twin = estate.hosts.first(where: { $0.endpoint == own }), twin.name != written.host.name else {
            return
        }
        written.cursor.fault("the host has the same `endpoint` as `\(twin.name)`", remedy)
    }

    private func endpoint(of written: ParsedHost) {
        guard hosts.count > 1 else { return }
        let own = estate.publicAddresses(of: written.host)
        let earlier = hosts.prefix { $0.host.name != written.host.name }.map(\.host)
        let remedy = "add the host's own address, such as `public: 203.0.113.11`"
        let areAllKnown = estate.hosts.allSatisfy { !estate.publicAddresses(of: $0).isEmpty }
        if own.isEmpty {
            written.cursor.fault("WireGuard needs the host's public address, and `ssh` does not contain one", remedy)
        } else if let twin = earlier.first(where: { estate.publicAddresses(of: $0).contains(where: own.contains) }) {
            written.cursor.fault("the host has the same public address as `\(twin.name)`", remedy)
        } else if areAllKnown, estate.meshEndpoints == nil, own.allSatisfy(IPv6Range.isAddress) {
            written.cursor.fault(
                "the host has only an IPv6 address, and others have only IPv4",
                "list an address of the same kind under each host's `public`"
            )
        }
    }

    /// Reports a host whose derived address is taken. A written address wins, and so does the earlier host.
    private func derivedAddress(of written: ParsedHost) {
        guard written.address == nil else { return }
        let rivals = hosts.prefix { $0.host.name != written.host.name } + hosts.filter { $0.address != nil }
        guard let other = rivals.first(where: { $0.host.address == written.host.address }) else { return }
        written.cursor.fault(
            "the host's name gives it the address \(written.host.address), which `\(other.host.name)` has",
            "give the newer of the two hosts another `address`"
        )
    }
}
