extension EstateValidator {
    /// Checks that Galera has enough hosts to survive a failure, that user names are unique, and that grants refer to
    /// existing databases.
    func database() {
        guard let spec = estate.database, let written = root["database"] else { return }
        if spec.engine == .galera, estate.hosts.count < DatabaseEngine.minimumHosts {
            let count = estate.hosts.count == 1 ? "one" : "two"
            (written.mappingValue("engine") ?? written).fault(
                "Galera needs three hosts to survive the loss of one, but the estate has \(count)",
                "set `engine: mariadb` to run a single database server on the first host"
            )
        }
        duplicateUsers(spec, written)
        unknownDatabases(spec, written)
        checkExactlyOnce(spec, written)
    }

    private func duplicateUsers(_ spec: DatabaseSpec, _ written: Cursor) {
        let databases = written.mappingValue("databases")
        var owners: [String: String] = [:]
        for database in spec.databases {
            let place = databases?.mappingValue(database.name)
            if let other = owners[database.owner.name] {
                (place?.mappingValue("user") ?? place)?.fault(
                    "`\(database.owner.name)` is already the user of `\(other)`",
                    "give it a user of its own, or add one user with `writes: [\(other), \(database.name)]` under `users`"
                )
            }
            owners[database.owner.name] = owners[database.owner.name] ?? database.name
        }
        for user in spec.users {
            guard let database = owners[user.name] else { continue }
            written.mappingValue("users")?.entries.first { $0.key == user.name }?.name.fault(
                "`\(user.name)` is already the user of the database `\(database)`",
                "choose another name"
            )
        }
    }

    private func unknownDatabases(_ spec: DatabaseSpec, _ written: Cursor) {
        let known = spec.databases.map(\.name)
        for entry in written.mappingValue("users")?.entries ?? [] {
            for item in ["reads", "writes"].flatMap({ entry.value.mappingValue($0)?.items ?? [] }) {
                guard case .scalar(let name, _) = item.node.content, !known.contains(name) else { continue }
                item.fault("there is no database `\(name)`", Spelling.remedy(for: name, among: known))
            }
        }
    }

    /// Validates a database user's `exactly_once` setting. The user must have write access, and the engine must be
    /// Galera, so that another server can confirm whether an interrupted write committed.
    private func checkExactlyOnce(_ spec: DatabaseSpec, _ written: Cursor) {
        let places =
            spec.databases.map { ($0.owner, written.mappingValue("databases")?.mappingValue($0.name)) }
            + spec.users.map { ($0, written.mappingValue("users")?.mappingValue($0.name)) }
        for (user, place) in places where user.isExactlyOnce {
            guard let key = place?.mappingValue("exactly_once") else { continue }
            if spec.engine == .mariadb {
                key.fault(
                    "`exactly_once` needs Galera, because another member must confirm whether a write committed",
                    "remove `exactly_once`, or use `engine: galera` with three hosts"
                )
            } else if user.writes.isEmpty {
                key.fault(
                    "`\(user.name)` has no write access, so `exactly_once` has no effect for this user",
                    "remove `exactly_once`, or add a database under `writes`"
                )
            }
        }
    }
}
