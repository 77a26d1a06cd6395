import ArgumentParser
import Operations

/// `trivet image push`
struct ImagePushCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "push",
        abstract: "Push an image that Docker or Podman has on this machine to the estate's registry.",
        discussion: """
            It goes by SSH through a host, so this machine needs no way to the registry.

            EXAMPLES
              trivet image push guestbook:2               as registry.internal:5000/guestbook:2
              trivet image push 3f2a9c --tag guestbook
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The image's name or ID here.") var image: String
    @Option(
        name: [.customShort("t"), .long],
        help: ArgumentHelp("What it is called in the registry; else as here.", valueName: "name:tag")
    )
    var tag: String?
    @Option(help: ArgumentHelp("Through this host; else the first with the registry.", valueName: "name"))
    var host: String?
    @Option(help: "How to print what was pushed: text or json.") var format = OutputFormat.text

    func run() async throws {
        let registry = EstateRegistry(try estate.context())
        try await registry.push(image, tag: tag, through: host).show(as: format, in: registry.workspace)
    }
}
