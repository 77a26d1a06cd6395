import ArgumentParser
import Escaping
import Estate
import Hosts
import Migration
import Operations
import Planning
import Trust

struct AdoptCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "adopt",
        abstract: "Inspect an old server, and create stacks from its applications.",
        discussion: """
            The command reads containers, Compose projects, Swarm stacks, Apache and nginx sites, databases and cron
            jobs. It changes nothing on the old server.

            It adds stacks, databases, jobs and secrets to the estate, and lists the decisions that you must make in
            MOVING.md. Stacks from an earlier run are not changed.

            EXAMPLES
              trivet adopt root@old.example
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The old server, as USER@HOST[:PORT]. The user must be root or have sudo.") var login: String
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let adoption = try await ServerAdopter(estate.context()).adopt(login)
        try Listing.print(adoption.entries, as: format)
        guard adoption.entries.isEmpty || adoption.entries.contains(where: { !$0.hasMoved }) else {
            return Terminal.say("next: read MOVING.md, which lists what is left on the old server")
        }
        Terminal.say("next: read MOVING.md, run `trivet apply`, then run `trivet move NAME` for each application")
    }
}

extension Adoption.Entry: Listable {
    static let columns = ["APPLICATION", "ROUTES", "DATA", "OUTAGE", "STATE"]

    var cells: [String] {
        let estimates: [String] = hasMoved ? ["", ""] : [ByteCount.text(bytes), Age.text(outage)]
        return [name, routes.joined(separator: ", ")] + estimates + [state]
    }
}
