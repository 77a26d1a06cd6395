import ArgumentParser
import Escaping
import Estate
import Hosts
import Import
import Operations
import Planning
import Trust

/// `trivet adopt`
struct AdoptCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "adopt",
        abstract: "Read an old server, and make stacks of what runs there.",
        discussion: """
            Reads containers, Compose projects, a Swarm's stacks, sites of Apache and nginx, databases and cron, and changes nothing there.
            Writes stacks, databases, jobs and secrets into the estate, and MOVING.md with what you must decide. Stacks that it has made
            before stay as they are.

            EXAMPLES
              trivet adopt root@old.example
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The old server, as USER@HOST[:PORT]: root, or a user with sudo.") var login: String
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func run() async throws {
        let adoption = try await ServerAdopter(estate.context()).adopt(login)
        try Listing.print(adoption.entries, as: format)
        Terminal.say("next: read MOVING.md, `trivet apply`, then `trivet move NAME` for each")
    }
}

extension Adoption.Entry: Listable {
    static let columns = ["APPLICATION", "ROUTES", "DATA", "OUTAGE", "STATE"]

    var cells: [String] {
        [
            name, routes.joined(separator: ", "), ByteCount.text(bytes), Age.text(outage),
            obstacles.first.map { "not added: \($0)" }
                ?? (decisions.isEmpty ? "ready" : "\(decisions.count) to decide"),
        ]
    }
}
