import ArgumentParser
import Operations

/// `trivet image build`
struct ImageBuildCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "build",
        abstract: "Build a directory's Dockerfile on a host, and push the image to the estate's registry.",
        discussion: """
            Docker is not needed here: the directory is sent to a host, without what its .dockerignore names. A stack that uses
            the image's name runs the new one after `trivet deploy STACK`.

            EXAMPLES
              trivet image build app                      as registry.internal:5000/app
              trivet image build app --tag site/web:2 --build-arg VERSION=2
              trivet image build . --file docker/web.Dockerfile --target production
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The directory with the Dockerfile.", completion: .directory) var directory: String
    @Option(
        name: [.customShort("t"), .long],
        help: ArgumentHelp("What the image is called in the registry; else as the directory.", valueName: "name:tag")
    )
    var tag: String?
    @Option(
        name: [.customShort("f"), .long],
        help: ArgumentHelp("Another Dockerfile; its path counts from here, or from the directory.", valueName: "file"),
        completion: .file()
    )
    var file: String?
    @Option(
        name: .customLong("build-arg"),
        help: ArgumentHelp(
            "A value for an ARG. Without =VALUE it is taken from the environment.",
            valueName: "name=value"
        )
    )
    var arguments: [String] = []
    @Option(help: ArgumentHelp("Build this stage of the Dockerfile.", valueName: "stage")) var target: String?
    @Flag(help: "Look for newer base images.") var pull = false
    @Flag(help: "Build every step again.") var noCache = false
    @Option(help: ArgumentHelp("Where it is built; else on the first host with the registry.", valueName: "name"))
    var host: String?
    @Option(help: "How to print what was pushed: text or json.") var format = OutputFormat.text

    func run() async throws {
        let build = ImageBuild(
            try estate.context(),
            directory: directory,
            tag: tag,
            file: file,
            arguments: arguments,
            options: options,
            host: host
        )
        try await build.run().show(as: format, in: build.workspace)
    }

    /// As `docker build` takes them.
    private var options: [String] {
        (target.map { ["--target", $0] } ?? [])
            + (pull ? ["--pull"] : []) + (noCache ? ["--no-cache"] : [])
    }
}
