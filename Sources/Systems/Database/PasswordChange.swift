package import Estate
import FoundationEssentials
package import Planning

/// Compares the estate's database passwords with those that the routers accept.
///
/// A router's settings keep every password that it has accepted until ``PasswordRetirement`` removes the old ones.
/// These settings are the only record of a change in progress, so an interrupted apply loses nothing.
package struct PasswordChange: Sendable {
    private let design: Design

    package init(_ design: Design) { self.design = design }

    private var users: [DatabaseUser] { design.estate.database?.allUsers ?? [] }

    /// Returns the user's old passwords that the host's router must still accept. A new host takes them from the other
    /// hosts, because tasks with an old password may move there.
    func previousPasswords(of user: DatabaseUser, on host: String) -> [Secret] {
        let all = design.observed.routerPasswords
        let routers = all[host].map { [$0] } ?? all.sorted { $0.key < $1.key }.map(\.value)
        return routers.flatMap { $0[user.name] ?? [] }.reduce(into: []) { previous, password in
            if password != design.password(of: user), !previous.contains(password) { previous.append(password) }
        }
    }

    /// The users for which some router still accepts an old password.
    var changingUsers: [DatabaseUser] {
        users.filter { user in
            design.observed.routerPasswords.keys.contains { !previousPasswords(of: user, on: $0).isEmpty }
        }
    }

    /// Returns errors if the plan would put a new database password into use before every database router accepts it.
    package func obstacles(to plan: Plan) -> [Failure] {
        changingUsers.compactMap { user in
            let password = design.password(of: user)
            let unaware = design.observed.routerPasswords.filter { host, accepted in
                accepted[user.name]?.contains(password) == false
                    && !plan.steps.contains { $0.host == host && $0.resource.name == RouterSystem.path }
            }
            let reachesStack = design.stacks.contains { plan.steps.deploys($0.name) && $0.uses(user.password) }
            guard !unaware.isEmpty, reachesStack || plan.steps.changesAccount(user.name) else { return nil }
            let hosts = unaware.keys.sorted().joined(separator: ", ")
            return Failure(
                .refused,
                "the database user \(user.name) has a new password that the routers on \(hosts) do not know yet, so its logins would fail",
                next: "run `trivet apply` for the whole estate"
            )
        }
    }

    package func warnings(about plan: Plan) -> [String] {
        guard !plan.steps.contains(where: { $0.resource.name == Self.actionID }) else { return [] }
        return changingUsers.map {
            "The old password of the database user \($0.name) stays valid. "
                + "`trivet apply` removes it once the database has the new one and every stack has finished its update."
        }
    }
}

extension PasswordChange: RouterPasswords {
    static let engine = "database"
    static let actionID = "retire passwords"
    static let system = RouterSystem.name
    static let unit = RouterSystem.unit
    var changingNames: [String] { changingUsers.map(\.name) }

    func observe(_ hosts: any HostAccess) async -> PasswordRetirement.State {
        guard let spec = design.estate.database else { return PasswordRetirement.State(routers: []) }
        async let database = DatabaseDriver(DatabaseSystem.goal(of: design, spec), hosts).see()
        var now = design
        // Keep the last known passwords of an unreadable router, so that the step still tries to update it and reports
        // the failure.
        now.observed.routerPasswords.merge(await Self.read(from: hosts, of: design.estate)) { $1 }
        let change = PasswordChange(now)
        let accounts = await database.contents?.accounts ?? []
        let unchanged = changingUsers.filter { user in
            let hash = Digest.nativePassword(design.password(of: user).reveal())
            return !accounts.contains { $0.id == "\(user.name)@%" && $0.hash.reveal().uppercased() == hash }
        }
        let routers: [String] = hosts.reachable.filter { host in
            changingUsers.contains { !change.previousPasswords(of: $0, on: host).isEmpty }
        }
        return PasswordRetirement.State(routers: routers, unchangedAccounts: unchanged.map(\.name))
    }

    func finalSettings(of host: Host) -> File? {
        var final = design
        final.observed.routerPasswords = [:]
        return design.estate.database.map { RouterSystem.settingsFile(for: host, in: final, $0) }
    }
}

extension PasswordChange {
    /// The part of a router's settings that has the same format in every release.
    private struct Settings: Decodable {
        struct User: Decodable {
            enum CodingKeys: String, CodingKey {
                case name, password
                case previous = "previous_passwords"
            }
            var name: String
            var password: String
            var previous: [String]?
        }
        var users: [User]
    }

    /// Reads the passwords that each host's router accepts, for ``Design/Observed/routerPasswords``.
    package static func read(from hosts: any HostAccess, of estate: Estate) async -> [String: [String: [Secret]]] {
        guard estate.database != nil else { return [:] }
        return await hosts.each { host in
            let text = try await hosts.run(Command("cat", [RouterSystem.path]), on: host).output
            let users = try JSONDecoder().decode(Settings.self, from: Data(text.utf8)).users
            return users.reduce(into: [String: [Secret]]()) { all, user in
                all[user.name] = ([user.password] + (user.previous ?? [])).map { Secret($0) }
            }
        }.byHost
    }
}

extension [Plan.Step] {
    func changesAccount(_ user: String) -> Bool {
        let account = DatabaseGoal.Account(user, at: "%", login: .socket)
        let id = DatabaseAction.content(.grant(account, reasons: [], resetsRights: false)).id
        return contains { $0.system == DatabaseSystem.name && $0.resource.name == id }
    }
}
