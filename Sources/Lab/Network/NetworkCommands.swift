package import Planning

/// The commands that lay and take away a lab's network. Every one names only what carries the lab's number.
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
            + [ip("-n", host.machine, "route", "add", "default", "via", host.network.machineOutside)]
    }

    private static func plug(_ host: LabHost, _ side: Side) -> [Command] {
        let cable = host.cable(side)
        let space = host.machine
        let lengths = side == .inside ? host.network.mtu.map(String.init) : nil
        let shorter = lengths.map {
            [ip("link", "set", cable, "mtu", $0), ip("-n", space, "link", "set", side.interface, "mtu", $0)]
        }
        return [
            ip("link", "add", cable, "type", "veth", "peer", "name", side.interface, "netns", space),
            ip("link", "set", cable, "master", host.network.bridge(side), "up"),
            ip("-n", space, "addr", "add", "\(host.network.address(host.place, on: side))/24", "dev", side.interface),
            ip("-n", space, "link", "set", side.interface, "up"),
        ] + (shorter ?? [])
    }

    /// Creates a virtual machine's cables. They have the same names as a container's, so cutting them works alike.
    package static func plugTaps(_ host: LabHost) -> [Command] {
        Side.allCases.flatMap { side in
            let mtu = side == .inside ? host.network.mtu : nil
            return [
                ip("tuntap", "add", host.cable(side), "mode", "tap"),
                ip("link", "set", host.cable(side), "mtu", "\(mtu ?? 1500)", "master", host.network.bridge(side), "up"),
            ]
        }
    }

    /// A virtual machine's `/etc/network/interfaces`. With `allow-hotplug`, as Debian's installer writes it, the addresses may come
    /// after `network-online.target`.
    package static func interfaces(of host: LabHost) -> String {
        """
        auto lo
        iface lo inet loopback

        allow-hotplug \(Side.inside.interface)
        iface \(Side.inside.interface) inet static
            address \(host.privateAddress)/24
            mtu \(host.network.mtu ?? 1500)

        allow-hotplug \(Side.outside.interface)
        iface \(Side.outside.interface) inet static
            address \(host.outsideAddress)/24
            gateway \(host.network.machineOutside)

        """
    }

    /// The cables go first: a namespace lingers for as long as any process of it does.
    package static func unplug(_ host: LabHost) -> [Command] {
        Side.allCases.map { ip("link", "delete", host.cable($0)) } + [ip("netns", "delete", host.machine)]
    }

    package static func removeBridge(_ network: LabNetwork, _ side: Side) -> Command {
        ip("link", "delete", network.bridge(side))
    }

    package static func cable(_ host: LabHost, _ side: Side, up: Bool) -> Command {
        ip("link", "set", host.cable(side), up ? "up" : "down")
    }

    /// Hosts reach package archives through the machine. Whole in one transaction, so it may be loaded again.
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

    /// Drops what two hosts say to each other over the private network, or lets it through again. On a network with shorter packets
    /// than usual no part of a packet gets through either, as at some hosters.
    package static func links(_ network: LabNetwork, _ pairs: [(LabHost, LabHost)] = [], apart: Bool = true) -> Command
    {
        let table = "bridge \(network.table)"
        let elements = Set(
            pairs.flatMap { one, other in
                [(one, other), (other, one)].map { "\"\($0.cable(.inside))\" . \"\($1.cable(.inside))\"" }
            }
        ).sorted()
        var lines = [
            "add table \(table)",
            "add set \(table) apart { type ifname . ifname; }",
            "add chain \(table) links { type filter hook forward priority 0; }",
            "flush chain \(table) links",
            "add rule \(table) links iifname . oifname @apart drop",
        ]
        if network.mtu != nil {
            lines.append("add rule \(table) links ip saddr \(network.privateRange) ip frag-off & 0x3fff != 0 drop")
        }
        if !elements.isEmpty {
            let list = "element \(table) apart { \(elements.joined(separator: ", ")) }"
            // What is not there could not be deleted.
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

    /// Where Docker or a firewall on the machine drops what it does not know, the lab's traffic needs a word of its own.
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

    /// One line, with the interface's flags in angle brackets.
    package static func show(_ link: String) -> Command { ip("-o", "link", "show", "dev", link) }

    package static func ip(_ words: String...) -> Command { Command("ip", words) }
}
