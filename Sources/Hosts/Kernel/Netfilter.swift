import Glibc

/// Queries the kernel's nftables state over netlink.
package enum Netfilter {
    private static let families: [Substring: UInt8] = ["inet": 1, "ip": 2, "ip6": 10]

    /// Whether the kernel reports that an nftables table does not exist. Returns false if the query fails.
    ///
    /// - Parameter table: family and name, such as `inet trivet`.
    package static func lacks(_ table: String) -> Bool {
        let words = table.split(separator: " ")
        guard words.count == 2, let family = families[words[0]], words[1].utf8.count < 200 else { return false }
        // 12 is NETLINK_NETFILTER.
        let channel = socket(AF_NETLINK, Int32(SOCK_RAW.rawValue | SOCK_CLOEXEC.rawValue), 12)
        guard channel >= 0 else { return false }
        defer { close(channel) }
        let name = Array(words[1].utf8) + [0]
        // Build the netlink request NFT_MSG_GETTABLE: an `nlmsghdr` header, an `nfgenmsg` header, and the table's name
        // in the attribute NFTA_TABLE_NAME.
        var request: [UInt8] = [0, 0, 0, 0, 1, 10, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0]
        request += [family, 0, 0, 0, UInt8(4 + name.count), 0, 1, 0]
        request += name + repeatElement(0, count: -name.count & 3)
        request[0] = UInt8(request.count)
        var answer = [Int32](repeating: 0, count: 5)
        // The response is ready as soon as `send` returns. Message type 2 is NLMSG_ERROR.
        guard unsafe send(channel, request, request.count, 0) == request.count,
            unsafe recv(channel, &answer, 20, Int32(MSG_DONTWAIT)) == 20
        else { return false }
        return answer[1] & 0xFFFF == 2 && answer[4] == -ENOENT
    }
}
