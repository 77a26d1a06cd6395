import Escaping

/// A port that a service publishes in host mode. Trivet does not use Swarm's routing mesh.
package struct ServicePort {
    package var target: Int
    /// The host port, or 0 to let Docker choose one.
    package var published = 0
    /// The protocol: `tcp`, `udp` or `sctp`.
    package var transport = "tcp"
    /// The host address that the Compose file binds the port to, without brackets. It is empty if the file names none.
    var address = ""
    var cursor: Cursor

    var isLocal: Bool { Self.isLoopback(address) }
    /// The entry under `ports` that the port comes from. All ports of a range share it.
    package var definition: YAMLNode { cursor.node }
    /// The port in Compose's short syntax.
    package var shortForm: String { "\(Self.prefix(for: address))\(published):\(target)/\(transport)" }

    /// The host port and its protocol. It is meaningful only if `published` is not 0.
    package var onHost: OpenPorts { OpenPorts(published...published, transport) }

    var rendered: YAMLValue {
        var port = YAMLValue.mapping([.init(key: "target", value: .number(String(target)))])
        if published != 0 { port["published"] = .number(String(published)) }
        port["protocol"] = .text(transport)
        port["mode"] = .text("host")
        return port
    }
}

extension ServiceConversion {
    func ports(_ cursor: Cursor?) {
        var entries: [[ServicePort]] = []
        for item in cursor?.list("a list of ports, such as `- \"8080:80\"`") ?? [] {
            let new = item.isMapping ? longPort(item) : shortPorts(item)
            guard item.faults.spend(new.count, of: .ports, at: item.position) else { return }
            entries.append(new)
        }
        // `trivet add` must see every entry, because it removes those that a route replaces.
        for entry in stack.isBeingAdded ? entries : withOneHostPortEach(entries) {
            reportReachability(entry)
            ports += entry
        }
        if !ports.isEmpty, usedNetworks.contains("host") {
            cursor?.fault(
                "a service on the host's network cannot publish ports",
                "remove `ports`, or `network_mode: host`"
            )
        }
        let hosts = stack.estate.hosts.count
        guard hosts > 0, let replicas, replicas > hosts, let first = published.first else { return }
        let limit = "\(hosts) host\(hosts == 1 ? "" : "s")"
        first.cursor.fault(
            "\(replicas) replicas cannot all publish port \(first.published) on \(limit)",
            "use a route instead of a fixed port, or at most \(hosts) replica\(hosts == 1 ? "" : "s")"
        )
    }

    /// Publishes each container port that a route or metrics endpoint needs on a random host port, unless it is already
    /// published.
    func addOwnPorts() {
        let wanted = Set(routes.map(\.port) + [metrics?.port].compactMap(\.self)).sorted()
        if !wanted.isEmpty, usedNetworks.contains("host") {
            let what = routes.isEmpty ? "metrics" : "a route"
            cursor.mappingValue("network_mode")?.fault(
                "a service with `network_mode: host` cannot have \(what)",
                "remove `network_mode`, or \(routes.isEmpty ? "`metrics`" : "the route") in the estate file"
            )
            return
        }
        for port in wanted
        where !ports.contains(where: { $0.target == port && $0.transport == "tcp" }) {
            ports.append(ServicePort(target: port, cursor: cursor))
        }
    }

    private func longPort(_ cursor: Cursor) -> [ServicePort] {
        let known = ["target", "published", "protocol", "mode", "host_ip", "name", "app_protocol"]
        guard let mapping = cursor.mapping("`{ target: 80, published: 8080 }`", known: known),
            let target = mapping.require("target", "add `target: 80`")?.port("a port from 1 to 65535")
        else { return [] }
        _ = mapping["mode"]?.choice(inAnyCase: ["host", "ingress"])
        let published =
            mapping["published"].map {
                $0.text("a port")?.isEmpty == false ? $0.port("one port from 1 to 65535") ?? 0 : 0
            } ?? 0
        let transport = mapping["protocol"]?.choice(inAnyCase: ["tcp", "udp", "sctp"]) ?? "tcp"
        let address = Self.withoutBrackets(mapping["host_ip"]?.text("an address") ?? "")
        return [
            ServicePort(target: target, published: published, transport: transport, address: address, cursor: cursor)
        ]
    }

    /// Parses Compose's short port syntax, `[[address:]published:]target[/protocol]`. Ports may be ranges.
    private func shortPorts(_ cursor: Cursor) -> [ServicePort] {
        guard let text = cursor.text("`\"8080:80\"`") else { return [] }
        let halves = text.splitBytes(at: "/", keepingEmpty: true)
        let transport = halves.count == 2 ? halves[1].lowercased() : "tcp"
        var parts = halves[0].split(separator: ":", omittingEmptySubsequences: false).map(String.init)
        let targets = Self.range(parts.popLast() ?? "")
        let published = parts.popLast() ?? ""
        if let target = targets.first, targets.count == 1, Self.range(published).count > 1 {
            cursor.fault(
                "several host ports are mapped to container port \(target)",
                "use one of them: `\"\(Self.range(published)[0]):\(target)\"`"
            )
            return []
        }
        guard halves.count <= 2, ["tcp", "udp", "sctp"].contains(transport), !targets.isEmpty,
            published.isEmpty || Self.range(published).count == targets.count
        else {
            cursor.fault(
                "`\(text)` is not a valid port",
                "use `\"8080:80\"`: the host's port, then the container's, each from 1 to 65535"
            )
            return []
        }
        guard !published.isEmpty else {
            return targets.map { ServicePort(target: $0, transport: transport, cursor: cursor) }
        }
        let address = Self.withoutBrackets(parts.joined(separator: ":"))
        return zip(targets, Self.range(published)).map {
            ServicePort(target: $0, published: $1, transport: transport, address: address, cursor: cursor)
        }
    }

    private static func withoutBrackets(_ address: String) -> String { address.splitBytes(atAnyOf: "[]").joined() }

    private static func range(_ text: String) -> [Int] {
        let ends = text.split(separator: "-", omittingEmptySubsequences: false).map { Names.port(String($0)) }
        guard let first = ends.first ?? nil else { return [] }
        guard ends.count == 2 else { return ends.count == 1 ? [first] : [] }
        guard let last = ends[1], first <= last, last - first < 1000 else { return [] }
        return Array(first...last)
    }
}

extension ServicePort {
    package static func isLoopback(_ address: String) -> Bool {
        address.hasBytePrefix("127.") || ["localhost", "::1"].contains(address)
    }

    /// Whether a port that is bound to this address is out of the Internet's reach.
    package static func isPrivate(_ address: String) -> Bool {
        guard !["", "::"].contains(address) else { return false }
        guard AddressRange.address(address) == nil else { return AddressRange.isUnroutable(address) }
        let isGlobalIPv6 = address.containsBytes(":") && (address.hasBytePrefix("2") || address.hasBytePrefix("3"))
        return !isGlobalIPv6
    }

    /// Returns the text that precedes the host port in Compose's short syntax.
    package static func prefix(for address: String) -> String {
        guard !address.isEmpty else { return "" }
        return address.containsBytes(":") ? "[\(address)]:" : "\(address):"
    }
}
