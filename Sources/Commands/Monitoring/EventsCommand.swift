import AgentAPI
import ArgumentParser
import FoundationEssentials
import Operations
import Systems

/// `trivet events`
struct EventsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "events",
        abstract: "What happened, on all hosts: applies, deployments, failovers, deaths of containers.",
        discussion: """
            The newest are the last; times are in UTC.

            EXAMPLES
              trivet events
              trivet events --limit 200 --format json
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: "So many of the newest.") var limit = 50
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func validate() throws {
        if limit < 0 { throw ValidationError("--limit takes 0 or more") }
    }

    func run() async throws {
        let client = EstateClient(try estate.context())
        let found = try await client.get(JournalAPI.estateEvents.query("limit", limit))
        // Agents of older versions give one where none is wanted.
        try Listing.print(Array(found.events.sorted { $0.time < $1.time }.suffix(limit)), as: format)
        TerminalDialogue().reportSilent(found.missing)
    }
}

extension JournalEntry: Listable {
    static let columns = ["TIME", "HOST", "WHO", "WHAT"]
    var cells: [String] {
        let news = [what, subject].filter { !$0.isEmpty }.joined(separator: " ")
        return [time.ISO8601Format(), host, who, detail.isEmpty ? news : "\(news): \(detail)"]
    }
}
