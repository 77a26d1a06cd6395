import ArgumentParser
import Operations
import Estate
import Hosts
import Planning
import Systems

/// `trivet deploy`
struct DeployCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "deploy",
        abstract: "Bring one stack to what its Compose file says, and follow it to the end.",
        discussion: """
            Nothing else of the estate is touched. The hosts are told what the estate file says of the stack's volumes.
            When a service does not come up, its last log lines are shown.

            EXAMPLES
              trivet deploy site
              trivet deploy site --yes --timeout 60
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The stack's name in the estate file.", completion: .estate(.stacks)) var stack: String
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false
    @Option(help: ArgumentHelp("Timeout until the stack is healthy.", valueName: "seconds")) var timeout = 300

    func run() async throws {
        let workspace = try estate.workspace()
        var intent = try await workspace.intent(Selection(stack: stack))
        guard let chosen = intent.stacks.first(where: { $0.name == stack }) else {
            throw Failure.unknown("the estate has no stack", [stack], among: intent.stacks.map(\.name))
        }
        intent.stacks = [chosen]
        let final = intent
        try await Sessions.with(intent.estate.hosts, connector: workspace.connector) { sessions in
            var sessions = sessions
            // One manager is enough to deploy; hosts that are away do not matter here.
            if !sessions.open.isEmpty { sessions.failures = [] }
            try await ApplyRun(intent: final, sessions: sessions, yes: yes, timeout: timeout)
                .perform(what: "trivet deploy \(stack)")
        }
        workspace.tellOfClosedDoors()
        try await tellOfClosedPorts(of: chosen, intent, workspace)
    }

    /// Ports of `network.open` are the hosts' firewall's, which a deployment leaves as it is.
    private func tellOfClosedPorts(
        of stack: Stack,
        _ intent: Design,
        _ workspace: Workspace
    ) async throws {
        let ports = intent.estate.network.open.filter { open in
            stack.services.contains { $0.fixedPorts.contains(where: open.overlaps) }
        }
        guard !ports.isEmpty else { return }
        var intent = intent
        intent.selection = Selection(only: [FirewallSystem.name])
        let firewall = intent
        let plan = try await Sessions.with(intent.estate.hosts, connector: workspace.connector) { sessions in
            try await Survey.make(firewall, hosts: sessions).plan
        }
        guard !plan.steps.isEmpty else { return }
        let list = ports.map { "\($0)" }.joined(separator: ", ")
        Terminal.say("note: the hosts' firewall is not as \(workspace.file) says: `trivet apply` opens port \(list)")
    }
}
