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

    /// Adds or removes one TXT record, and keeps the other values of its name. The zone may belong to any account.
    ///
    /// - Returns: whether the token can access a zone for the record.
    package func set(_ record: TextRecord, isPresent: Bool) async throws -> Bool {
        let active: [Cloudflare.Zone] = try await list("/zones", [("status", "active")])
        let zoneName = record.zone(among: active.map(\.name))
        guard let zone = active.first(where: { $0.name == zoneName }) else { return false }
        let existing = try await records(of: zone.id, name: record.name).filter { $0.content == record.content }
        if isPresent, existing.isEmpty {
            var new = Cloudflare.Record(
                type: "TXT",
                name: record.name,
                content: record.content,
                proxied: false,
                comment: nil
            )
            new.ttl = 60
            try await change(Cloudflare.RecordChanges(new: [new]), of: zone.id)
        } else if !isPresent, !existing.isEmpty {
            try await change(Cloudflare.RecordChanges(old: existing), of: zone.id)
        }
        return true
    }

    /// Applies all changes of a batch, or none.
    package func change(_ changes: Cloudflare.RecordChanges, of zone: String) async throws {
        try await perform(.post, "/zones/\(zone)/dns_records/batch", changes)
    }
}
