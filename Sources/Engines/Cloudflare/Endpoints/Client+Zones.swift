extension Cloudflare.Client {
    /// Lists the account's DNS zones that the API token can access.
    package func zones() async throws -> [Cloudflare.Zone] {
        let found: [Cloudflare.Zone] = try await list("/zones")
        return found.filter { $0.account.id == account }
    }

    /// Lists the DNS records with exactly this comment. Cloudflare's filter matches a prefix and ignores case, so the
    /// results are filtered again.
    package func records(of zone: String, comment: String) async throws -> [Cloudflare.Record] {
        let found: [Cloudflare.Record] = try await list(
            "/zones/\(zone)/dns_records",
            [("comment.startswith", comment)]
        )
        return found.filter { $0.comment == comment }
    }

    package func records(of zone: String, name: String) async throws -> [Cloudflare.Record] {
        try await list("/zones/\(zone)/dns_records", [("name.exact", name)])
    }

    /// Applies a batch of DNS record changes atomically.
    package func change(_ changes: Cloudflare.RecordChanges, of zone: String) async throws {
        try await perform(.post, "/zones/\(zone)/dns_records/batch", changes)
    }
}
