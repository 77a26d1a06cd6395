import ArgumentParser
import Operations

struct ImagePushCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "push",
        abstract: "Push a local Docker or Podman image to the estate's registry.",
        discussion: """
            The image is sent over SSH through a host, so this machine needs no access to the registry.

            EXAMPLES
              trivet image push guestbook:2               push as registry.internal:5000/guestbook:2
              trivet image push 3f2a9c --tag guestbook
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The name or ID of the local image.") var image: String
    @Option(
        name: [.customShort("t"), .long],
        help: ArgumentHelp("Name the image in the registry. Defaults to its local name.", valueName: "name:tag")
    )
    var tag: String?
    @Option(
        help: ArgumentHelp(
            "Push through this host. Defaults to the first host that runs the registry.",
            valueName: "name"
        )
    )
    var host: String?
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let registry = EstateRegistry(try estate.context())
        try await registry.push(image, tag: tag, through: host).show(as: format, in: registry.workspace)
    }
}
