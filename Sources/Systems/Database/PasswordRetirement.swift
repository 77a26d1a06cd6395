import Estate
import Planning

/// The passwords that the routers of one database engine accept.
protocol RouterPasswords: Sendable {
    /// The word for the engine in `the old database password`.
    static var engine: String { get }
    /// The ID of the retirement in plans.
    static var actionID: String { get }
    static var system: SystemName { get }
    static var unit: Unit { get }
    /// The users for which some router still accepts an old password.
    var changingNames: [String] { get }
    /// Returns the routers to update and the accounts to wait for, without the tasks.
    func observe(_ hosts: any HostAccess) async -> PasswordRetirement.State
    /// Returns a router's settings without the old passwords.
    func finalSettings(of host: Host) -> File?
}

/// Removes old passwords from the routers once nothing needs them.
struct PasswordRetirement: CleanupStep {
    struct State: Sendable {
        /// The hosts whose routers may accept an old password.
        var routers: [String]
        /// The users whose new password has not been confirmed in MariaDB yet.
        var unchangedAccounts: [String] = []
        /// The tasks that may still use an old password, or nil if no Swarm manager responds.
        var tasks: OutdatedTasks?
    }

    struct Action: ClusterAction {
        var id: String
        var change: Change
        var host: String? { nil }
        var changesCluster: Bool { true }
    }

    private let design: Design
    private let passwords: any RouterPasswords
    private var kind: any RouterPasswords.Type { type(of: passwords) }

    /// Creates the step, or returns nil if no password is being changed.
    init?(_ passwords: any RouterPasswords, in design: Design) {
        guard !passwords.changingNames.isEmpty else { return nil }
        self.design = design
        self.passwords = passwords
    }

    var subject: String { "the removal of the old \(kind.engine) password" }
    var hint: String { "both passwords still work; see `trivet status`, then run `trivet apply` again" }
    var stallTimeout: Duration { .seconds(design.stacks.first?.timeout ?? 300) }

    func observe(_ hosts: any HostAccess) async -> State {
        async let tasks = OutdatedTasks.read(from: hosts, for: design)
        var state = await passwords.observe(hosts)
        state.tasks = await tasks
        return state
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
        let change = Change(
            .change,
            "stop accepting the old \(kind.engine) password of \(passwords.changingNames.joined(separator: ", "))",
            details: ["both passwords work until all stacks have finished their updates"]
        )
        return Decision([Action(id: kind.actionID, change: change)])
    }

    /// Rewrites and reloads each router's settings. If it is interrupted in between, the next plan includes the reload.
    func perform(_ action: Action, _ state: State, _ work: StepContext) async throws {
        for host in design.estate.hosts where state.routers.contains(host.name) {
            guard let file = passwords.finalSettings(of: host) else { continue }
            let changes: [(Resource, Change)] = [
                (.file(file), Change(.change, "change")), (.unit(kind.unit), Change(.reload, "reload")),
            ]
            for (resource, change) in changes {
                try await work.hosts.apply(resource, change, system: kind.system, on: host.name, report: work.report)
            }
        }
    }
}
