package import Systems
import Engines
import Estate
import FoundationEssentials

extension HetznerCloud {
    #if arch(arm64)
    private static let architecture: JSONValue = "arm"
    #else
    private static let architecture: JSONValue = "x86"
    #endif

    var own: [(String, String)] { [("label_selector", "trivet=\(estate)")] }

    package func servers(named names: [String]) async throws -> [CloudServer] {
        try await persisting("listing the servers", attempts: 1) {
            async let listed = client.list("volumes", own)
            let all = try await client.list("servers")
            let volumes = try await listed
            return all.map { server($0, volumes) }.filter { $0.isOwn || names.contains($0.name) }
        }
    }

    package func catalogue() async throws -> CloudCatalogue {
        try await persisting("reading the prices", attempts: 1) {
            async let (types, images, locations) = (client.list("server_types"), images(), client.list("locations"))
            let pricing = try await client.call(.get, "/pricing")["pricing"]
            let offers = try await types.filter { $0["architecture"] == Self.architecture }.flatMap(Self.offers)
            let zones = try await locations.reduce(into: [String: String]()) { zones, location in
                zones[location["name"].text ?? ""] = location["network_zone"].text
            }
            let addresses = pricing["primary_ips"].items.first { $0["type"] == "ipv4" }?["prices"].items ?? []
            let image = try await images.filter { Hetzner.Status(of: $0) == .available }.max {
                $0["created"].text ?? "" < $1["created"].text ?? ""
            }
            return CloudCatalogue(
                offers: offers,
                currency: pricing["currency"].text ?? "",
                gigabytePrice: pricing["volume"]["price_per_gb_month"].gross,
                imageGigabytePrice: pricing["image"]["price_per_gb_month"].gross,
                zones: zones,
                addressPrices: addresses.reduce(into: [:]) {
                    $0[$1["location"].text ?? ""] = $1["price_monthly"].gross
                },
                image: image.map { CloudCatalogue.PreparedImage(id: $0.id, disk: $0["disk_size"].whole) }
            )
        }
    }

    /// A retired type may still be called available, so its date decides too.
    private static func offers(of type: JSONValue) -> [CloudCatalogue.Offer] {
        type["prices"].items.map { price in
            let place = type["locations"].items.first { $0["name"] == price["location"] }
            let retirement = place?["deprecation"]["unavailable_after"].text.map { String($0.prefix(10)) }
            let isRetired = retirement.map { $0 <= Date().ISO8601Format().prefix(10) } ?? false
            return CloudCatalogue.Offer(
                type: type["name"].text ?? "",
                location: price["location"].text ?? "",
                cores: type["cores"].whole,
                memory: type["memory"].whole,
                disk: type["disk"].whole,
                price: price["price_monthly"].gross,
                isAvailable: place != nil && place?["available"] != false && !isRetired,
                retirement: retirement,
                isRetired: isRetired
            )
        }
    }

    package func spareAddresses() async throws -> [CloudAddress] {
        try await persisting("listing the public addresses", attempts: 1) {
            try await client.list("primary_ips", own).filter { $0["assignee_id"] == .null }.map { found in
                CloudAddress(id: found.id, name: found["name"].text ?? "", address: found["ip"].text ?? "")
            }
        }
    }

    func images() async throws -> [JSONValue] {
        try await client.list("images", own + [("type", "snapshot")]).filter {
            $0["labels"]["base"].text == spec.image && $0["architecture"] == Self.architecture
        }
    }

    func server(_ id: String) async throws -> CloudServer {
        try await server(client.call(.get, "/servers/\(id)")["server"], client.list("volumes", own))
    }

    private func server(_ found: JSONValue, _ volumes: [JSONValue]) -> CloudServer {
        let labels = found["labels"]
        return CloudServer(
            id: found.id,
            name: found["name"].text ?? "",
            host: labels["host"].text,
            isOwn: labels["trivet"].text == estate,
            type: found["server_type"]["name"].text ?? "",
            location: found["location"]["name"].text ?? "",
            state: found["status"].text ?? "",
            address: found["public_net"]["ipv4"]["ip"].text.flatMap { AddressRange.address($0) == nil ? nil : $0 },
            privateAddress: found["private_net"].items.first?["ip"].text,
            volumes: volumes.filter { $0["server"] == found["id"] }.sorted {
                $0["id"].integer ?? 0 < $1["id"].integer ?? 0
            }.map {
                CloudServer.Volume(id: $0.id, gigabytes: $0["size"].whole, device: $0["linux_device"].text ?? "")
            },
            nonce: labels["nonce"].text ?? "",
            entered: labels["entered"].text.flatMap { Int($0) }
        )
    }
}

extension JSONValue {
    var id: String { "\(self["id"].integer ?? 0)" }

    fileprivate var whole: Int { Int(Int32(clamping: integer ?? 0)) }

    fileprivate var gross: Double { self["gross"].text.flatMap { Double($0) } ?? 0 }
}
