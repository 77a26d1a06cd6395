/// Parses the `postgres:` section of the estate file.
enum PostgresReader {
    private static let keys = ["databases", "users", "members", "memory", "connections"]
    private static let example = "`postgres: { databases: { forum: { password: !secret forum-db } } }`"

    static func read(_ cursor: Cursor, hosts: [Host]) -> PostgresSpec {
        var spec = PostgresSpec(
            members: hosts.count < PostgresSpec.replicatedMembers ? 1 : PostgresSpec.replicatedMembers
        )
        guard let mapping = cursor.mapping(example, known: keys) else { return spec }
        spec.members = mapping["members"].flatMap { members($0, hosts: hosts.count) } ?? spec.members
        spec.databases = (mapping["databases"].map(databases) ?? []).sorted { $0.name < $1.name }
        spec.users = (mapping["users"].map(users) ?? []).sorted { $0.name < $1.name }
        spec.memory = mapping["memory"].flatMap { DatabaseReader.size($0, "memory", least: 128 << 20) }
        spec.connections = mapping["connections"].flatMap(DatabaseReader.connections) ?? spec.connections
        return spec
    }

    private static func members(_ cursor: Cursor, hosts: Int) -> Int? {
        let text = cursor.text(
            "`members: 3` to survive the loss of a host, or `members: 1`",
            as: "a valid number of members",
            where: ["1", "3"].contains
        )
        guard let count = text.flatMap({ Int($0) }) else { return nil }
        guard count > hosts else { return count }
        cursor.fault("\(count) members need \(count) hosts, but the estate has \(hosts)", "remove `members`")
        return nil
    }

    private static func databases(_ cursor: Cursor) -> [PostgresSpec.Database] {
        (cursor.mapping("`databases: { forum: { password: !secret forum-db } }`")?.entries ?? []).compactMap { entry in
            let name = entry.key
            let isValid = Names.isPostgresDatabase(name)
            if !isValid {
                entry.name.fault(
                    "`\(name)` is not a valid database name",
                    "use up to \(Names.longestPostgresDatabase) letters, digits, `_` and `-`, and avoid `postgres` and the templates"
                )
            }
            let form = "`\(name): { password: !secret \(name)-db }`"
            let known = ["user", "password", "extensions", "connections"]
            guard let mapping = entry.value.mapping(form, known: known) else { return nil }
            let user = mapping["user"]?.text("a user's name, such as `user: forum`")
            if isValid || user != nil { checkUser(mapping["user"] ?? entry.name, named: user ?? name) }
            let extensions = mapping["extensions"].map(extensions) ?? []
            let connections = mapping["connections"].flatMap(DatabaseReader.connections)
            guard let password = password(in: mapping, secret: "\(name)-db") else { return nil }
            let owner = PostgresSpec.User(
                name: user ?? name,
                password: password,
                writes: [name],
                connections: connections
            )
            return PostgresSpec.Database(name: name, owner: owner, extensions: extensions)
        }
    }

    private static func users(_ cursor: Cursor) -> [PostgresSpec.User] {
        let example = "{ password: !secret reporter, reads: [forum] }"
        return (cursor.mapping("`users: { reporter: \(example) }`")?.entries ?? []).compactMap { entry in
            checkUser(entry.name, named: entry.key)
            let known = ["password", "reads", "writes", "connections"]
            guard let mapping = entry.value.mapping("`\(entry.key): \(example)`", known: known) else { return nil }
            let reads = Set(mapping["reads"].map(DatabaseReader.names) ?? [])
            let writes = Set(mapping["writes"].map(DatabaseReader.names) ?? [])
            if reads.isEmpty, writes.isEmpty {
                entry.name.fault("this user has no access to any database", "add `reads: [forum]` or `writes: [forum]`")
            }
            let connections = mapping["connections"].flatMap(DatabaseReader.connections)
            return password(in: mapping, secret: entry.key).map { password in
                PostgresSpec.User(
                    name: entry.key,
                    password: password,
                    writes: writes.sorted(),
                    reads: reads.subtracting(writes).sorted(),
                    connections: connections
                )
            }
        }
    }

    private static func password(in mapping: MappingCursor, secret: String) -> SecretReference? {
        mapping.require("password", "add `password: !secret \(secret)`")?.password(secret: secret)
    }

    private static func checkUser(_ cursor: Cursor, named name: String) {
        guard !Names.isPostgresUser(name) else { return }
        cursor.fault(
            "`\(name)` is not a valid database user name",
            "use up to 63 letters, digits, `_`, `-` and `.`, and avoid `postgres` and names that start with `pg_`"
        )
    }

    private static func extensions(_ cursor: Cursor) -> [String] {
        let names = (cursor.list("a list of extensions, such as `[vector]`") ?? []).compactMap { item -> String? in
            guard let name = item.text("an extension, such as `vector`") else { return nil }
            guard !PostgresExtension.all.contains(name) else { return name }
            let nearest = name == "pgvector" ? "vector" : Spelling.nearest(to: name, among: PostgresExtension.all)
            item.fault(
                "Trivet cannot install the extension `\(name)`",
                nearest.map { "did you mean `\($0)`?" }
                    ?? "choose from docs/reference/estate-file.md#postgres, or keep this application's own PostgreSQL container"
            )
            return nil
        }
        return Set(names).sorted()
    }
}
