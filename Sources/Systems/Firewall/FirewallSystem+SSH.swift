import Estate

/// The rules that admit SSH.
extension FirewallSystem {
    /// The sets that count each address's connections. If they fill up, further addresses are admitted uncounted.
    static let attemptSets = """
        \tset attempts { type ipv4_addr; flags dynamic, timeout; timeout 5m; size 65535; }
        \tset attempts6 { type ipv6_addr; flags dynamic, timeout; timeout 5m; size 65535; }

        """

    /// Leaves room for Trivet itself, which opens a connection for each running command.
    private static let attemptLimit = "limit rate over 60/minute burst 120 packets"

    /// Each IPv6 range gets its own rule, because nftables refuses an anonymous set whose ranges overlap.
    static func ssh(_ network: Network, ports: [Int]) -> String {
        var rules = (["ip saddr @admin"] + network.adminIPv6.map { "ip6 saddr \($0)" }).map { "\($0) accept" }
        if network.ssh == .anywhere {
            rules += [
                "iifname \(containers) drop",
                "update @attempts { ip saddr \(attemptLimit) } drop",
                // One IPv6 client has a whole /64.
                "update @attempts6 { ip6 saddr & ffff:ffff:ffff:ffff:: \(attemptLimit) } drop",
                "accept",
            ]
        }
        return rules.map { "\t\ttcp dport \(set(ports)) \($0)\n" }.joined()
    }
}
