import AgentAPI
import ArgumentParser
import Estate
import FoundationEssentials
import Operations
import Planning
import Platform
import Systems
import Workspace

struct EventsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "events",
        abstract: "Show events from all hosts, such as deployments, failovers and container crashes.",
        discussion: """
            Events are listed oldest first, with times in UTC. The output names any host that does not respond. A stack's
            events include the losses and boots of hosts, which may be their cause.

            EXAMPLES
              trivet events
              trivet events --since 12h
              trivet events site --since 02:00 --until 03:00
              trivet events --limit 200 --format json
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "Show only the events of this stack.", completion: .estate(.stacks)) var stack: String?
    @Option(help: ArgumentHelp("Start at this time, such as 2h, 14:30 or 2026-01-31.", valueName: "time")) var since:
        String?
    @Option(help: ArgumentHelp("End at this time.", valueName: "time")) var until: String?
    @Option(help: "Show this many of the newest events. Defaults to 50, or to all with --since.") var limit: Int?
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func validate() throws {
        if let limit, limit < 0 { throw ValidationError("--limit takes 0 or more") }
    }

    func run() async throws {
        let context = try estate.context()
        let range = try TimeArgument().range(tail: nil, since: since, until: until)
        var filter = EventFilter(since: range.since?.date, until: range.until?.moved(by: 1).date)
        let stacks: [StackSpec] = try context.workspace.draft().stacks
        let spec: StackSpec? = stacks.first { $0.name == stack }
        if let stack { filter.names = [stack] + (spec?.routes.map(\.hostName) ?? []) }
        let route = JournalAPI.estateEvents.selecting(filter).query("limit", limit ?? (since == nil ? 50 : 10_000))
        let found = try await EstateClient(context).get(route)
        // A stack that has been removed is known only by its events.
        if let stack, spec == nil, !found.events.contains(where: filter.concernsStack) {
            throw Failure.unknown("the estate has no stack", [stack], among: stacks.map(\.name))
        }
        try Listing.print(found.events.sorted { $0.time < $1.time }, as: format)
        TerminalDialogue().reportUnresponsive(found.missing)
    }
}

extension JournalEntry: Listable {
    static let columns = ["TIME", "HOST", "WHO", "WHAT"]
    var cells: [String] {
        let news = [what, subject].filter { !$0.isEmpty }.joined(separator: " ")
        return [time.ISO8601Format(), host, who, detail.isEmpty ? news : "\(news): \(detail)"]
    }
}
