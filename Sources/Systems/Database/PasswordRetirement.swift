import Estate
import Planning

/// Removes old database passwords from the routers once nothing needs them.
struct PasswordRetirement: CleanupStep {
    struct State: Sendable {
        /// The hosts whose routers accept an old password.
        var routers: [String]
        /// The users whose new password has not been confirmed in MariaDB yet.
        var unchangedAccounts: [String]
        /// The tasks that may still use an old password, or nil if no Swarm manager responds.
        var tasks: OutdatedTasks?
    }

    struct Action: ClusterAction {
        var users: [String]

        var id: String { PasswordRetirement.actionID }
        var host: String? { nil }
        var changesCluster: Bool { true }
        var change: Change {
            Change(
                .change,
                "stop accepting the old database password of \(users.joined(separator: ", "))",
                details: ["both passwords work until all stacks have finished their updates"]
            )
        }
    }

    static let actionID = "retire passwords"

    private let design: Design
    private let spec: DatabaseSpec
    private let users: [DatabaseUser]

    /// Creates the step, or returns nil if no database password is being changed.
    init?(_ design: Design) {
        users = PasswordChange(design).changingUsers
        guard let spec = design.estate.database, !users.isEmpty else { return nil }
        self.design = design
        self.spec = spec
    }

    var subject: String { "the removal of the old database password" }
    var hint: String { "both passwords still work; see `trivet status`, then run `trivet apply` again" }
    var stallTimeout: Duration { .seconds(design.stacks.first?.timeout ?? 300) }

    func observe(_ hosts: any HostAccess) async -> State {
        async let tasks = OutdatedTasks.read(from: hosts, for: design)
        async let database = DatabaseDriver(DatabaseSystem.goal(of: design, spec), hosts).see()
        var now = design
        // Keep the last known passwords of an unreadable router, so that the step still tries to update it and reports
        // the failure.
        now.observed.routerPasswords.merge(await PasswordChange.read(from: hosts, of: design.estate)) { $1 }
        let change = PasswordChange(now)
        let accounts = await database.contents?.accounts ?? []
        let unchanged = users.filter { user in
            let hash = Digest.nativePassword(design.password(of: user).reveal())
            return !accounts.contains { $0.id == "\(user.name)@%" && $0.hash.reveal().uppercased() == hash }
        }
        return State(
            routers: hosts.reachable.filter { host in
                users.contains { !change.previousPasswords(of: $0, on: host).isEmpty }
            },
            unchangedAccounts: unchanged.map(\.name),
            tasks: await tasks
        )
    }

    func expecting(_ steps: [Plan.Step], in state: State) -> State {
        var state = state
        state.unchangedAccounts.removeAll(where: steps.changesAccount)
        state.tasks?.stacks.removeAll(where: steps.deploys)
        state.tasks?.ending = []
        return state
    }

    func decide(_ state: State) -> Decision<Action> {
        guard !state.routers.isEmpty else { return Decision() }
        let tasks =
            state.tasks.map { $0.stacks.map { "the stack \($0) to be updated" } + $0.ending } ?? ["a Swarm manager"]
        let missing = state.unchangedAccounts.map { "the database to have the new password of \($0)" } + tasks
        guard missing.isEmpty else { return Decision(waiting: missing.joined(separator: ", ")) }
        return Decision([Action(users: users.map(\.name))])
    }

    /// Rewrites and reloads each router's settings. If it is interrupted in between, the next plan includes the reload.
    func perform(_ action: Action, _ state: State, _ work: StepContext) async throws {
        var final = design
        final.observed.routerPasswords = [:]
        for host in design.estate.hosts where state.routers.contains(host.name) {
            let file = RouterSystem.settingsFile(for: host, in: final, spec)
            let system = RouterSystem.name
            try await work.hosts.apply(
                .file(file),
                Change(.change, "change"),
                system: system,
                on: host.name,
                report: work.report
            )
            try await work.hosts.apply(
                .unit(RouterSystem.unit),
                Change(.reload, "reload"),
                system: system,
                on: host.name,
                report: work.report
            )
        }
    }
}
