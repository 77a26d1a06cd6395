/// Finds the services that no visitor waits for. See docs/internals/failover.md, "Routes first".
enum BackgroundServices {
    /// Returns the names of a stack's background services. A stack without routes has none, because other stacks may
    /// depend on it.
    static func names(among services: [ServiceConversion]) -> Set<String> {
        guard services.contains(where: { !$0.routes.isEmpty }) else { return [] }
        var needs: [String: [String]] = [:]
        for service in services {
            let declared: [String] = service.needs.map(\.service)
            needs[service.name] = declared + Array(service.namedHosts)
        }
        // The empty name stands for the visitors.
        needs[""] = services.filter(\.mayServeRequests).map(\.name)
        return Set(services.map(\.name)).subtracting(Stack.needs(of: "", in: needs))
    }
}

extension ServiceConversion {
    /// Whether the service looks like a server or a data store. Applications often use those without `depends_on`.
    fileprivate var mayServeRequests: Bool {
        let hasPorts: Bool = !routes.isEmpty || !ports.isEmpty || cursor.node["expose"] != nil
        let networks: [YAMLValue.Entry] = output["networks"]?.entries ?? []
        let hasAliases: Bool = networks.contains { $0.value["aliases"] != nil }
        return hasPorts || hasAliases || !usedVolumes.isEmpty
    }
}
