import Escaping
import Hosts
import Planning
import Systems

/// A directory with a Dockerfile, on this machine.
struct BuildSource: Sendable {
    private static let usual = ["Dockerfile", "Containerfile"]

    /// The absolute path of the build directory, with symlinks resolved.
    let directory: String
    /// The Dockerfile's file name, which appears in the builder's messages.
    let name: String
    private let recipe: [UInt8]
    private let ignored: String

    /// Locates the build directory and reads its Dockerfile.
    ///
    /// - Parameter file: the Dockerfile's path, relative to the working directory or the build directory. It defaults
    ///   to `Dockerfile` or `Containerfile`.
    init(_ given: String, file: String?, files: GuardedFiles = GuardedFiles()) throws {
        let root = HostFile.followed(given)
        guard FileStatus(root)?.isDirectory == true else {
            throw Failure(
                .invalid,
                "there is no directory \(given)",
                next: "specify the directory that contains the Dockerfile"
            )
        }
        directory = root
        let places = file.map { [$0, "\(root)/\($0)"] } ?? Self.usual.map { "\(root)/\($0)" }
        // Read a path that the operator typed without the usual file checks, because it may be a pipe such as
        // /dev/stdin.
        guard let place = places.first(where: HostFile.exists),
            let recipe = try place == file ? HostFile.read(place) : files.read(place)
        else {
            throw Failure(
                .invalid,
                "there is no readable \(file ?? "Dockerfile") in \(given)",
                next: file == nil
                    ? "create one, or specify it with --file FILE"
                    : "give its path relative to the current directory or to \(given)"
            )
        }
        self.recipe = recipe
        name = place.splitBytes(at: "/").last ?? "Dockerfile"
        let rules = try files.read("\(place).dockerignore") ?? files.read("\(root)/.dockerignore")
        ignored = String(decoding: rules ?? [], as: UTF8.self)
    }

    /// The default image name, derived from the directory's name. It is nil for a directory such as `/`.
    var imageName: String? {
        let last = directory.splitBytes(at: "/").last?.lowercased() ?? ""
        let plain = last.map { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) ? $0 : "-" }
        let isEdge = { (letter: Character) in "._-".contains(letter) }
        let name = String(plain.drop(while: isEdge).reversed().drop(while: isEdge).reversed())
        return name.isEmpty ? nil : name
    }

    func context(neverSending own: [String]) throws -> BuildContext {
        try BuildContext(directory, leavingOut: IgnoreRules(ignored), neverSending: Set(own.map(HostFile.followed)))
    }

    /// Returns the archive entries for the Dockerfile, the registry logins and `.dockerignore`, which the builder
    /// applies too.
    ///
    /// - Parameter login: Docker's `config.json`, for private base images.
    func entries(login: String?) -> [ArchiveEntry] {
        let recipe = "\(ImageScript.Place.recipe)/\(name)"
        let login = login.map { text in
            ArchiveEntry(name: ImageScript.Place.logins, content: .bytes(Array(text.utf8)), mode: 0o600)
        }
        return [
            ArchiveEntry(name: ImageScript.Place.context, content: .directory, mode: 0o755),
            ArchiveEntry(name: recipe, content: .bytes(self.recipe)),
            ArchiveEntry(name: "\(recipe).dockerignore", content: .bytes(Array(ignored.utf8))),
        ] + [login].compactMap(\.self)
    }
}
