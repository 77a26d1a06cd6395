/// The DNS names that Caddy uses to look up a route's tasks from the agent. No other resolver knows them.
enum EdgeNames {
    private static let routes = ".route.trivet"
    private static let hosts = ".host.trivet"

    /// Returns a route's SRV name, such as `weather.example.route.trivet.`. The trailing dot bypasses the DNS search
    /// domains.
    static func record(of host: String) -> String {
        host.split(separator: "*", omittingEmptySubsequences: false).joined(separator: "_any") + routes + "."
    }

    static func host(ofRecord name: String) -> String? {
        guard name.hasSuffix(routes) else { return nil }
        let host = name.dropLast(routes.count)
        return host.hasPrefix("_any") ? "*" + host.dropFirst(4) : String(host)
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
