internal import AgentAPI
internal import ArgumentParser
internal import Estate
internal import Hosts
internal import Planning
internal import Systems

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
        let workspace = try estate.workspace()
        let plan: Balance.Plan = try await UpdateView.with(workspace) { try await $0.ask(BalanceAPI.plan) }
        if format == .json {
            try Listing.json(plan)
        } else {
            print(plan.moves.isEmpty ? "No move would improve the balance." : Listing.table(plan.moves))
            for (service, why) in plan.stays.sorted(by: <) { print("\(service) stays: \(why)") }
        }
        guard !plan.moves.isEmpty, format == .text || yes else { return }
        try Terminal.agree("Move them?", otherwise: "nothing was moved", isSaid: yes)
        let known = try workspace.estate()
        try await LockedChange(workspace: workspace, estate: known, subject: known.name).perform("trivet rebalance") {
            sessions in
            let view = UpdateView(hosts: sessions)
            for move in plan.moves {
                let now: Balance.Plan = try await view.ask(BalanceAPI.plan)
                // A task that has just moved may still be ending.
                if let why = now.stays[move.service], plan.moves.first(where: { $0.service == move.service }) == move {
                    Terminal.say("\(move.service) stays: \(why)")
                    continue
                }
                Terminal.say("\(move.service) moves from \(move.from)")
                let failures: [Failure] = try await view.ask(BalanceAPI.move, move, within: 330)
                if let failure = failures.first { throw failure }
            }
            return "The moves are done; `trivet rebalance` shows whether more would help."
        }
    }
}

extension Balance.Move: Listable {
    static let columns = ["SERVICE", "FROM", "TO", "OUTAGE", "WHY"]

    var cells: [String] { [service, from, to, outage == 0 ? "none" : "\(outage) s and its start", why] }
}
