import ArgumentParser
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Import
import Operations
import Planning
import Systems
import Trust

struct MoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "move",
        abstract: "Migrate an adopted application from its old server, or back to it.",
        discussion: """
            The command copies the data while the application runs, estimates the outage, and asks for confirmation. It
            then stops the application, copies and verifies the remaining changes, and starts it in the estate. Finally
            it makes the old web server forward requests.

            If an earlier step fails, the move is undone. The cut-over continues if you interrupt the command.

            Moving is experimental, and can make a protected directory public. Follow the checklists in
            docs/guides/migrate-server.md.

            EXAMPLES
              trivet move forum
              trivet move forum --back
              trivet move --finish --from root@old.example
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The stack that `trivet adopt` made.", completion: .estate(.stacks)) var app: String?
    @Option(help: ArgumentHelp("Connect to this old server. Defaults to the stack's `from`.", valueName: "login"))
    var from: String?
    @Flag(help: "Move back to the old server, with all data written since the move.") var back = false
    @Flag(name: [.customLong("copy-only"), .long], help: "Copy the data and show the timings, but do not cut over.")
    var warm = false
    @Flag(help: "Remove the link to the old server, which stops all forwarding.") var finish = false
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
    @Option(help: ArgumentHelp("Wait at most this long for the moved application to respond.", valueName: "seconds"))
    var timeout = 120

    func validate() throws {
        guard finish ? app == nil && from != nil : app != nil else {
            throw ValidationError("name a stack, or use --finish --from LOGIN")
        }
    }

    func run() async throws {
        let move = ApplicationMove(try estate.context(assumeYes: yes), from: from, back: back, timeout: timeout)
        guard let app else { return try await move.endLink() }
        try await move.move(app, onlyCopy: warm)
    }
}
