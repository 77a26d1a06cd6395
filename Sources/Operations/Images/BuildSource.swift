import Escaping
import Hosts
import Planning
import Systems

/// A directory with a Dockerfile, on this machine.
struct BuildSource: Sendable {
    private static let usual = ["Dockerfile", "Containerfile"]

    /// Absolute, without links.
    let directory: String
    /// The Dockerfile's own name, by which the builder's words call it.
    let name: String
    private let recipe: [UInt8]
    private let ignored: String

    /// - Parameter file: the Dockerfile, from here or from the directory; nil for the usual one.
    init(_ given: String, file: String?, files: GuardedFiles = GuardedFiles()) throws {
        let root = HostFile.followed(given)
        guard FileStatus(root)?.isDirectory == true else {
            throw Failure(.invalid, "there is no directory \(given)", next: "name the one that has the Dockerfile")
        }
        directory = root
        let places = file.map { [$0, "\(root)/\($0)"] } ?? Self.usual.map { "\(root)/\($0)" }
        // A path that the operator has typed may be a pipe, such as /dev/stdin.
        guard let place = places.first(where: HostFile.exists),
            let recipe = try place == file ? HostFile.read(place) : files.read(place)
        else {
            throw Failure(
                .invalid,
                "there is no \(file ?? "Dockerfile") in \(given) that can be read",
                next: file == nil ? "write one, or name it: --file FILE" : "its path counts from here, or from \(given)"
            )
        }
        self.recipe = recipe
        name = place.splitBytes(at: "/").last ?? "Dockerfile"
        let rules = try files.read("\(place).dockerignore") ?? files.read("\(root)/.dockerignore")
        ignored = String(decoding: rules ?? [], as: UTF8.self)
    }

    /// A name for the image; nil for a directory without one, such as `/`.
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

    /// What the builder gets besides the directory. It follows `.dockerignore` itself as well.
    ///
    /// - Parameter login: Docker's `config.json` for base images that want one.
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
