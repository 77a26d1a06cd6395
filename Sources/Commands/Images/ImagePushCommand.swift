import ArgumentParser
import Escaping
import Estate
import Hosts
import Planning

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
        let workspace = try self.estate.workspace()
        let estate = try workspace.estate()
        let name = tag ?? LocalImage.plainName(of: image, own: estate.registry?.server)
        let own = try OwnImage(named: name, in: estate)
        let local = try await LocalImage.find(image)
        let host = try await ImageHost.find(host, for: workspace, isBuilder: false)
        guard local.architecture == host.architecture else {
            throw Failure(
                .invalid,
                "\(image) is for \(local.architecture), and \(host.host.name) is \(host.architecture)",
                next: "build it there: trivet image build DIRECTORY"
            )
        }
        let delivery = ImageDelivery(workspace: workspace, host: host, image: own)
        try await delivery.push(local)
        try delivery.tell(as: format)
    }
}

/// An image that an engine has on this machine.
struct LocalImage: Sendable {
    /// `docker` or `podman`.
    let engine: String
    let id: String
    let architecture: String

    /// Without a name, so that it takes none from an image of the host.
    var saving: Command { Command(engine, ["save", id]) }

    static func find(_ name: String) async throws -> LocalImage {
        var words: [String] = []
        for engine in ["docker", "podman"] {
            let look =
                "command -v \(engine) > /dev/null || exit 127; \(engine) image inspect --format '{{.Id}} {{.Architecture}}' -- \"$1\""
            let result = try await Shell.run(Command("sh", ["-c", look, "sh", name]))
            let parts = result.output.split(whereSeparator: \.isWhitespace).map(String.init)
            if result.succeeded, parts.count == 2 {
                return LocalImage(engine: engine, id: parts[0], architecture: parts[1])
            }
            words.append(Failure.tail(result.errors, lines: 2))
        }
        let isDirectory = FileStatus(name)?.isDirectory == true
        throw Failure(
            .invalid,
            isDirectory ? "\(name) is a directory" : "neither Docker nor Podman has an image \(name) on this machine",
            words: words.filter { !$0.isEmpty }.joined(separator: "\n"),
            next:
                "\(isDirectory ? "" : "to build one on a host: ")trivet image build \(isDirectory ? name : "DIRECTORY")"
        )
    }

    /// Without another registry in front: `docker.io/library/site:1` and `localhost/site:1`, which is Podman's, are `site:1`.
    ///
    /// - Parameter own: the estate's registry.
    static func plainName(of image: String, own: String?) -> String {
        let parts = image.splitBytes(at: "/", keepingEmpty: true)
        guard parts.count > 1, parts[0] != own else { return image }
        guard parts[0] == "localhost" || parts[0].contains(where: { ".:".contains($0) }) else { return image }
        return parts.dropFirst(parts[1] == "library" ? 2 : 1).joined(separator: "/")
    }
}
