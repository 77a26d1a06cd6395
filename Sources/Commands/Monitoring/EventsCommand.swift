import AgentAPI
import ArgumentParser
import FoundationEssentials
import Operations
import Systems

struct EventsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "events",
        abstract: "Show events from all hosts, such as deployments, failovers and container crashes.",
        discussion: """
            Events are listed oldest first, with times in UTC. The output names any host that does not respond.

            EXAMPLES
              trivet events
              trivet events --limit 200 --format json
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: "Show this many of the newest events.") var limit = 50
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func validate() throws {
        if limit < 0 { throw ValidationError("--limit takes 0 or more") }
    }

    func run() async throws {
        let client = EstateClient(try estate.context())
        let found = try await client.get(JournalAPI.estateEvents.query("limit", limit))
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
