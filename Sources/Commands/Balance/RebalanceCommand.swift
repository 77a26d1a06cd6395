import AgentAPI
import ArgumentParser
import Estate
import Hosts
import Operations
import Planning
import Systems

struct RebalanceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rebalance",
        abstract: "Spread tasks evenly across the hosts.",
        discussion: """
            The command shows each move with its expected outage, and each host's load before and after. It asks for
            confirmation, and makes the moves one at a time. With --format json it only prints the plan, unless you add
            --yes.

            Trivet makes the moves that cause no outage automatically, 10 minutes after a host has returned.

            EXAMPLES
              trivet rebalance
              trivet rebalance --format json
            """
    )

    @OptionGroup var estate: EstateOption
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let rebalancer = Rebalancer(try estate.context(assumeYes: yes))
        let plan = try await rebalancer.plan()
        if format == .json {
            try Listing.json(plan)
        } else {
            print(plan.moves.isEmpty ? "No move would improve the balance." : Listing.table(plan.moves))
            for (service, why) in plan.stays.sorted(by: <) { print("\(service) stays: \(why)") }
            if let hosts = plan.hosts { print("\n\(Listing.table(hosts))") }
        }
        guard !plan.moves.isEmpty, format == .text || yes else { return }
        try await rebalancer.perform(plan)
    }
}

extension Balance.HostLoad: Listable {
    static let columns = ["HOST", "TASKS", "MEMORY", "CAPACITY"]

    var cells: [String] {
        let tasks = Self.change("\(before.tasks)", "\(after.tasks)")
        let memory = Self.change(ByteCount.text(before.memory), ByteCount.text(after.memory))
        return [name, tasks, memory, ByteCount.text(capacity)]
    }

    private static func change(_ old: String, _ new: String) -> String { old == new ? old : "\(old) → \(new)" }
}

extension Balance.Move: Listable {
    static let columns = ["SERVICE", "FROM", "TO", "OUTAGE", "WHY"]

    var cells: [String] { [title, from, to, outage == 0 ? "none" : "\(outage) s plus startup", why] }
}
