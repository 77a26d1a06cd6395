import Escaping

/// The DNS names that Caddy uses to look up a route's tasks from the agent. No other resolver knows them.
enum EdgeNames {
    private static let routes = ".route.trivet"
    private static let hosts = ".host.trivet"

    /// Returns a route's SRV name, such as `weather.example.route.trivet.`. The trailing dot bypasses the DNS search
    /// domains. A route with a path is represented by its digest.
    static func record(of route: String) -> String { label(of: route) + routes + "." }

    static func route(ofRecord name: String, in table: RoutingTable) -> RoutingTable.Route? {
        guard name.hasSuffix(routes) else { return nil }
        let asked = String(name.dropLast(routes.count))
        guard asked.hasBytePrefix("_") else { return table.routes.first { $0.host == asked } }
        return table.routes.first { label(of: $0.host) == asked }
    }

    private static func label(of route: String) -> String {
        guard route.utf8.contains(UInt8(ascii: "/")) else { return route.replacingBytes("*", with: "_any") }
        // This runs for every request, so it uses FNV-1a. Only the operator chooses the routes.
        var digest: UInt64 = 0xCBF2_9CE4_8422_2325
        for byte in route.utf8 { digest = (digest ^ UInt64(byte)) &* 0x100_0000_01B3 }
        return "_p" + String(digest, radix: 16)
    }

    /// Encodes an IP address as a name such as `10-0-0-1.host.trivet`, because an SRV target cannot be an address.
    static func name(of address: String) -> String {
        String(address.map { $0 == "." ? "-" : $0 }) + hosts
    }

    static func address(ofName name: String) -> [UInt8]? {
        guard name.hasSuffix(hosts) else { return nil }
        let parts = name.dropLast(hosts.count).split(separator: "-").compactMap { UInt8($0) }
        return parts.count == 4 ? parts : nil
    }
}
