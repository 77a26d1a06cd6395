import Estate

extension Application {
    /// Gives each application the further databases that only its accounts may use, because any query can name one.
    /// A database that another application can use too becomes a decision.
    static func assignGrantedDatabases(of old: OldDatabases, to all: inout [Application]) {
        let granted = all.map { $0.unnamedLogins(on: old) }
        let reachable = zip(all, granted).map { Set(($0.logins + $1).map(\.database)) }
        // A site whose login was not found may use any database.
        let unknown = all.indices.filter { all[$0].isSite && all[$0].runsCode && all[$0].logins.isEmpty }
        for index in all.indices {
            for login in granted[index] {
                let others = all.indices.filter { $0 != index && reachable[$0].contains(login.database) } + unknown
                all[index].add(login, alsoUsedBy: others.map { all[$0].name })
            }
        }
    }

    private func unnamedLogins(on old: OldDatabases) -> [OldDatabases.Login] {
        let unnamed = Set(old.sizes.filter { $0.value > 0 }.keys).subtracting(logins.map(\.database))
        return logins.flatMap { login in
            old.databases(of: login.account).intersection(unnamed).sorted().map {
                OldDatabases.Login(database: $0, account: login.account, password: login.password, isNamed: false)
            }
        }.unique
    }

    private mutating func add(_ login: OldDatabases.Login, alsoUsedBy others: [String]) {
        guard others.isEmpty else {
            return decide(
                MoveDecision.name("database", for: login.database),
                "The account \(login.account) may also use the database \(login.database), which does not move with "
                    + "this application, because \(others.joined(separator: " and ")) may use it too. Queries of it fail "
                    + "until it is in the estate, and the account is under `database.users` with `reads` or `writes`."
            )
        }
        logins.append(login)
        note("The database \(login.database) moves too, because the account \(login.account) may use it.")
    }

    /// Plans the move of the databases whose logins are in the application's settings.
    mutating func planDatabases(of old: OldDatabases) {
        let databases = logins.map(\.database).unique
        plan.databases = databases
        // Skip accounts with access to other databases, because an application that stays on the old server may use
        // them.
        let named = logins.filter(\.isNamed).map(\.database)
        plan.accounts = logins.map(\.account).unique.filter { old.databases(of: $0).isSubset(of: named) }
        // A finding with a statement must be fixed rather than accepted, so the move looks for those again.
        for finding in old.findings(of: databases) where finding.statement == nil {
            let isCarriedOver = finding.database.isEmpty && old.userSettings[finding.object] != nil
            guard !isCarriedOver else { continue }
            let text = "\(finding.object): \(finding.problem)"
            if let name = finding.decisionName { decide(name, text) } else { note(text) }
        }
        for database in databases.dropFirst() {
            note("Only one database can be replicated, so the outage includes loading all of \(database).")
        }
        if runsCode, let problem = old.accessProblem { decide("database-access", problem) }
    }

    /// Returns the entries of the application's databases and users, by their key paths in the estate file. A user of
    /// several databases cannot own one, so such a database gets an owner of its own.
    mutating func databaseEntries(of old: OldDatabases) -> [(path: [String], value: YAMLValue)] {
        let settings = old.userSettings
        let writing = logins.filter { old.writers(of: $0.database).contains($0.account) }
        func databases(of user: String) -> [String] { logins.filter { $0.user == user }.map(\.database).unique }
        var entries: [(path: [String], value: YAMLValue)] = []
        var owners: Set<String> = []
        for database in plan.databases {
            guard let first = (writing + logins).first(where: { $0.database == database }) else { continue }
            let owner = databases(of: first.user).count == 1 ? first.user : "\(database)_owner"
            owners.insert(owner)
            let entry = userEntry(["user": owner].merging(settings) { own, _ in own }, password: first.password)
            entries.append((["database", "databases", database], .inline(entry)))
        }
        for login in logins where owners.insert(login.user).inserted {
            var entry = userEntry(settings, password: login.password)
            let writes = writing.filter { $0.user == login.user }.map(\.database).unique
            let reads = databases(of: login.user).filter { !writes.contains($0) }
            if !writes.isEmpty { entry["writes"] = .texts(writes) }
            if !reads.isEmpty { entry["reads"] = .texts(reads) }
            entries.append((["database", "users", login.user], .inline(entry)))
        }
        return entries
    }

    private mutating func userEntry(_ settings: [String: String], password: String) -> YAMLValue {
        var entry = YAMLValue.texts(settings)
        entry["routing"] = .text("writer")
        entry["password"] = .secret(named: secret(password, for: "db"))
        return entry
    }

    /// Adds a decision if the site has no known database, while the old server has one that nothing seems to use.
    ///
    /// - Parameter sizes: the size of each database whose password is in no application's settings.
    mutating func decideOnUnclaimedDatabases(_ sizes: [String: Int], login: String) {
        let names = sizes.filter { $0.value > 0 && $0.key != "phpmyadmin" }.keys.sorted()
        guard isSite, runsCode, logins.isEmpty, !names.isEmpty else { return }
        decide(
            "database-unknown",
            "Trivet found no database login in this site, and no application for these databases: "
                + "\(names.joined(separator: ", ")). If the site uses one of them, add it under `database.databases` and "
                + "migrate it with `trivet db follow \(login):NAME`"
        )
    }
}
