import Escaping
package import Estate
package import Planning

/// The databases and accounts that exist on a server. Trivet keeps those that were removed from the estate file.
package struct DatabaseContents: Sendable, Equatable {
    package struct Account: Sendable, Equatable {
        package var name: String
        package var place: String
        /// The authentication plugin, such as `mysql_native_password` or `unix_socket`.
        package var plugin: String
        /// The password hash, as the server stores it.
        package var hash: Secret
        /// Whether a login requires the router's client certificate.
        package var wantsCertificate: Bool
        package var isLocked = false
        /// The privileges as `SHOW GRANTS` prints them, without the account and its credentials.
        package var grants: [String]

        package var id: String { "\(name)@\(place)" }
    }

    package var databases: [String]
    package var accounts: [Account] = []
    package var swaps: [UnfinishedSwap] = []

    package init(databases: [String] = []) { self.databases = databases }

    package enum Action: Sendable, Equatable {
        case make(database: String)
        /// Creates or corrects an account.
        ///
        /// - Parameters:
        ///   - reasons: how the account differs from the goal. The list is empty for a new account.
        ///   - resetsRights: whether its privileges are wrong and must be revoked first.
        case grant(DatabaseGoal.Account, reasons: [String], resetsRights: Bool)
    }
}

extension DatabaseContents {
    /// Returns the actions that create the missing databases and correct the accounts, in order.
    ///
    /// - Parameter isWhole: whether all hosts are reachable. If not, existing accounts do not start requiring the
    ///   router's certificate, because the router of an unreachable host may not have it yet.
    package func actions(for goal: DatabaseGoal, isWhole: Bool = true) -> [Action] {
        let missing = goal.databases.filter { !databases.contains($0) }
        let free: [DatabaseGoal.Account] = goal.accounts.filter { swap(holding: $0) == nil }
        return missing.map { .make(database: $0) } + free.compactMap { action($0, isWhole: isWhole) }
    }

    /// Returns an error for each swap that keeps accounts from being corrected.
    func refusals(for goal: DatabaseGoal) -> [Failure] {
        swaps.filter { (swap: UnfinishedSwap) in goal.accounts.contains { self.swap(holding: $0) == swap } }.map {
            Failure(.refused, "\($0.problem), so its users were not changed", next: $0.command)
        }
    }

    /// A swap locks the accounts that could write to its database. Correcting an account would unlock it, and its
    /// application would then create the missing tables or write to half of them.
    private func swap(holding account: DatabaseGoal.Account) -> UnfinishedSwap? {
        let isLocked: Bool = accounts.contains { $0.name == account.name && $0.place == account.place && $0.isLocked }
        let written: UnfinishedSwap? = swaps.first { (swap: UnfinishedSwap) in
            account.grants.contains { $0.mayWrite && $0.database == swap.name }
        }
        return written ?? (isLocked ? swaps.first : nil)
    }

    private func action(_ account: DatabaseGoal.Account, isWhole: Bool) -> Action? {
        var wanted = account
        guard let there = accounts.first(where: { $0.name == wanted.name && $0.place == wanted.place }) else {
            return .grant(wanted, reasons: [], resetsRights: false)
        }
        wanted.takesAnyCertificate = !isWhole && !there.wantsCertificate
        let login = there.differences(inLoginFrom: wanted)
        let rights = there.differences(inRightsFrom: wanted)
        guard !login.isEmpty || !rights.isEmpty else { return nil }
        return .grant(wanted, reasons: login + rights, resetsRights: !rights.isEmpty)
    }

    package struct Extra: Sendable {
        package var databases: [String]
        package var accounts: [String]
    }

    /// Returns the unfinished swap that has a part of its tables in this database.
    package func swap(using database: String) -> UnfinishedSwap? {
        swaps.first { [$0.name, $0.other, $0.aside].contains(database) }
    }

    /// Returns the databases and accounts that exist on the server, and that neither the estate file nor a swap needs.
    package func extra(beside goal: DatabaseGoal) -> Extra {
        let known = Set(goal.accounts.map { "\($0.name)@\($0.place)" })
        let needed = Set(goal.databases).union(DatabaseNames.ownDatabases)
        return Extra(
            databases: databases.filter { !needed.contains($0) && swap(using: $0) == nil },
            accounts: accounts.filter { !known.contains($0.id) && !DatabaseNames.foreign.contains($0.name) }.map(\.id)
        )
    }
}

extension DatabaseContents.Account {
    func differences(inLoginFrom wanted: DatabaseGoal.Account) -> [String] {
        var reasons: [String] = []
        switch wanted.login {
        case .password(let password):
            if plugin != "mysql_native_password" {
                reasons.append("it authenticates with \(plugin)")
            } else if hash.reveal().uppercased() != Digest.nativePassword(password.reveal()) {
                reasons.append("its password differs")
            }
            if !wantsCertificate, !wanted.takesAnyCertificate {
                reasons.append("it may log in without a router's certificate")
            }
        case .socket:
            if plugin != "unix_socket" { reasons.append("it authenticates with \(plugin)") }
        }
        if isLocked { reasons.append("it is locked") }
        return reasons
    }

    func differences(inRightsFrom wanted: DatabaseGoal.Account) -> [String] {
        let lacking = wanted.rights.filter { !grants.contains($0) }
        let surplus = grants.filter { !wanted.rights.contains($0) }
        return lacking.map { "it lacks \($0)" } + surplus.map { "it has \($0)" }
    }
}

extension DatabaseGoal.Account {
    /// The account's privileges in the format of `SHOW GRANTS`.
    var rights: [String] {
        let all = privileges.isEmpty ? "USAGE" : privileges.joined(separator: ", ")
        let rights = ["\(all) ON *.*"] + grants.map { grant in "\(grant.rights) ON \(Quote.sqlName(grant.pattern)).*" }
        return rights.map(DatabaseContents.ordered)
    }
}

extension DatabaseGoal.Grant {
    package var rights: String { mayWrite ? "ALL PRIVILEGES" : "SELECT, SHOW VIEW" }
    /// The database name escaped for `GRANT`, where a plain underscore matches any character.
    var pattern: String { Escape.sqlPattern(database) }
}

extension DatabaseContents.Action {
    package var change: Change {
        switch self {
        case .make(let database): Change(.create, "create the database \(database)")
        case .grant(let account, let reasons, _) where reasons.isEmpty:
            Change(.create, "create the database user \(account.name)", details: account.rights)
        case .grant(let account, let reasons, _):
            Change(.change, "update the database user \(account.name)", details: reasons)
        }
    }
}
