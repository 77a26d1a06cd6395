import Escaping
import Hosts
import Planning

/// A Docker or Podman image on the operator's machine.
struct LocalImage: Sendable {
    /// `docker` or `podman`.
    let engine: String
    let id: String
    let architecture: String

    /// The command that exports the image. It uses the ID, so that loading the image overwrites no tag on the host.
    var saving: Command { Command(engine, ["save", id]) }

    static func find(_ name: String, by programs: any Programs) async throws -> LocalImage {
        var words: [String] = []
        for engine in ["docker", "podman"] {
            let look =
                "command -v \(engine) > /dev/null || exit 127; \(engine) image inspect --format '{{.Id}} {{.Architecture}}' -- \"$1\""
            let result = try await programs.run(Command("sh", ["-c", look, "sh", name]))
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

    /// Strips another registry's prefix from an image name. Both `docker.io/library/site:1` and Podman's
    /// `localhost/site:1` become `site:1`.
    ///
    /// - Parameter own: the estate's registry.
    static func plainName(of image: String, own: String?) -> String {
        let parts = image.splitBytes(at: "/", keepingEmpty: true)
        guard parts.count > 1, parts[0] != own else { return image }
        guard parts[0] == "localhost" || parts[0].contains(where: { ".:".contains($0) }) else { return image }
        return parts.dropFirst(parts[1] == "library" ? 2 : 1).joined(separator: "/")
    }
}
