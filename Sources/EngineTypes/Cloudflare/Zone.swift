extension Cloudflare {
    package struct Zone: Decodable, Sendable, Equatable {
        enum CodingKeys: String, CodingKey {
            case id, name, status, account
            case servers = "name_servers"
        }
        package struct Account: Decodable, Sendable, Equatable { package var id: String }
        package var id: String
        package var name: String
        package var status: ZoneState
        package var account: Account
        package var servers: [String]?
    }

    /// A DNS record.
    package struct Record: Codable, Sendable, Equatable {
        package var id: String?
        package var type: String
        package var name: String
        package var content: String
        package var proxied: Bool
        package var ttl: Int
        package var comment: String?

        package init(id: String? = nil, type: String, name: String, content: String, proxied: Bool, comment: String?) {
            self.id = id
            self.type = type
            self.name = name
            self.content = content
            self.proxied = proxied
            ttl = 1
            self.comment = comment
        }

        private enum Keys: String, CodingKey { case id, type, name, content, proxied, ttl, comment }

        /// Decodes missing fields as defaults. Cloudflare omits `proxied` for record types that cannot be proxied.
        package init(from decoder: any Decoder) throws {
            let values = try decoder.container(keyedBy: Keys.self)
            id = try values.decodeIfPresent(String.self, forKey: .id)
            type = try values.decode(String.self, forKey: .type)
            name = try values.decode(String.self, forKey: .name)
            content = try values.decodeIfPresent(String.self, forKey: .content) ?? ""
            proxied = try values.decodeIfPresent(Bool.self, forKey: .proxied) ?? false
            ttl = try values.decodeIfPresent(Int.self, forKey: .ttl) ?? 1
            comment = try values.decodeIfPresent(String.self, forKey: .comment)
        }
    }

    /// A batch of DNS record changes. Cloudflare stores all or none, but its name servers learn of each separately.
    package struct RecordChanges: Encodable, Sendable, Equatable {
        struct Gone: Encodable, Sendable, Equatable { var id: String }
        var deletes: [Gone] = []
        var puts: [Record] = []
        var posts: [Record] = []

        /// Replaces the old records with the new ones. A new record overwrites an old one of its name and type, because
        /// a resolver would remember a moment without any.
        package init(old: [Record] = [], new: [Record] = []) {
            var spare = old
            // A record with the same content goes first, because Cloudflare refuses duplicates within a batch too.
            let changed = overwrite(&spare, with: new) { $0.content == $1.content }
            let added = overwrite(&spare, with: changed) { _, _ in true }
            posts = added
            deletes = spare.compactMap(\.id).map(Gone.init)
        }

        /// - Returns: the new records for which no old one was left.
        private mutating func overwrite(
            _ spare: inout [Record],
            with new: [Record],
            where fits: (Record, Record) -> Bool
        ) -> [Record] {
            var rest: [Record] = []
            for record in new {
                let found = spare.firstIndex { $0.name == record.name && $0.type == record.type && fits($0, record) }
                guard let found else {
                    rest.append(record)
                    continue
                }
                var replacement = record
                replacement.id = spare.remove(at: found).id
                puts.append(replacement)
            }
            return rest
        }
    }
}
