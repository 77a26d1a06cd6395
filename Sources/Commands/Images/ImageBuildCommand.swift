import ArgumentParser
import Hosts
import Operations

struct ImageBuildCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "build",
        abstract: "Build a directory's Dockerfile on a host, and push the image to the estate's registry.",
        discussion: """
            You do not need Docker on this machine. Trivet sends the directory to a host, except for the files that
            .dockerignore excludes. An interrupted build leaves nothing behind. The directory can have any size, and the
            Dockerfile at most \(InputLimit.dockerfile.amount).

            Run `trivet deploy STACK` afterwards to use the new image.

            EXAMPLES
              trivet image build app                      push as registry.internal:5000/app
              trivet image build app --tag site/web:2 --build-arg VERSION=2
              trivet image build . --file docker/web.Dockerfile --target production
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The directory with the Dockerfile.", completion: .directory) var directory: String
    @Option(
        name: [.customShort("t"), .long],
        help: ArgumentHelp("Name the image in the registry. Defaults to the directory's name.", valueName: "name:tag")
    )
    var tag: String?
    @Option(
        name: [.customShort("f"), .long],
        help: ArgumentHelp(
            "Use this Dockerfile. The path is relative to the current directory or the build directory.",
            valueName: "file"
        ),
        completion: .file()
    )
    var file: String?
    @Option(
        name: .customLong("build-arg"),
        help: ArgumentHelp(
            "Set a build argument. Without =VALUE, the value comes from the environment.",
            valueName: "name=value"
        )
    )
    var arguments: [String] = []
    @Option(help: ArgumentHelp("Build this stage of the Dockerfile.", valueName: "stage")) var target: String?
    @Flag(help: "Pull newer base images.") var pull = false
    @Flag(help: "Do not use the build cache.") var noCache = false
    @Option(
        help: ArgumentHelp("Build on this host. Defaults to the first host that runs the registry.", valueName: "name")
    )
    var host: String?
    @Option(help: "Choose the output format.") var format = OutputFormat.text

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

    /// The options that are passed on to `docker build`.
    private var options: [String] {
        (target.map { ["--target", $0] } ?? [])
            + (pull ? ["--pull"] : []) + (noCache ? ["--no-cache"] : [])
    }
}
