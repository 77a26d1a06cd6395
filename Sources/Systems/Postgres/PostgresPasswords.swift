package import Estate
import FoundationEssentials
package import Planning
import RouterProtocol

/// Lets the routers accept a user's old password beside the new one, until no task can have the old one. Their settings
/// are the only record of such a change, so an interrupted apply loses nothing.
package struct PostgresPasswords: Sendable {
    private let design: Design

    package init(_ design: Design) { self.design = design }

    /// Reads the passwords that each host's router accepts, for ``Design/Observed/postgresPasswords``.
    package static func read(from hosts: any HostAccess, of estate: Estate) async -> [String: [String: [Secret]]] {
        guard estate.postgres != nil else { return [:] }
        return await hosts.each { host in
            let text = try await hosts.run(Command("cat", [PostgresRouterSystem.path]), on: host).output
            let settings = try JSONDecoder().decode(PostgresRouterSettings.self, from: Data(text.utf8))
            return settings.passwords.mapValues { $0.map(Secret.init) }
        }.byHost
    }

    /// Returns the user's password, followed by the old ones that any router still accepts.
    func accepted(of user: PostgresSpec.User) -> [Secret] {
        let known = design.observed.postgresPasswords.sorted { $0.key < $1.key }.flatMap { $0.value[user.name] ?? [] }
        return known.reduce(into: [design.passwords[user.password.name] ?? Secret("")]) { all, password in
            if !all.contains(password) { all.append(password) }
        }
    }

    var changingUsers: [PostgresSpec.User] {
        (design.estate.postgres?.allUsers ?? []).filter { accepted(of: $0).count > 1 }
    }

    package func obstacles(to plan: Plan) -> [Failure] { unusablePasswords + earlyDeployments(in: plan) }

    private var unusablePasswords: [Failure] {
        let names = Set((design.estate.postgres?.allUsers ?? []).map(\.password.name)).sorted()
        return names.filter { design.passwords[$0]?.reveal().unicodeScalars.contains(where: Self.isRewritten) == true }
            .map {
                Failure(
                    .invalid,
                    "the secret \($0) has a character that PostgreSQL's clients change before they log in, such as a no-break space",
                    next: "choose another password with `trivet secret set \($0)`"
                )
            }
    }

    /// Whether SASLprep may change a character. Some drivers apply it to passwords, and others do not.
    static func isRewritten(_ scalar: Unicode.Scalar) -> Bool {
        guard !scalar.isASCII, scalar != "ß" else { return false }
        let lower = scalar.properties.lowercaseMapping.unicodeScalars
        return scalar.properties.isWhitespace || scalar.properties.isGraphemeExtend
            || lower.contains(where: \.properties.changesWhenNFKCCaseFolded)
    }

    /// Returns errors if the plan would give a stack a new password that not every router accepts.
    private func earlyDeployments(in plan: Plan) -> [Failure] {
        changingUsers.compactMap { user in
            let unaware = design.observed.postgresPasswords.filter { host, known in
                known[user.name]?.contains(accepted(of: user)[0]) == false
                    && !plan.steps.contains { $0.host == host && $0.resource.name == PostgresRouterSystem.path }
            }
            let reachesStack = design.stacks.contains { plan.steps.deploys($0.name) && $0.uses(user.password) }
            guard !unaware.isEmpty, reachesStack else { return nil }
            return Failure(
                .refused,
                "the PostgreSQL user \(user.name) has a new password that the routers do not know yet, so its logins would fail",
                next: "run `trivet apply` for the whole estate"
            )
        }
    }
}

extension PostgresPasswords: RouterPasswords {
    static let engine = "PostgreSQL"
    static let actionID = "retire postgres passwords"
    static let system = PostgresRouterSystem.name
    static let unit = PostgresRouterSystem.unit
    var changingNames: [String] { changingUsers.map(\.name) }

    /// All routers have the same settings, so an old password on one of them concerns them all.
    func observe(_ hosts: any HostAccess) async -> PasswordRetirement.State {
        var now = design
        now.observed.postgresPasswords.merge(await Self.read(from: hosts, of: design.estate)) { $1 }
        return PasswordRetirement.State(routers: PostgresPasswords(now).changingUsers.isEmpty ? [] : hosts.reachable)
    }

    func finalSettings(of host: Host) -> File? {
        var final = design
        final.observed.postgresPasswords = [:]
        return design.estate.postgres.map { PostgresRouterSystem.settingsFile(in: final, $0) }
    }
}
