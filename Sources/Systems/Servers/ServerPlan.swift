package import Estate
package import Planning

/// What is missing of the estate's servers. Pure; it never deletes, and changes no server that is in use but for new volumes.
package struct ServerPlan: Sendable {
    package private(set) var plan: Plan
    package private(set) var orders: [ServerOrder] = []
    /// Differences that stay.
    package private(set) var notes: [String] = []
    /// For a month, of all that is new.
    package private(set) var price = ""

    package static func name(of host: String, in estate: Estate) -> String { "\(host).\(estate.name)" }

    /// - Parameter known: the hosts that had a server before.
    package init(
        _ estate: Estate,
        _ cloud: CloudSpec,
        hosts: [Host],
        servers: [CloudServer],
        catalogue: CloudCatalogue,
        known: Set<String>,
        spareAddresses: [CloudAddress] = [],
        allowsLowMemory: Bool = true
    ) {
        plan = Plan(estate: estate.name, steps: [])
        var sum = 0.0
        for host in hosts {
            guard let spec = host.server else { continue }
            var order = Self.order(for: host, spec, in: estate, cloud, catalogue)
            let offer = catalogue.offer(order.type, at: order.location)
            let server = servers.first { $0.isOwn && $0.host == host.name }
            var obstacle = Self.obstacle(
                to: order,
                server,
                among: servers,
                catalogue,
                isKnown: known.contains(host.name)
            )
            if server == nil {
                let smallType = allowsLowMemory ? nil : Self.lowMemory(of: offer, for: host, of: estate)
                obstacle = obstacle ?? Self.otherZone(of: order, than: servers, orders, catalogue) ?? smallType
            }
            if let obstacle {
                plan.obstacles.append(obstacle.on(host.name))
                continue
            }
            noteDifferences(of: order, from: server, catalogue)
            guard server?.entered ?? -1 < spec.volumes.count else { continue }
            order.name = server?.name ?? order.name
            sum += add(order, completing: server, cloud, catalogue)
        }
        price = catalogue.text(sum)
        notes += spareAddresses.map(\.note)
        notes += servers.filter { $0.isOwn && $0.host.flatMap(estate.host(named:)) == nil }.map {
            "the server \($0.name) is no host of the estate, and costs until `trivet server delete \($0.name)`"
        }
    }

    private static func order(
        for host: Host,
        _ spec: ServerSpec,
        in estate: Estate,
        _ cloud: CloudSpec,
        _ catalogue: CloudCatalogue
    ) -> ServerOrder {
        var order = ServerOrder(
            name: name(of: host.name, in: estate),
            host: host.name,
            type: spec.type ?? cloud.type,
            location: spec.location ?? cloud.location,
            image: cloud.image,
            volumes: spec.volumes
        )
        order.network = estate.network.privateRange.flatMap {
            $0.contains(host.address) ? ServerOrder.PrivateNetwork(range: $0, address: host.address) : nil
        }
        let offer = catalogue.offer(order.type, at: order.location)
        if let image = catalogue.image, image.disk <= offer?.disk ?? 0 { order.image = image.id }
        return order
    }

    private mutating func noteDifferences(of order: ServerOrder, from server: CloudServer?, _ catalogue: CloudCatalogue)
    {
        if let note = catalogue.retirementNote(of: order.type, at: order.location), !notes.contains(note) {
            notes.append(note)
        }
        guard let server else { return }
        let hasSameVolumes = server.volumes.map(\.gigabytes) == Array(order.volumes.prefix(server.volumes.count))
        guard (server.type, server.location) != (order.type, order.location) || !hasSameVolumes else { return }
        notes.append(
            "\(order.host ?? order.name) stays a \(server.type) in \(server.location) with its volumes: the estate file counts for its next server"
        )
    }

    /// Adds an order and its step of the plan.
    ///
    /// - Parameter server: the server that exists already and lacks only volumes or its first login.
    /// - Returns: the monthly price of what is new.
    private mutating func add(
        _ order: ServerOrder,
        completing server: CloudServer?,
        _ cloud: CloudSpec,
        _ catalogue: CloudCatalogue
    ) -> Double {
        let offer = server == nil ? catalogue.offer(order.type, at: order.location) : nil
        let volumes = order.volumes.dropFirst(server?.volumes.count ?? 0)
        let cost = catalogue.price(of: offer, gigabytes: volumes.reduce(0, +))
        var details = volumes.map { "a volume of \($0) GB" }
        if let offer {
            let source = order.image == cloud.image ? "" : " from the prepared image"
            details.insert("\(offer.cores) cores, \(offer.memory) GB, \(cloud.image)\(source)", at: 0)
            details += order.network.map { ["\($0.address) in the private network \($0.range)"] } ?? []
        }
        let summary = server == nil ? "order a \(order.type) in \(order.location)" : "complete it"
        let price = cost > 0 ? ", \(catalogue.text(cost)) a month" : ""
        let change = Change(server == nil ? .create : .change, summary + price, details: details)
        let resource = ResourceID(kind: "server", name: order.name)
        plan.steps.append(
            Plan.Step(host: order.host, system: ServersSystem.name, resource: resource, change: change, stage: 0)
        )
        orders.append(order)
        return cost
    }

    /// The host would be refused only after it has been paid for.
    private static func lowMemory(of offer: CloudCatalogue.Offer?, for host: Host, of estate: Estate) -> Failure? {
        let needed = StorageSystem.memoryNeeded(by: host, of: estate)
        guard let offer, offer.memory < needed else { return nil }
        return Failure(
            .refused,
            "a \(offer.type) has \(offer.memory) GB of memory, and the host needs \(needed) GB",
            next: "write a larger `type`, or add --allow-low-memory"
        )
    }

    /// A server in another zone would be paid for, and could not join the private network.
    private static func otherZone(
        of order: ServerOrder,
        than servers: [CloudServer],
        _ earlier: [ServerOrder],
        _ catalogue: CloudCatalogue
    ) -> Failure? {
        let members =
            servers.filter { $0.isOwn && $0.privateAddress != nil }.map(\.location)
            + earlier.filter { $0.network != nil }.map(\.location)
        guard order.network != nil, let home = members.first, !catalogue.isSameZone(order.location, home) else {
            return nil
        }
        let near = catalogue.zones.keys.filter { catalogue.isSameZone($0, home) }.sorted()
        return Failure(
            .refused,
            "a server in \(order.location) cannot join the private network of the servers in \(home)",
            next: "write a `location` of the same network zone: \(near.joined(separator: ", "))"
        )
    }

    private static func obstacle(
        to order: ServerOrder,
        _ server: CloudServer?,
        among servers: [CloudServer],
        _ catalogue: CloudCatalogue,
        isKnown: Bool
    ) -> Failure? {
        if let server {
            guard let there = server.privateAddress, there != order.network?.address else { return nil }
            return Failure(
                .refused,
                "its server has the private address \(there)",
                next: "write that one as its `address`"
            )
        }
        if servers.contains(where: { $0.name == order.name }) {
            return Failure(
                .refused,
                "the account has a server \(order.name) that Trivet did not make",
                next: "rename that one, or use it: write `ssh:` in the place of `server:`"
            )
        }
        if isKnown {
            return Failure(
                .refused,
                "it had a server, and the account has none for it",
                next:
                    "check that the token is of the right project; `trivet host replace \(order.host ?? "") --new` orders another. If all servers are gone, remove their lines from known_hosts"
            )
        }
        return catalogue.lack(of: order.type, at: order.location).map { Failure(.refused, $0.what, next: $0.next) }
    }

    package struct ImageOrder: Sendable {
        package var server: ServerOrder
        package var summary: String
    }

    /// The server on which an image is made: one fits only servers whose disks are at least as large.
    package static func imageOrder(_ estate: Estate, _ cloud: CloudSpec, _ catalogue: CloudCatalogue) throws
        -> ImageOrder
    {
        guard
            let offer = catalogue.offers.filter({ $0.isAvailable && $0.location == cloud.location }).min(by: {
                ($0.disk, $0.price) < ($1.disk, $1.price)
            })
        else {
            throw Failure(
                .refused,
                "\(cloud.location) has no server to order",
                next: "check `location`, or try again later"
            )
        }
        return ImageOrder(
            server: ServerOrder(
                name: "image.of.\(estate.name)",
                type: offer.type,
                location: offer.location,
                image: cloud.image
            ),
            summary:
                "a \(offer.type) for some minutes, and a snapshot of it for about \(catalogue.text(2 * catalogue.imageGigabytePrice)) a month"
        )
    }
}
