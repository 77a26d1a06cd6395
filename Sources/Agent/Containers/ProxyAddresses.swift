/// Decides when a proxy must reload, from the addresses of the other services in its networks.
struct ProxyAddresses {
    /// One service causes at most this many reloads per minute, because each leaves workers that finish their requests.
    private static let reloadLimit = 10

    /// The addresses at the last reload. It starts empty, because the proxy may have resolved its names long ago.
    private var loaded: [String: Set<String>] = [:]
    private var previous: [String: Set<String>] = [:]
    private var reloads: [String: [Int]] = [:]

    /// Returns the services whose new addresses call for a reload now.
    ///
    /// A change counts when it is seen twice in a row. By then, a rolling update has taken its old task out of the DNS.
    /// A service without tasks causes no reload, because nginx refuses a configuration with an unknown name.
    mutating func outdated(by current: [String: Set<String>], atSecond now: Int) -> [String] {
        defer { previous = current }
        // Forget a service without tasks. Reloads fail meanwhile, so its return needs one even at the same address.
        loaded = loaded.filter { current[$0.key] != nil }
        reloads = reloads.mapValues { times in times.filter { now - $0 < 60 } }.filter { !$0.value.isEmpty }
        var services: [String] = []
        for (service, addresses) in current where addresses != loaded[service] {
            let count: Int = reloads[service]?.count ?? 0
            if addresses == previous[service], count < Self.reloadLimit { services.append(service) }
        }
        return services.sorted()
    }

    /// Records a reload for the services that ``outdated(by:atSecond:)`` has just returned.
    mutating func reloaded(for services: [String], atSecond now: Int) {
        for service in services {
            loaded[service] = previous[service]
            reloads[service, default: []].append(now)
        }
    }
}
