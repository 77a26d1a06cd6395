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

/// `trivet move`
struct MoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "move",
        abstract: "Bring an adopted application over from its old server, or back.",
        discussion: """
            Copies while it runs, shows how long the rest will take, and asks. Then it stops the application, copies and compares the rest,
            starts it here, and has the old web server forward. What fails before that is undone. The cut-over goes on if you stop waiting.

            Moving is experimental, and can make a protected directory public. Follow the checklists in docs/guides/migrate-server.md.

            EXAMPLES
              trivet move forum
              trivet move forum --back
              trivet move --finish --from root@old.example
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The stack that `trivet adopt` made.", completion: .estate(.stacks)) var app: String?
    @Option(help: ArgumentHelp("The old server; else the stack's `from`.", valueName: "login")) var from: String?
    @Flag(help: "Back to the old server, with all that was written here.") var back = false
    @Flag(help: "Only copy, and show the times.") var warm = false
    @Flag(help: "End the link to the old server, and with it all forwarding.") var finish = false
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false
    @Option(help: ArgumentHelp("Timeout until its pages answer here.", valueName: "seconds")) var timeout = 120

    func validate() throws {
        guard finish ? app == nil && from != nil : app != nil else {
            throw ValidationError("name a stack, or say --finish --from LOGIN")
        }
    }

    func run() async throws {
        let move = ApplicationMove(try estate.context(assumeYes: yes), from: from, back: back, timeout: timeout)
        guard let app else { return try await move.endLink() }
        try await move.move(app, onlyCopy: warm)
    }
}
