import ArgumentParser
import Operations

struct RemoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove",
        abstract: "Remove a stack with its data, or bring it back.",
        discussion: """
            The command lists the stack's services, routes, volumes, databases, users, secrets, tokens, jobs and
            watches, and asks once. It leaves out whatever something else uses, and keeps your own files. It edits the
            estate file, and applies no other pending change. If it is interrupted, run it again.

            If you have already deleted the stack's entry, it removes the volumes and the database with its name.

            For the period set by `storage.keep_removed`, --undo brings back everything except the tokens, and the next
            `trivet apply` starts the stack. After that, the hosts delete its data. Its backups stay.

            EXAMPLES
              trivet remove forum
              trivet remove forum --yes
              trivet remove forum --undo
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The stack.", completion: .estate(.stacks)) var stack: String
    @Flag(help: "Bring a removed stack back, with its entries, secrets and data.") var undo = false
    @Option(help: ArgumentHelp("Undo the removal of this time. Defaults to the latest.", valueName: "time"))
    var removed: String?
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

    func validate() throws {
        if removed != nil, !undo { throw ValidationError("--removed needs --undo") }
    }

    func run() async throws {
        let removal = StackRemoval(try estate.context(assumeYes: yes), stack: stack)
        if undo { try await removal.undo(removed: removed) } else { try await removal.run() }
    }
}
