import Estate

extension Application {
    /// Plans the move of the databases whose logins are in the application's settings.
    mutating func planDatabases(of old: OldDatabases) {
        let databases = logins.map(\.database).unique
        plan.databases = databases
        // Skip accounts with access to other databases, because an application that stays on the old server may use
        // them.
        plan.accounts = logins.map(\.account).unique.filter { old.databases(of: $0).isSubset(of: databases) }
        // A finding with a statement must be fixed rather than accepted, so the move looks for those again.
        for finding in old.findings(of: databases) where finding.statement == nil {
            let isCarriedOver = finding.database.isEmpty && old.userSettings[finding.object] != nil
            guard !isCarriedOver else { continue }
            let text = "\(finding.object): \(finding.problem)"
            if let name = finding.decisionName { decide(name, text) } else { note(text) }
        }
        for user in logins.map(\.user).unique.dropFirst() {
            decide("database-user", "the application also logs in as \(user); add that user under `database.users`")
        }
        if runsCode, let problem = old.accessProblem { decide("database-access", problem) }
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
                + "\(names.joined(separator: ", ")). If the site uses one of them, add it to trivet.yaml and "
                + "migrate it with `trivet db follow \(login):NAME`"
        )
    }
}
