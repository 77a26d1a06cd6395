enum NetworkReader {
    static func read(_ cursor: Cursor) -> Network {
        guard
            let mapping = cursor.mapping(
                "`network: { private: 10.0.0.0/24 }`",
                known: ["private", "ssh", "admin", "open", "vpn", "service", "egress", "metadata"]
            )
        else { return Network() }
        let admin = (mapping["admin"]?.list("a list of outside addresses, such as `admin: [203.0.113.7/32]`") ?? [])
            .compactMap(adminRange)
        let open = mapping["open"]?.list("a list of ports, such as `open: [25, 993, 25565/udp]`") ?? []
        let isMesh = mapping["private"].map { $0.isMapping || $0.node.text == "wireguard" } ?? false
        var network = Network(
            privateRange: mapping["private"].flatMap(isMesh ? meshRange : sharedRange),
            admin: admin.compactMap(AddressRange.init),
            adminIPv6: admin.compactMap(IPv6Range.init),
            open: open.compactMap(self.open),
            vpn: mapping["vpn"]?.list("a list of ports, such as `vpn: [1194/udp]`")?.compactMap(vpnTraffic),
            service: mapping["service"]?.address("one address, such as `service: 10.77.255.1`") ?? Network().service
        )
        network.isMesh = isMesh
        let access = "`ssh: anywhere`, or `ssh: admin` for the addresses under `admin`"
        network.ssh = mapping["ssh"]?.parsed(access, as: "a valid value for `ssh`", by: Network.SSHAccess.init)
        network.egress = mapping["egress"]?.list("a list of ranges, such as `egress: [203.0.113.0/24]`")?.compactMap(
            range
        )
        network.allowsMetadata = mapping["metadata"]?.flag() ?? false
        return network
    }

    private static func sharedRange(_ cursor: Cursor) -> AddressRange? {
        cursor.range("the range the hosts share, such as `private: 10.0.0.0/24`, or `private: wireguard`")
    }

    private static func meshRange(_ cursor: Cursor) -> AddressRange? {
        guard cursor.isMapping else { return AddressRange(Mesh.defaultRange) }
        let example = "`private: { wireguard: 10.79.0.0/16 }`"
        guard let written = cursor.mapping(example, known: ["wireguard"])?.require("wireguard", "use \(example)"),
            let range = written.range(example)
        else { return nil }
        let isPrivate = AddressRange.privateNetworks.contains { $0.overlaps(range) }
        guard isPrivate, (16...28).contains(range.length), !Network.collidesWithDocker(range) else {
            written.fault(
                "`\(range)` is not a valid range for WireGuard",
                "use a private /16 to /28 outside of Docker's \(Network.dockerBridges) and \(Network.dockerOverlays)"
            )
            return nil
        }
        return range
    }

    private static func vpnTraffic(_ cursor: Cursor) -> VPNTraffic? {
        let form =
            "a port with its transport, such as `1194/udp` or `1194/tcp`, or one of `esp`, `gre`, `ipip` and `sit`"
        return cursor.parsed(form, as: "a valid port or protocol of a VPN", by: VPNTraffic.init)
    }

    private static func adminRange(_ cursor: Cursor) -> String? {
        cursor.text(
            "an address or a range, such as `203.0.113.7`, `203.0.113.0/24` or `\"2001:db8:7::/56\"`",
            as: "a range of IPv4 or IPv6 addresses",
            where: { text in AddressRange(text) != nil || IPv6Range(text) != nil }
        )
    }

    private static func range(_ cursor: Cursor) -> AddressRange? {
        cursor.range("an address or a range, such as `203.0.113.7` or `203.0.113.0/24`")
    }

    private static func open(_ cursor: Cursor) -> OpenPorts? {
        guard cursor.isMapping else { return ports(cursor) }
        guard let mapping = cursor.mapping("`{ port: 2222, from: [198.51.100.0/24] }`", known: ["port", "from"]),
            var open = mapping.require("port", "add `port: 2222`").flatMap(ports)
        else { return nil }
        guard let sources = mapping["from"] else { return open }
        let ranges = sources.list("a list of addresses, such as `from: [198.51.100.0/24]`") ?? []
        if ranges.isEmpty {
            sources.fault("the list of allowed addresses is empty", "add at least one address, or leave `from` out")
        }
        open.sources = ranges.compactMap(range)
        return open
    }

    private static func ports(_ cursor: Cursor) -> OpenPorts? {
        let form = "a port from 1 to 65535 such as `25`, `25565/udp`, or a range such as `10000-10100/udp`"
        return cursor.parsed(form, as: "a valid port", by: OpenPorts.init)
    }
}
