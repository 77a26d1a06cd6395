import Escaping
import Estate

/// Finds the settings outside the stack's entry that would be errors or false alarms without the stack.
extension StackBelongings {
    private var routes: [RouteKey] { estate.stack(named: name)?.routes.map(\.key) ?? [] }

    mutating func addSettings(in root: YAMLNode) {
        for job in estate.jobs where job.stack == name { add(EstateEntry(["jobs", job.name]), "the job \(job.name)") }
        for watch in root["watch"]?.items ?? [] where isOwn(watch: watch) {
            add(EstateEntry(["watch"], item: watch), "the watch `\(watch["name"]?.text ?? "")`")
        }
        for item in root["edge"]?["internal"]?.items ?? [] where isOwn(hostName: item.text) {
            add(EstateEntry(["edge", "internal"], item: item), "\(item.text ?? "") in `edge.internal`")
        }
        let protect: [String] = ["edge", "cloudflare", "protect"]
        for entry in root.node(at: protect)?.entries ?? [] where isOwn(hostName: entry.key) {
            add(EstateEntry(protect + [entry.key]), "\(entry.key) in `edge.cloudflare.protect`")
        }
        for item in root["network"]?["open"]?.items ?? [] {
            let text: String = item.text ?? item["port"]?.text ?? ""
            guard let ports = OpenPorts(text), isOwn(ports: ports) else { continue }
            add(EstateEntry(["network", "open"], item: item), "the port \(ports) in `network.open`")
        }
        for route in root["edge"]?["routes"]?.entries ?? [] where isOwn(address: route.value["redirect"]?.text) {
            kept.append("the redirect \(route.key) in `edge.routes`, which will lead nowhere")
        }
    }

    private mutating func add(_ entry: EstateEntry, _ title: String) {
        record.entries.append(entry)
        removed.append(title)
    }

    private func isOwn(watch: YAMLNode) -> Bool {
        let fresh: YAMLNode? = watch["fresh"]
        if let volume = fresh?["volume"]?.text { return volume.bytes(before: "/") == name }
        if let database = fresh?["database"]?.text {
            let owners: [[String]] = [["database", "databases", database], ["postgres", "databases", database]]
            return record.entries.contains { owners.contains($0.path) }
        }
        let page: YAMLNode? = watch["http"] ?? fresh?["http"]
        let server: YAMLNode? = watch["tcp"] ?? watch["dns"]
        return isOwn(address: page?.text) || isOwn(hostName: server?.text?.bytes(before: ":"))
    }

    /// Whether the stack serves a URL, and no route of another stack takes precedence.
    private func isOwn(address: String?) -> Bool {
        guard let address else { return false }
        let page = RouteKey((address.bytes(after: "://") ?? address).bytes(before: "?").bytes(before: "#"))
        let wanted = RouteKey(name: page.name.bytes(before: ":").lowercased(), path: page.path)
        guard let best = estate.routeKeys.filter({ $0.covers(wanted) }).min(by: RouteKey.precedes) else { return false }
        return routes.contains(best)
    }

    /// Whether the stack has all routes of a host name.
    private func isOwn(hostName: String?) -> Bool {
        guard let hostName, let ascii = HostName.ascii(hostName) else { return false }
        let all: [RouteKey] = estate.routeKeys.filter { $0.name == ascii }
        return !all.isEmpty && all.allSatisfy { routes.contains($0) }
    }

    private func isOwn(ports: OpenPorts) -> Bool {
        func publishes(_ service: Stack.Service) -> Bool { service.fixedPorts.contains { ports.overlaps($0) } }
        let isShared: Bool = others.flatMap(\.services).contains { publishes($0) || $0.hasHostNetwork }
        let services: [Stack.Service] = own?.services ?? []
        return !isShared && services.contains { publishes($0) || $0.hasHostNetwork }
    }
}
