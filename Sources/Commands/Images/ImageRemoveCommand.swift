import ArgumentParser
import Operations
import Systems

struct ImageRemoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove",
        abstract: "Remove images from the estate's registry, and free their space.",
        discussion: """
            The command is refused if a stack, a service, a pending update or a rollback uses the tag. Other tags of the
            same image stay. You cannot undo a removal. Without a terminal, add --yes.

            EXAMPLES
              trivet image remove guestbook:1
              trivet image remove guestbook:2 guestbook:3 --yes
            """,
        aliases: ["rm"]
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: ArgumentHelp("The images to remove. The tag defaults to latest.", valueName: "name:tag"))
    var images: [String]
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        try await EstateRegistry(estate.context(assumeYes: yes)).remove(images).show(as: format)
    }
}

struct ImagePruneCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "prune",
        abstract: "Remove the images that no tag, service or rollback needs.",
        discussion: """
            Trivet does this automatically for images that are more than a day old. Use this command to free space in
            the estate's registry right away.

            EXAMPLES
              trivet image prune --dry-run
              trivet image prune
            """
    )

    @OptionGroup var estate: EstateOption
    @Flag(help: "List the images without removing them.") var dryRun = false
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        try await EstateRegistry(estate.context()).prune(isDryRun: dryRun).show(as: format)
    }
}

extension RemovedImages {
    fileprivate func show(as format: OutputFormat) throws {
        guard format == .text else { return try Listing.json(self) }
        for name in tags + images { print(name) }
        Terminal.say(summary)
    }
}
