import Escaping
import Estate
import Planning
import Systems

extension StackBelongings {
    /// A database user in the estate file.
    private struct Account {
        var name: String
        var secret: String
        var databases: [String]
        /// The database that the user owns.
        var owned: String?
    }

    /// A database is the stack's if it has the stack's name, or if the stack has its owner's password.
    mutating func addDatabases(_ engine: DatabaseTrash.Engine) {
        let section: String = engine == .mariadb ? "database" : "postgres"
        let all: [Account] = accounts(of: engine)
        for owner in all {
            guard let database = owner.owned else { continue }
            let object = DatabaseTrash.Object(engine, database)
            let users: [Account] = all.filter { $0.databases.contains(database) }
            guard database == name || users.contains(where: { stacks(using: $0.secret).contains(name) }) else {
                continue
            }
            if let reason = reason(toKeep: object, of: owner, users: users) {
                kept.append("\(object), \(reason)")
                continue
            }
            record.entries.append(EstateEntry([section, "databases", database]))
            add(database: object, owner: DatabaseTrash.Object(engine, owner.name, isUser: true))
        }
        for user in all where user.owned == nil && stacks(using: user.secret).contains(name) {
            let object = DatabaseTrash.Object(engine, user.name, isUser: true)
            if let other = stacks(using: user.secret).first(where: { $0 != name }) {
                kept.append("\(object), which the stack \(other) uses")
                continue
            }
            record.entries.append(EstateEntry([section, "users", user.name]))
            add(object)
        }
        addLeftovers(engine)
    }

    private func reason(toKeep database: DatabaseTrash.Object, of owner: Account, users: [Account]) -> String? {
        var sharers: [String] = users.flatMap { stacks(using: $0.secret) }
        if estate.stack(named: database.name) != nil { sharers.append(database.name) }
        if let deployed = traces.otherUser(of: database) { sharers.append(deployed) }
        if let other = sharers.first(where: { $0 != name }) { return "which the stack \(other) uses" }
        if let user = users.first(where: { $0.owned == nil && !stacks(using: $0.secret).contains(name) }) {
            return "to which the user \(user.name) has access"
        }
        return database.name == name || stacks(using: owner.secret).contains(name) ? nil : "which it does not own"
    }

    /// Adds the database and the user with the stack's name, if they have already left the estate file.
    private mutating func addLeftovers(_ engine: DatabaseTrash.Engine) {
        let declared: [DatabaseTrash.Object] = DatabaseTrash.objects(in: estate)
        let (database, user) = (DatabaseTrash.Object(engine, name), DatabaseTrash.Object(engine, name, isUser: true))
        guard !declared.contains(database), traces.entry(of: database) != nil else { return }
        if let other = traces.otherUser(of: database) {
            return kept.append("\(database), which the stack \(other) uses")
        }
        add(database: database, owner: declared.contains(user) ? nil : user)
    }

    private mutating func add(database: DatabaseTrash.Object, owner: DatabaseTrash.Object?) {
        add(database)
        let declared: [DatabaseTrash.Object] = DatabaseTrash.objects(in: estate)
        for other in traces.databases.map(\.object) where other.engine == database.engine && !other.isUser {
            if Self.isCopy(other.name, of: database.name), !declared.contains(other) { add(other) }
        }
        if let owner { add(owner) }
    }

    private mutating func add(_ object: DatabaseTrash.Object) {
        guard traces.entry(of: object)?.isInTrash == false, !record.databases.contains(object) else { return }
        record.databases.append(object)
        removed.append(object.description)
    }

    /// Whether a restore or a replacement has chosen the name, as in `forum_undo_20261220140327`.
    static func isCopy(_ name: String, of database: String) -> Bool {
        guard name.hasBytePrefix("\(database)_") else { return false }
        let words: [String] = name.trimmingBytePrefix("\(database)_").splitBytes(at: "_")
        let stamp: String = words.dropFirst().joined()
        let isKnown: Bool = ["at", "undo", "undone", "replaced"].contains(words.first ?? "")
        return isKnown && stamp.count == 14 && stamp.allSatisfy(\.isNumber)
    }

    private func accounts(of engine: DatabaseTrash.Engine) -> [Account] {
        var all: [Account] = []
        if engine == .mariadb, let spec = estate.database {
            for user in spec.allUsers {
                let owned: String? = spec.databases.first { $0.owner == user }?.name
                let databases: [String] = user.writes + user.reads
                all.append(Account(name: user.name, secret: user.password.name, databases: databases, owned: owned))
            }
        } else if engine == .postgres, let spec = estate.postgres {
            for user in spec.allUsers {
                let owned: String? = spec.databases.first { $0.owner == user }?.name
                let databases: [String] = user.writes + user.reads
                all.append(Account(name: user.name, secret: user.password.name, databases: databases, owned: owned))
            }
        }
        return all
    }
}
