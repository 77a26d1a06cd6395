/// The DNS zones that a Cloudflare token can access, in any account.
package struct CloudflareDNS: DNSProvider {
    /// The names in one batch. Cloudflare's free plan allows 200 changes, and nine hosts may have 18 addresses.
    private static let namesPerBatch = 10

    private let client: Cloudflare.Client

    package init(_ client: Cloudflare.Client) { self.client = client }

    package func zones() async throws -> [DNSZone] {
        let active: [Cloudflare.Zone] = try await client.list("/zones", [("status", "active")])
        return active.map { DNSZone(id: $0.id, name: $0.name) }
    }

    package func records(in zone: DNSZone) async throws -> [DNSRecord] {
        let all: [Cloudflare.Record] = try await client.list("/zones/\(zone.id)/dns_records")
        return all.map { item in
            var record = DNSRecord(
                id: item.id,
                name: item.name,
                type: item.type,
                value: item.content,
                comment: item.comment,
                ttl: item.ttl
            )
            record.isProxied = item.proxied
            return record
        }
    }

    package func apply(_ changes: [DNSChange], in zone: DNSZone) async throws {
        for start in stride(from: 0, to: changes.count, by: Self.namesPerBatch) {
            let batch = changes[start...].prefix(Self.namesPerBatch)
            let new = batch.flatMap(Self.additions)
            let old: [Cloudflare.Record] = batch.flatMap(\.removed).map { Self.record($0, isProxied: $0.isProxied) }
            try await client.change(Cloudflare.RecordChanges(old: old, new: new), of: zone.id)
        }
    }

    private static func additions(of change: DNSChange) -> [Cloudflare.Record] {
        change.added.map { Self.record($0, isProxied: change.keepsProxy) }
    }

    private static func record(_ record: DNSRecord, isProxied: Bool) -> Cloudflare.Record {
        var converted = Cloudflare.Record(
            id: record.id,
            type: record.type,
            name: record.name,
            content: record.value,
            proxied: isProxied,
            comment: record.comment
        )
        if !isProxied { converted.ttl = DNSRecord.shortestTTL }
        return converted
    }
}
