import Escaping
import Estate
import FoundationEssentials
import Hosts
import Import
import Planning
import Workspace

/// Maps the files of an added stack to `stacks/NAME`, preserving their relative paths. A source that is already inside
/// the estate's directory stays in place, and so does the operator's own checkout.
package struct StackLayout {
    /// The contents of the files to write, by destination path.
    package var files: [String: [UInt8]] = [:]
    /// The directories to copy recursively, as a map from destination to source.
    package private(set) var directories: [String: String] = [:]
    /// The paths that the stack may read, for its `reads` key in the estate file.
    private(set) var reads: [String] = []
    /// Files that only their owner could read in the source.
    private var privateFiles: Set<String> = []
    /// The source directory that maps to `destination`.
    private let origin: String
    private let destination: String
    private let workspace: Workspace
    /// The checkout that the stack refers to, relative to the estate's directory.
    private(set) var checkout: String?
    /// The destinations of the files that were generated for a checkout, by their paths in the source.
    private var generated: [String: String] = [:]

    init(_ addition: StackAddition, from source: AddSource, into workspace: Workspace) throws {
        self.workspace = workspace
        let estate = HostFile.followed(workspace.directory).trimmingBytePrefix("/")
        let needed = (source.asked + addition.written.keys).filter(Paths.staysInside)
        var top = Paths.directory(of: addition.spec.compose)
        while !top.isEmpty, !needed.allSatisfy({ Paths.isWithin($0, top) }) { top = Paths.directory(of: top) }
        if let boundary = source.boundary, Paths.isWithin(top, estate) {
            origin = estate
            destination = ""
            try stay(addition, source, within: boundary)
        } else if let boundary = source.boundary, addition.isInCheckout {
            origin = estate
            destination = "stacks/\(addition.spec.name)"
            refer(addition, source, within: boundary)
        } else {
            origin = top
            destination = "stacks/\(addition.spec.name)"
            copy(source)
        }
        for (path, text) in addition.written { files[placed(path)] = Array(text.utf8) }
        reads += source.absoluteFiles.sorted()
        if let path = files.keys.filter(Names.isProjectMarkerFile).min() {
            throw Failure(
                .invalid,
                "the source wants to write \(path), which Git or Trivet would read as configuration",
                next: "rename that file in the source"
            )
        }
    }

    /// The path in the estate's directory for a path of the source.
    func placed(_ path: String) -> String {
        guard checkout != nil else { return Paths.join(destination, Paths.rest(of: path, behind: origin)) }
        return generated[path] ?? relativeToOrigin(path)
    }

    private func relativeToOrigin(_ path: String) -> String {
        let upwards: [String] = Paths.components(of: Paths.rest(of: origin, behind: path)).map { _ in ".." }
        return Paths.join(upwards.joined(separator: "/"), Paths.rest(of: path, behind: origin))
    }

    private mutating func refer(_ addition: StackAddition, _ source: AddSource, within boundary: SourceBoundary) {
        let root = Paths.directory(of: addition.spec.compose)
        checkout = relativeToOrigin(root)
        for path in addition.written.keys {
            let folder = path == addition.overridePath ? destination : "\(destination)/\(StackSpec.overlayName)"
            generated[path] = Paths.join(folder, Paths.rest(of: path, behind: root))
        }
        let used: [String] = Array(source.found.keys) + source.directories
        reads = [destination] + grants(for: used, within: boundary, isShared: boundary.isClosed(boundary.root))
    }

    /// Returns the entries for `reads`. In a directory that holds more than the stack, only the paths in use are granted.
    private func grants(for paths: [String], within boundary: SourceBoundary, isShared: Bool) -> [String] {
        let used: [String] = paths.filter { isShared || !Paths.isWithin(HostFile.followed("/" + $0), boundary.root) }
        let granted: [String] = (isShared ? [] : [boundary.root]) + used.sorted()
        return granted.map(placed).unique.map { $0.isEmpty ? "." : $0 }
    }

    private mutating func copy(_ source: AddSource) {
        reads = [destination]
        for path in source.directories { directories[placed(path)] = path }
        for (path, content) in source.found {
            files[placed(path)] = content
            if source.server == nil, FileStatus("/" + path)?.mode.hasSuffix("0") == true {
                privateFiles.insert(placed(path))
            }
        }
    }

    private mutating func stay(_ addition: StackAddition, _ source: AddSource, within boundary: SourceBoundary) throws {
        if let path = addition.written.keys.filter({ boundary.isClosed("/" + $0) }).min() {
            throw Failure(
                .invalid,
                "the source wants to write /\(path), which does not belong to this stack",
                next: "move the source out of the estate's directory"
            )
        }
        let isShared = boundary.isClosed(boundary.root) || placed(boundary.root) == "stacks"
        let used: [String] = Array(source.found.keys) + source.directories + Array(addition.written.keys)
        reads = grants(for: used, within: boundary, isShared: isShared)
    }

    /// The estate's files as they will be after ``write()``.
    func preview(with source: AddSource) -> FileSource {
        let present = workspace.files
        let original = { @Sendable [directories] (path: String) in
            directories.first { Paths.isWithin(path, $0.key) }.map {
                Paths.join($0.value, Paths.rest(of: path, behind: $0.key))
            }
        }
        var all = present
        all.read = { path in try original(path).flatMap(source.files.read) ?? present.read(path) }
        all.isDirectory = { path in original(path).map(source.files.isDirectory) ?? present.isDirectory(path) }
        return all.below(contents: files)
    }

    /// The arguments with which `find` selects Git's directories. The estate's own repository would ignore their siblings.
    private static let repositories = ["-name", ".git", "-prune"]

    /// Returns Git's directories among the directories to copy or to mount, which ``write()`` and deployments leave out.
    func omittedRepositories(mounting mounted: [String]) async throws -> [String] {
        let inPlace: [String] = directories.isEmpty ? mounted.map { HostFile.followed(workspace.absolute($0)) } : []
        let roots: [String] = directories.values.sorted().map { "/\($0)/" } + inPlace
        guard !roots.isEmpty else { return [] }
        let found = try await Shell.run(Command("find", roots + Self.repositories + ["-print0"], timeout: 3600))
        return found.output.splitBytes(at: "\0").unique
    }

    /// Builds the stack in a new directory and then renames it, so that a refusal leaves nothing behind.
    func write() async throws {
        guard !destination.isEmpty else { return try writeFiles(into: ConfinedDirectory(workspace.directory)) }
        guard !files.isEmpty else { return }
        let stacks = ConfinedDirectory(workspace.absolute("stacks"))
        let staging = ConfinedDirectory("\(stacks.root)/.adding-\(Paths.name(of: destination))")
        try? FileManager.default.removeItem(atPath: staging.root)
        defer { try? FileManager.default.removeItem(atPath: staging.root) }
        for (path, origin) in directories.sorted(by: { $0.key < $1.key }) {
            let place = try staging.absolute("\(path)/.")
            // Skip a directory that was already copied with its parent.
            guard !HostFile.exists(place) else { continue }
            try HostFile.makeDirectory(Paths.directory(of: place))
            try await Shell.check(
                Command("cp", ["-a", "/\(origin)/.", place], timeout: 3600).whileProgressing,
                what: "copying /\(origin) failed"
            )
            try await Shell.check(
                Command("find", [place] + Self.repositories + ["-exec", "rm", "-rf", "{}", "+"], timeout: 3600),
                what: "leaving out the Git repositories in /\(origin) failed"
            )
        }
        try writeFiles(into: staging)
        try stacks.move(staging.absolute(destination), to: Paths.name(of: destination))
    }

    /// Whether the file was already copied with a directory, possibly through a symlink within the stack.
    private func has(_ content: [UInt8], at path: String, in directory: ConfinedDirectory) -> Bool {
        guard !path.hasSuffix(".env"), let real = GuardedFiles.realPath("\(directory.root)/\(path)"),
            Paths.isWithin(real, HostFile.followed("\(directory.root)/\(destination)"))
        else { return false }
        return (try? workspace.guardedFiles.read(real)) == content
    }

    private func writeFiles(into directory: ConfinedDirectory) throws {
        let missing = files.filter { path, content in !has(content, at: path, in: directory) }
        for path in missing.keys { _ = try directory.absolute(path) }
        for (path, content) in missing {
            // `.env` files may contain passwords that Trivet does not know about.
            let isPrivate = path.hasSuffix(".env") || privateFiles.contains(path)
            try directory.write(bytes: content, to: path, mode: isPrivate ? "0600" : "0644")
        }
    }
}
