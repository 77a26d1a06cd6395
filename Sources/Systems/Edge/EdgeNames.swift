import Escaping
import Estate

/// The DNS names that Caddy uses to look up a route's tasks from the agent. `/etc/hosts` repeats the hosts' names.
enum EdgeNames {
    private static let routes = ".route.trivet"
    private static let hosts = ".host.trivet"

    /// Returns a route's SRV name, such as `weather.example.route.trivet.`. The trailing dot bypasses the DNS search
    /// domains. A route with a path is represented by its digest.
    ///
    /// The name also has a digest of the route's guards, so a Caddy with outdated guards finds no tasks.
    static func record(of route: String, rules: EdgeRules) -> String {
        guardLabel(of: route, rules) + label(of: route) + routes + "."
    }

    static func route(ofRecord name: String, in table: RoutingTable) -> RoutingTable.Route? {
        guard name.hasSuffix(routes) else { return nil }
        let asked = String(name.dropLast(routes.count))
        let plain: String = asked.hasBytePrefix("_g") ? (asked.bytes(after: ".") ?? "") : asked
        guard let found = route(ofLabel: plain, in: table) else { return nil }
        return asked == guardLabel(of: found.host, table.rules) + plain ? found : nil
    }

    private static func route(ofLabel asked: String, in table: RoutingTable) -> RoutingTable.Route? {
        guard asked.hasBytePrefix("_") else { return table.routes.first { $0.host == asked } }
        return table.routes.first { label(of: $0.host) == asked }
    }

    private static func label(of route: String) -> String {
        guard route.utf8.contains(UInt8(ascii: "/")) else { return route.replacingBytes("*", with: "_any") }
        return "_p" + String(digest(of: route), radix: 16)
    }

    /// Returns a label and a dot for the guards of the route and of all routes below it, or nothing if there are none.
    private static func guardLabel(of route: String, _ rules: EdgeRules) -> String {
        let key = RouteKey(route)
        var sum: UInt64 = 0
        for (other, options) in rules.routes where options.isGuarded && key.covers(RouteKey(other)) {
            var words: [String] = [other, options.login == nil ? "open" : "login"]
            words += options.allow ?? ["any"]
            words += options.openPaths ?? []
            sum &+= digest(of: words.joined(separator: " "))
        }
        return sum == 0 ? "" : "_g\(String(sum, radix: 16))."
    }

    /// Uses FNV-1a, because it runs for every request. Only the operator chooses the texts.
    private static func digest(of text: String) -> UInt64 {
        var value: UInt64 = 0xCBF2_9CE4_8422_2325
        for byte in text.utf8 { value = (value ^ UInt64(byte)) &* 0x100_0000_01B3 }
        return value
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
