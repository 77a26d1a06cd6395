import Engines
import Estate
import FoundationEssentials
import Hosts
import Planning
package import Systems

extension HetznerCloud {
    /// The query that selects the resources of this estate.
    var own: [(String, String)] { [("label_selector", "trivet=\(estate)")] }

    package func servers(named names: [String]) async throws -> [CloudServer] {
        try await withRetries("listing the servers", attempts: 1) {
            async let listed = client.list("volumes", own)
            let all = try await client.list("servers")
            let volumes = try await listed
            return all.map { server($0, volumes) }.filter { $0.isOwn || names.contains($0.name) }
        }
    }

    package func catalogue() async throws -> CloudCatalogue {
        try await withRetries("reading the prices", attempts: 1) {
            // One child task sends these three requests in turn.
            async let (types, images, locations) = (client.list("server_types"), images(), client.list("locations"))
            let pricing = try await client.call(.get, "/pricing")["pricing"]
            let offers = try await types.flatMap(Self.offers)
            let zones = try await locations.reduce(into: [String: String]()) { zones, location in
                zones[location["name"].text ?? ""] = location["network_zone"].text
            }
            let addresses = pricing["primary_ips"].items.first { $0["type"] == "ipv4" }?["prices"].items ?? []
            let prepared = Self.newestImages(among: try await images)
            var catalogue = CloudCatalogue(
                offers: offers,
                currency: pricing["currency"].text ?? "",
                supportedProcessors: HostPrograms.installed.processors
            )
            catalogue.gigabytePrice = pricing["volume"]["price_per_gb_month"].grossPrice
            catalogue.imageGigabytePrice = pricing["image"]["price_per_gb_month"].grossPrice
            catalogue.zones = zones
            catalogue.addressPrices = addresses.reduce(into: [:]) { prices, address in
                prices[address["location"].text ?? ""] = address["price_monthly"].grossPrice
            }
            catalogue.images = prepared
            return catalogue
        }
    }

    private static func newestImages(among images: [JSONValue]) -> [Processor: CloudCatalogue.PreparedImage] {
        let available = images.filter { Hetzner.Status(of: $0) == .available }
        var newest: [Processor: CloudCatalogue.PreparedImage] = [:]
        for image in available.sorted(by: { ($0["created"].text ?? "") < ($1["created"].text ?? "") }) {
            guard let processor = processor(of: image) else { continue }
            newest[processor] = CloudCatalogue.PreparedImage(id: image.id, disk: image["disk_size"].clampedInt)
        }
        return newest
    }

    /// Returns the processor of a server type or an image, or nil if Trivet does not know it.
    private static func processor(of resource: JSONValue) -> Processor? {
        switch resource["architecture"].text {
        case "x86": .amd64
        case "arm": .arm64
        default: nil
        }
    }

    /// Returns a server type's offer for each location. The API may list a retired type as available, so this also
    /// checks the retirement date.
    private static func offers(of type: JSONValue) -> [CloudCatalogue.Offer] {
        guard let processor = processor(of: type) else { return [] }
        let dateLength = "YYYY-MM-DD".count
        let today = Date().ISO8601Format().prefix(dateLength)
        return type["prices"].items.map { price in
            let place = type["locations"].items.first { $0["name"] == price["location"] }
            let retirement = place?["deprecation"]["unavailable_after"].text.map { String($0.prefix(dateLength)) }
            let isRetired = retirement.map { $0 <= today } ?? false
            var offer = CloudCatalogue.Offer(
                type: type["name"].text ?? "",
                location: price["location"].text ?? "",
                processor: processor,
                cores: type["cores"].clampedInt,
                memory: type["memory"].clampedInt,
                disk: type["disk"].clampedInt,
                price: price["price_monthly"].grossPrice
            )
            offer.isAvailable = place != nil && place?["available"] != false && !isRetired
            offer.retirement = retirement
            offer.isRetired = isRetired
            return offer
        }
    }

    package func spareAddresses() async throws -> [CloudAddress] {
        try await withRetries("listing the public addresses", attempts: 1) {
            try await client.list("primary_ips", own).filter { $0["assignee_id"] == .null }.map { found in
                CloudAddress(id: found.id, name: found["name"].text ?? "", address: found["ip"].text ?? "")
            }
        }
    }

    /// The estate's snapshots that were prepared from its base image.
    func images() async throws -> [JSONValue] {
        try await client.list("images", own + [("type", "snapshot")]).filter { image in
            image["labels"]["base"].text == spec.image
        }
    }

    func server(_ id: String) async throws -> CloudServer {
        try await server(client.call(.get, "/servers/\(id)")["server"], client.list("volumes", own))
    }

    private func server(_ found: JSONValue, _ volumes: [JSONValue]) -> CloudServer {
        let labels = found["labels"]
        var server = CloudServer(
            id: found.id,
            name: found["name"].text ?? "",
            type: found["server_type"]["name"].text ?? "",
            location: found["location"]["name"].text ?? "",
            state: found["status"].text ?? ""
        )
        server.host = labels["host"].text
        server.isOwn = labels["trivet"].text == estate
        server.address = found["public_net"]["ipv4"]["ip"].text.flatMap { text in
            AddressRange.address(text) == nil ? nil : text
        }
        server.privateAddress = found["private_net"].items.first?["ip"].text
        server.volumes = Self.volumes(volumes, attachedTo: found)
        server.nonce = labels["nonce"].text ?? ""
        server.entered = labels["entered"].text.flatMap { Int($0) }
        return server
    }

    private static func volumes(_ all: [JSONValue], attachedTo server: JSONValue) -> [CloudServer.Volume] {
        let attached = all.filter { $0["server"] == server["id"] }
        let byID = attached.sorted { left, right in (left["id"].integer ?? 0) < (right["id"].integer ?? 0) }
        return byID.map { volume in
            CloudServer.Volume(
                id: volume.id,
                gigabytes: volume["size"].clampedInt,
                device: volume["linux_device"].text ?? ""
            )
        }
    }
}

extension JSONValue {
    var id: String { "\(self["id"].integer ?? 0)" }

    fileprivate var clampedInt: Int { Int(Int32(clamping: integer ?? 0)) }

    /// A price including VAT. The API sends it as a string.
    fileprivate var grossPrice: Double { self["gross"].text.flatMap { Double($0) } ?? 0 }
}
