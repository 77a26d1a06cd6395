import ArgumentParser
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems
import Trust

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
        let workspace = try self.estate.workspace()
        let estate = try workspace.estate()
        let (source, image) = try request(in: estate, files: workspace.guardedFiles)
        let values = try BuildArguments(arguments, environment: ProcessInfo.processInfo.environment)
        let own = workspace.beside.map { "\(workspace.directory)/\($0)" } + [OperatorKey().path]
        let context = try source.context(neverSending: own)
        let builder = try await ImageHost.find(host, for: workspace, isBuilder: true)
        tell(context, to: builder.host)
        let secrets = estate.registries.isEmpty ? [:] : try await workspace.store.load()
        let login = Logins.configuration(estate.registries, secrets: secrets)?.reveal()
        let delivery = ImageDelivery(workspace: workspace, host: builder, image: image)
        let build = ImageScript.Build(image: image.name, file: source.name, options: values.options + options)
        try await delivery.build(build, from: source.entries(login: login) + values.entries + context.entries)
        try delivery.tell(as: format)
    }

    /// - Throws: all that is wrong with what was typed.
    private func request(in estate: Estate, files: GuardedFiles) throws -> (BuildSource, OwnImage) {
        let source = Result { try BuildSource(directory, file: file, files: files) }
        let image = Result {
            guard let name = try tag ?? source.map(\.imageName).get() else {
                throw Failure(.invalid, "the directory has no name for the image", next: "say it: --tag NAME")
            }
            return try OwnImage(named: name, in: estate)
        }
        if tag != nil, case .failure(let first) = source, case .failure(let second) = image {
            throw Failures(all: [first, second].map { Failure.of($0) })
        }
        return (try source.get(), try image.get())
    }

    /// As `docker build` takes them.
    private var options: [String] {
        (target.map { ["--target", $0] } ?? [])
            + (pull ? ["--pull"] : []) + (noCache ? ["--no-cache"] : [])
    }

    private func tell(_ context: BuildContext, to host: Host) {
        if !context.own.isEmpty {
            Terminal.say("left out, as the estate's own: \(context.own.joined(separator: ", "))")
        }
        let isLarge = context.size > 100 << 20
        let hint = isLarge ? ", with \(context.largest); what the image does not need may stand in .dockerignore" : ""
        Terminal.say("sending \(directory) to \(host.name): \(ByteCount.text(context.size))\(hint)")
    }
}
