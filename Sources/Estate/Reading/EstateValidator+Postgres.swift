extension EstateValidator {
    /// Checks that the names of PostgreSQL's databases and users are unique, and that users refer to existing databases.
    func postgres() {
        guard let spec = estate.postgres, let written = root["postgres"] else { return }
        let mariaDB = estate.database?.databases.map(\.name) ?? []
        let databases = written.mappingValue("databases")?.entries ?? []
        var owners: [String: String] = [:]
        for entry in databases {
            if mariaDB.contains(entry.key) {
                entry.name.fault(
                    "`\(entry.key)` is also a MariaDB database, so commands and backups could not tell them apart",
                    "rename one of them, for example to `\(entry.key)_pg`"
                )
            }
            guard let owner = spec.database(named: entry.key)?.owner.name else { continue }
            if let other = owners.updateValue(entry.key, forKey: owner) {
                (entry.value.mappingValue("user") ?? entry.name).fault(
                    "`\(owner)` is already the user of `\(other)`",
                    "give it a user of its own, or add one user with `writes: [\(other), \(entry.key)]` under `users`"
                )
            }
        }
        for entry in written.mappingValue("users")?.entries ?? [] {
            if let database = owners[entry.key] {
                entry.name.fault(
                    "`\(entry.key)` is already the user of the database `\(database)`",
                    "choose another name"
                )
            }
            checkGrants(of: entry.value, among: databases.map(\.key))
        }
    }

    private func checkGrants(of user: Cursor, among known: [String]) {
        for item in ["reads", "writes"].flatMap({ user.mappingValue($0)?.items ?? [] }) {
            guard let name = item.node.text, !known.contains(name) else { continue }
            item.fault("there is no PostgreSQL database `\(name)`", Spelling.remedy(for: name, among: known))
        }
    }
}
