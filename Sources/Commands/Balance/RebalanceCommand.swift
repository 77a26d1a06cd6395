import AgentAPI
import ArgumentParser
import Estate
import Hosts
import Operations
import Planning
import Systems

/// `trivet rebalance`
struct RebalanceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rebalance",
        abstract: "Spread tasks over the hosts again: show the moves with their outages, and ask.",
        discussion: """
            At most five moves a run, one at a time. The estate makes those that nobody notices by itself, 10 minutes after a host has
            returned. With --format json it only prints the plan, unless you add --yes.

            EXAMPLES
              trivet rebalance
              trivet rebalance --format json
            """
    )

    @OptionGroup var estate: EstateOption
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func run() async throws {
        let rebalancer = Rebalancer(try estate.context(assumeYes: yes))
        let plan = try await rebalancer.plan()
        if format == .json {
            try Listing.json(plan)
        } else {
            print(plan.moves.isEmpty ? "No move would improve the balance." : Listing.table(plan.moves))
            for (service, why) in plan.stays.sorted(by: <) { print("\(service) stays: \(why)") }
        }
        guard !plan.moves.isEmpty, format == .text || yes else { return }
        try await rebalancer.perform(plan)
    }
}

extension Balance.Move: Listable {
    static let columns = ["SERVICE", "FROM", "TO", "OUTAGE", "WHY"]

    var cells: [String] { [title, from, to, outage == 0 ? "none" : "\(outage) s and its start", why] }
}
