import Escaping
package import Estate
package import Hosts
import Planning
import Systems

/// A directory with a Dockerfile, on this machine.
package struct BuildSource: Sendable {
    private static let usual = ["Dockerfile", "Containerfile"]

    /// The absolute path of the build directory, with symlinks resolved.
    let directory: String
    /// The Dockerfile's file name, which appears in the builder's messages.
    package let name: String
    private let recipe: [UInt8]
    private let ignored: String

    /// Locates the build directory and reads its Dockerfile.
    ///
    /// - Parameter file: the Dockerfile's path, relative to the working directory or the build directory. It defaults
    ///   to `Dockerfile` or `Containerfile`.
    package init(_ given: String, file: String?, files: GuardedFiles = GuardedFiles()) throws {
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
            let recipe = try place == file ? InputLimit.dockerfile.read(file: place) : Self.read(place, in: root, files)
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
        let rules =
            try Self.read("\(place).dockerignore", in: root, files)
            ?? Self.read("\(root)/.dockerignore", in: root, files)
        ignored = try TextFile.decode(rules ?? [], named: ".dockerignore")
    }

    /// Reads a file whose content the builder receives. The directory may come from somebody else, so a link must stay
    /// in it, or in the link's own directory.
    private static func read(_ path: String, in root: String, _ files: GuardedFiles) throws -> [UInt8]? {
        guard let bytes = try files.read(path) else { return nil }
        let real = HostFile.followed(path)
        let parent = Paths.directory(of: path)
        let allowed = [root, HostFile.followed(parent.isEmpty ? "." : parent)]
        guard allowed.contains(where: { Paths.isWithin(real, $0) }) else {
            throw Failure(
                .invalid,
                "\(path) is a link to \(real), which is outside the build's directory",
                next: "if the build may read that file, replace the link with a copy"
            )
        }
        return bytes
    }

    /// Reads the Dockerfile of a service's build. Git's directories stay out unless `.dockerignore` includes them,
    /// because they differ between checkouts of the same commit.
    package init(_ build: ServiceBuild, in workspace: Workspace) throws {
        let files = workspace.guardedFiles
        directory = HostFile.followed(workspace.absolute(build.context))
        let place = build.dockerfile.map(workspace.absolute)
        let inline: [UInt8]? = build.inlineDockerfile.map { Array($0.reveal().utf8) }
        guard let recipe = try inline ?? place.flatMap({ try files.read($0) }) else {
            throw Failure(.invalid, "\(build.dockerfile ?? "the Dockerfile") has disappeared", next: "trivet check")
        }
        self.recipe = recipe
        name = place.map { Paths.name(of: $0) } ?? "Dockerfile"
        let rules =
            try place.flatMap { try files.read("\($0).dockerignore") } ?? files.read("\(directory)/.dockerignore")
        ignored = try "**/.git\n" + TextFile.decode(rules ?? [], named: ".dockerignore")
    }

    /// The default image name, derived from the directory's name. It is nil for a directory such as `/`.
    package var imageName: String? {
        let last = directory.splitBytes(at: "/").last?.lowercased() ?? ""
        let plain = last.map { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) ? $0 : "-" }
        let isEdge = { (letter: Character) in "._-".contains(letter) }
        let name = String(plain.drop(while: isEdge).reversed().drop(while: isEdge).reversed())
        return name.isEmpty ? nil : name
    }

    func context(neverSending own: [String], keys: [[UInt8]] = []) throws -> BuildContext {
        let kept = Set(own.map(HostFile.followed))
        return try BuildContext(directory, leavingOut: IgnoreRules(ignored), neverSending: kept, keys: keys)
    }

    /// Returns the archive entries for the Dockerfile, the registry logins and `.dockerignore`, which the builder
    /// applies too.
    ///
    /// - Parameter login: Docker's `config.json`, for private base images.
    package func entries(login: String?) -> [ArchiveEntry] {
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
