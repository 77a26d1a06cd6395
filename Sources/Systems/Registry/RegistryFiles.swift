import Escaping
import Planning

/// The files in the registry's storage, as `cleanup.sh` lists them. Digests here have no `sha256:` prefix.
struct RegistryFiles: Sendable {
    enum Role: Sendable, Equatable {
        /// The content of a layer, an image's configuration or a manifest.
        case blob
        /// Makes a blob a layer of a repository.
        case layerLink
        /// Makes a blob a manifest of a repository.
        case manifestLink
        /// Holds the digest to which a tag points.
        case tag
        /// Records that a tag has pointed to a manifest.
        case tagHistory
        /// Belongs to the unfinished upload with this ID.
        case upload(String)
        case unknown
    }

    struct Entry: Sendable {
        var path: String
        /// The file's ctime in Unix seconds. Unlike its mtime, this is recent after a restore or a copy.
        var changed: Int
        var size: Int
        var role = Role.unknown
        var repository: String?
        /// The repository and tag, such as `site/web:1`.
        var tag: String?
        var digest: String?

        var isSetAside: Bool { path.hasSuffix(".unused") }
    }

    private(set) var entries: [Entry] = []
    /// The digest to which each tag points.
    private(set) var tags: [String: String] = [:]
    /// The digests that each manifest mentions.
    private(set) var references: [String: [String]] = [:]

    init(listing: String) throws {
        for line in listing.utf8.split(separator: UInt8(ascii: "\n")) {
            let text = String(decoding: line, as: UTF8.self)
            let words = text.splitBytes(at: " ")
            if words.count == 4, words[0] == "file", let changed = Int(words[2]), let size = Int(words[3]) {
                entries.append(Self.entry(words[1], changed: changed, size: size))
            } else if words.count > 2, words[0] == "refers" {
                let source = Self.entry(words[1], changed: 0, size: 0)
                if let tag = source.tag { tags[tag] = words[2] }
                if let digest = source.digest { references[digest, default: []].append(contentsOf: words[2...]) }
            } else {
                throw Failure(
                    .failed,
                    "the registry's directory contains an unexpected file, so nothing was removed",
                    words: String(text.prefix(300)),
                    next: "move that file out of the registry's directory, then run the same command again"
                )
            }
        }
    }

    private static func entry(_ path: String, changed: Int, size: Int) -> Entry {
        var entry = Entry(path: path, changed: changed, size: size)
        let parts = path.splitBytes(at: "/")
        if parts.count == 5, path.hasBytePrefix("blobs/sha256/") {
            entry.role = .blob
            entry.digest = parts[3]
        }
        // No component of a repository's name can start with an underscore.
        guard path.hasBytePrefix("repositories/"), let end = parts.firstIndex(where: { $0.hasPrefix("_") }) else {
            return entry
        }
        let repository = parts[1..<end].joined(separator: "/")
        let folders = Array(parts[end...].dropLast())
        entry.repository = repository
        entry.role = role(in: folders)
        if entry.role == .tag || entry.role == .tagHistory { entry.tag = "\(repository):\(folders[2])" }
        let links: [Role] = [.layerLink, .manifestLink, .tagHistory]
        if links.contains(entry.role) { entry.digest = folders.last }
        return entry
    }

    /// Returns the role of a file from the folders between its repository and itself.
    private static func role(in folders: [String]) -> Role {
        let isTag = folders.starts(with: ["_manifests", "tags"])
        if folders.count > 1, folders[0] == "_uploads" { return .upload(folders[1]) }
        if folders.count == 3, folders.starts(with: ["_layers", "sha256"]) { return .layerLink }
        if folders.count == 4, folders.starts(with: ["_manifests", "revisions", "sha256"]) { return .manifestLink }
        if folders.count == 4, isTag, folders[3] == "current" { return .tag }
        if folders.count == 6, isTag, folders[4] == "sha256" { return .tagHistory }
        return .unknown
    }

    /// Returns the digests of the matching files.
    func digests(where matches: (Entry) -> Bool) -> Set<String> { Set(entries.filter(matches).compactMap(\.digest)) }

    /// Returns the digests and everything that they refer to, such as the images of an index and their layers.
    func reachable(from roots: Set<String>) -> Set<String> {
        var found = roots
        var pending = Array(roots)
        while let digest = pending.popLast() {
            for next in references[digest] ?? [] where found.insert(next).inserted { pending.append(next) }
        }
        return found
    }
}
