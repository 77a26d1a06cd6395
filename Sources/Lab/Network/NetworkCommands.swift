package import Planning

/// The commands that create and remove a lab's networks. They touch only objects with the lab's number in their name.
package enum NetworkCommands {
    package static func bridge(_ network: LabNetwork, _ side: Side) -> [Command] {
        let bridge = network.bridge(side)
        return [
            ip("link", "add", bridge, "type", "bridge"),
            ip("addr", "add", "\(network.address(LabNetwork.machinePlace, on: side))/24", "dev", bridge),
            ip("link", "set", bridge, "up"),
        ]
    }

    package static func plug(_ host: LabHost) -> [Command] {
        [ip("netns", "add", host.machine), ip("-n", host.machine, "link", "set", "lo", "up")]
            + Side.allCases.flatMap { plug(host, $0) }
            + [
                ip(
                    "-n",
                    host.machine,
                    "route",
                    "add",
                    "default",
                    "via",
                    host.network.machineOutside,
                    "dev",
                    Side.outside.interface,
                    "onlink"
                )
            ]
    }

    private static func address(of host: LabHost, on side: Side) -> String {
        "\(host.network.address(host.place, on: side))/\(side == .outside && host.delivery.hasSingleAddress ? 32 : 24)"
    }

    private static func plug(_ host: LabHost, _ side: Side) -> [Command] {
        let cable = host.cable(side)
        let space = host.machine
        let lengths = side == .inside ? host.network.mtu.map(String.init) : nil
        let shorter = lengths.map {
            [ip("link", "set", cable, "mtu", $0), ip("-n", space, "link", "set", side.interface, "mtu", $0)]
        }
        let pair = [
            ip("link", "add", cable, "type", "veth", "peer", "name", side.interface, "netns", space),
            ip("link", "set", cable, "master", host.network.bridge(side), "up"),
        ]
        guard side == .outside || !host.network.isRented else { return pair }
        return pair + [
            ip("-n", space, "addr", "add", address(of: host, on: side), "dev", side.interface),
            ip("-n", space, "link", "set", side.interface, "up"),
        ] + (shorter ?? [])
    }

    /// Creates a virtual machine's TAP devices. They are named like a container's veth devices, so that the same
    /// commands disconnect both.
    package static func plugTaps(_ host: LabHost) -> [Command] {
        Side.allCases.flatMap { side in
            let mtu = side == .inside ? host.network.mtu : nil
            return [
                ip("tuntap", "add", host.cable(side), "mode", "tap"),
                ip("link", "set", host.cable(side), "mtu", "\(mtu ?? 1500)", "master", host.network.bridge(side), "up"),
            ]
        }
    }

    /// Generates a virtual machine's `/etc/network/interfaces`. It uses `allow-hotplug` as Debian's installer does, so
    /// the addresses may appear after `network-online.target`.
    package static func interfaces(of host: LabHost) -> String {
        let inside = """
            allow-hotplug \(Side.inside.interface)
            iface \(Side.inside.interface) inet static
                address \(host.privateAddress)/24
                mtu \(host.network.mtu ?? 1500)

            """
        return """
            auto lo
            iface lo inet loopback

            \(host.network.isRented ? "" : inside)
            allow-hotplug \(Side.outside.interface)
            iface \(Side.outside.interface) inet static
                address \(address(of: host, on: .outside))
                gateway \(host.network.machineOutside)

            """
    }

    /// Deletes a host's interfaces and then its network namespace, which would linger while any process still uses it.
    package static func unplug(_ host: LabHost) -> [Command] {
        Side.allCases.map { ip("link", "delete", host.cable($0)) } + [ip("netns", "delete", host.machine)]
    }

    package static func removeBridge(_ network: LabNetwork, _ side: Side) -> Command {
        ip("link", "delete", network.bridge(side))
    }

    package static func cable(_ host: LabHost, _ side: Side, up: Bool) -> Command {
        ip("link", "set", host.cable(side), up ? "up" : "down")
    }

    /// Sets up NAT so that lab hosts can reach package mirrors. It replaces the table atomically and is safe to repeat.
    package static func masquerade(_ network: LabNetwork) -> Command {
        let range = network.outsideRange
        let rules = """
            table ip \(network.table) {}
            delete table ip \(network.table)
            table ip \(network.table) {
                chain postrouting {
                    type nat hook postrouting priority srcnat
                    ip saddr \(range) ip daddr != \(range) masquerade
                }
            }

            """
        return Command("nft", ["-f", "-"], input: rules)
    }

    package static func removeMasquerade(_ network: LabNetwork) -> Command {
        Command("nft", ["delete", "table", "ip", network.table])
    }

    /// Blocks private network traffic between pairs of hosts, or unblocks it if `apart` is false. With a custom MTU it
    /// also drops IP fragments, as some hosting providers do.
    package static func links(_ network: LabNetwork, _ pairs: [(LabHost, LabHost)] = [], apart: Bool = true) -> Command
    {
        let table = "bridge \(network.table)"
        let side = network.betweenHosts
        let directions = pairs.flatMap { [($0, $1), ($1, $0)] }
        let sets: KeyValuePairs<String, [String]> = [
            "apart": directions.map { "\"\($0.cable(side))\" . \"\($1.cable(side))\"" },
            // A host with a /32 address sends everything to its gateway, which is this machine.
            "unrouted": directions.map { "\"\($0.cable(side))\" . \(network.address($1.place, on: side))" },
        ]
        var lines = [
            "add table \(table)",
            "add set \(table) apart { type ifname . ifname; }",
            "add chain \(table) links { type filter hook forward priority 0; }",
            "flush chain \(table) links",
            "add rule \(table) links iifname . oifname @apart drop",
            "add set \(table) unrouted { type ifname . ipv4_addr; }",
            "add chain \(table) gateway { type filter hook input priority 0; }",
            "flush chain \(table) gateway",
            "add rule \(table) gateway iifname . ip daddr @unrouted drop",
        ]
        if network.mtu != nil {
            lines.append("add rule \(table) links ip saddr \(network.privateRange) ip frag-off & 0x3fff != 0 drop")
        }
        for (name, elements) in sets where !elements.isEmpty {
            let list = "element \(table) \(name) { \(Set(elements).sorted().joined(separator: ", ")) }"
            // Add the elements before deleting them, because nftables fails to delete a missing element.
            lines += apart ? ["add \(list)"] : ["add \(list)", "delete \(list)"]
        }
        return Command("nft", ["-f", "-"], input: lines.map { $0 + "\n" }.joined())
    }

    package static func showLinks(_ network: LabNetwork) -> Command {
        Command("nft", ["list", "table", "bridge", network.table])
    }

    package static func removeLinks(_ network: LabNetwork) -> Command {
        Command("nft", ["delete", "table", "bridge", network.table])
    }

    /// Adds or deletes iptables rules that accept the lab's traffic, for machines where Docker or a firewall drops
    /// forwarded packets by default.
    package static func forward(_ network: LabNetwork, action: String) -> [Command] {
        Side.allCases.flatMap { side in
            ["-i", "-o"].map { direction in
                Command(
                    "iptables",
                    [
                        "-w", action, "FORWARD", direction, network.bridge(side), "-m", "comment", "--comment",
                        network.table,
                    ]
                        + ["-j", "ACCEPT"]
                )
            }
        }
    }

    /// Prints an interface's state on one line, with its flags in angle brackets.
    package static func show(_ link: String) -> Command { ip("-o", "link", "show", "dev", link) }

    package static func ip(_ words: String...) -> Command { Command("ip", words) }
}
