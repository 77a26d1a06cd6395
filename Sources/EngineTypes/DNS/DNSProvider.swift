/// A service that hosts DNS zones.
package protocol DNSProvider: Sendable {
    /// Lists the zones that the token can access.
    func zones() async throws -> [DNSZone]
    func records(in zone: DNSZone) async throws -> [DNSRecord]
    /// Makes the changes in order. A name that has records before and after a change is never without any.
    func apply(_ changes: [DNSChange], in zone: DNSZone) async throws
}

package struct DNSZone: Sendable, Hashable {
    package var id: String
    package var name: String

    package init(id: String, name: String) {
        self.id = id
        self.name = name
    }

    package func contains(_ other: String) -> Bool { other == name || other.hasSuffix(".\(name)") }
}

extension [DNSZone] {
    /// Returns the most specific zone that contains a name.
    package func zone(of name: String) -> DNSZone? {
        filter { $0.contains(name) }.max { $0.name.utf8.count < $1.name.utf8.count }
    }
}

/// A DNS record. Names are complete, and have no final dot.
package struct DNSRecord: Sendable, Equatable {
    /// The time for which resolvers may keep Trivet's records, in seconds. Neither provider allows less.
    package static let shortestTTL = 60

    package var id: String?
    package var name: String
    package var type: String
    package var value: String
    package var comment: String?
    package var ttl: Int?
    /// Whether Cloudflare's proxy stands in front of the record.
    package var isProxied = false

    package init(id: String? = nil, name: String, type: String, value: String, comment: String?, ttl: Int?) {
        self.id = id
        self.name = name
        self.type = type
        self.value = value
        self.comment = comment
        self.ttl = ttl
    }

    package var isAddress: Bool { type == "A" || type == "AAAA" }
    package var isAlias: Bool { type == "CNAME" }

    /// The host name that a CNAME, MX, NS or SRV record leads to.
    package var target: String? {
        ["CNAME", "MX", "NS", "SRV"].contains(type) ? value.split(separator: " ").last?.lowercased() : nil
    }
}

/// A change to the records of one name.
package struct DNSChange: Sendable, Equatable {
    package var name: String
    /// All records that the name has now.
    package var present: [DNSRecord]
    package var removed: [DNSRecord]
    package var added: [DNSRecord]

    package init(name: String, present: [DNSRecord], removed: [DNSRecord], added: [DNSRecord]) {
        self.name = name
        self.present = present
        self.removed = removed
        self.added = added
    }

    package var result: [DNSRecord] { present.filter { !removed.contains($0) } + added }

    /// Whether the new records get Cloudflare's proxy, because somebody has turned it on for Trivet's other records.
    /// The proxy of a foreign record is not kept, because its settings suit another server. With Cloudflare's mode
    /// Flexible, the edge's redirect to HTTPS would loop.
    package var keepsProxy: Bool {
        added.contains { new in present.contains { $0.isProxied && $0.comment == new.comment } }
    }

    /// Whether visitors stop passing through Cloudflare's proxy.
    package var endsProxy: Bool {
        removed.contains(where: \.isProxied) && !keepsProxy && !result.contains(where: \.isProxied)
    }
}
