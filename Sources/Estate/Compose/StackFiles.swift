import Escaping

/// Performs all file reads for a stack, and enforces the size limits and the paths that the estate file allows.
package final class StackFiles {
    /// The real paths of the files and directories that were read outside the estate's directory.
    private(set) var outside: Set<String> = []
    /// The paths of the Compose and env files that were read.
    package private(set) var parsed: Set<String> = []
    /// The values for `${trivet:NAME}` placeholders, from the stack's `env`. A secret appears here as a reference into
    /// ``SecretTable`` instead of its value.
    var variables: [String: String] = [:]
    private let source: FileSource
    private let spec: StackSpec
    private let faults: FaultList
    /// The paths of all files and directories that the stack refers to.
    package private(set) var named: Set<String> = []
    /// How many more bytes ``settingsFiles(in:)`` may read for this stack.
    private var searchableBytes = 4 << 20

    init(_ source: FileSource, of spec: StackSpec, faults: FaultList) {
        self.source = source
        self.spec = spec
        self.faults = faults
    }

    /// Reads a file and expands its placeholders if it is text, or returns nil if it does not exist. The caller must
    /// count the content towards the size limits.
    func read(_ path: String) throws(FileRefusal) -> [UInt8]? {
        guard count(path) else { return nil }
        do {
            // Treat a directory as a missing file, because `.env` is sometimes a link to a Python virtual environment.
            if source.realPath(path) != nil, source.isDirectory(path) { return nil }
            try admit(path)
            guard let content = try source.read(path) else { return nil }
            guard let text = String(validating: content, as: UTF8.self) else { return content }
            let filled = try SecretPlaceholder.fill(text) { try value(of: $0, in: path) }
            return Array(filled.utf8)
        } catch {
            throw FileRefusal(error, reading: path)
        }
    }

    /// Reads a Compose or env file as text. Every read counts towards the size limit, because the file is parsed each
    /// time.
    func text(_ path: String) throws(FileRefusal) -> String? {
        guard let content = try read(path), charge(content.count, of: path) else { return nil }
        parsed.insert(path)
        return try TextFile.decode(content, named: path)
    }

    /// Whether a file exists. Also returns true if access is denied, so that the caller tries to read it and gets the
    /// real error.
    func hasFile(_ path: String) -> Bool {
        do { return try read(path) != nil } catch { return true }
    }

    /// Whether the path is a directory. Throws if it is one that the stack is not allowed to read.
    func isDirectory(_ path: String) throws(FileRefusal) -> Bool {
        guard count(path), source.isDirectory(path) else { return false }
        try admit(path)
        return true
    }

    func isExecutable(_ path: String) -> Bool { source.isExecutable(path) }

    /// Throws unless a build may use the path. Without `reads`, it must be in the directory of a Compose file.
    func admitForBuild(_ path: String) throws(FileRefusal) {
        let roots: [String] = (spec.reads ?? composeFiles.map(Paths.directory)).map { Paths.join("", $0) }
        let isInside: Bool =
            if let real = source.realPath(path) {
                roots.compactMap(source.realPath).contains { Paths.isWithin(real, $0) }
            } else {
                roots.contains { Paths.isWithin(path, $0) }
            }
        guard isInside else {
            let list = (roots + [path]).unique.map { $0.isEmpty ? "." : $0 }
            throw FileRefusal(
                "`\(path.isEmpty ? "." : path)` leads outside the stack's directory, which a build must not leave",
                "move it next to the Compose file, or set `reads: \(YAMLValue.texts(list).flow)` for `\(spec.name)` in the estate file"
            )
        }
        try admit(path)
    }

    /// Throws if a file that a build uses without naming it exists, and the build may not use it.
    func admitForBuild(ifPresent path: String) throws(FileRefusal) {
        if source.realPath(path) != nil { try admitForBuild(path) }
    }

    func fingerprint(of build: ServiceBuild) throws(FileRefusal) -> String? {
        do { return try source.fingerprint(build, spec.name) } catch {
            throw FileRefusal(error, reading: build.context)
        }
    }

    /// The certificate of the estate's authority. It is public, so every stack may read it.
    var authority: [UInt8]? { try? source.read("authority.pem") }

    func lastImage(of service: String) -> String? { source.lastImage("\(spec.name)_\(service)") }

    private static let settingsEndings: Set<String> = [
        "Caddyfile", "cfg", "cnf", "conf", "env", "ini", "json", "properties", "template", "toml", "vcl", "xml", "yaml",
        "yml",
    ]

    /// Reads the configuration files among the first 200 entries below a directory that ``isDirectory(_:)`` has
    /// admitted. It skips unreadable files and links that lead out of the directory.
    func settingsFiles(in directory: String) -> [[UInt8]] {
        let root = source.realPath(directory) ?? ""
        var paths = [directory]
        var contents: [[UInt8]] = []
        for index in 0..<200 where index < paths.count && searchableBytes > 0 {
            let path = paths[index]
            if let real = source.realPath(path), !Paths.isWithin(real, root) { continue }
            let ending: String = Paths.name(of: path).splitBytes(at: ".").last ?? ""
            if source.isDirectory(path) {
                let names: [String] = (try? source.list(path)) ?? []
                paths += names.sorted().prefix(200).map { Paths.join(path, $0) }
            } else if Self.settingsEndings.contains(ending), let content = try? source.read(path) {
                searchableBytes -= content.count
                contents.append(content)
            }
        }
        return contents
    }

    private func value(of variable: String, in path: String) throws -> String {
        guard let value = variables[variable] else {
            throw FileRefusal(
                "`\(path)` uses `\(SecretPlaceholder.text(for: variable))`, which is not set",
                "set `env: { \(variable): !secret … }` for `\(spec.name)` in the estate file"
            )
        }
        return charge(value.utf8.count, of: path) ? value : ""
    }

    private func count(_ path: String) -> Bool {
        faults.check(path.utf8.count, against: .pathBytes, at: nil)
            && faults.spend(named.insert(path).inserted ? 1 : 0, of: .paths, at: nil)
    }

    private func charge(_ size: Int, of path: String) -> Bool {
        var start = Position(line: 1, column: 1)
        start.file = path
        return faults.spend(size, of: .bytes, at: start)
    }

    private lazy var composeFiles = [spec.compose] + (spec.overrides ?? [])
    /// The paths that the stack may read. They default to the estate's directory and the directories of its Compose
    /// files.
    private lazy var granted = spec.reads ?? ([""] + composeFiles.map(Paths.directory)).unique
    private lazy var realGranted = (granted + (spec.reads == nil ? composeFiles : [])).compactMap(source.realPath)
    private lazy var realEstate = source.realPath("") ?? ""

    private func admit(_ path: String) throws(FileRefusal) {
        do { try source.check(path) } catch { throw FileRefusal(error, reading: path) }
        guard path != "/dev/null", let real = source.realPath(path) else { return }
        let looksGranted = granted.contains { Paths.isWithin(Paths.join("", path), Paths.join("", $0)) }
        // Allow a path that resolves into a permitted directory. If the stack has no `reads` list, also allow a path
        // that openly points elsewhere, but refuse one that escapes through a symbolic link.
        guard realGranted.contains(where: { Paths.isWithin(real, $0) }) || spec.reads == nil && !looksGranted else {
            let isInEstate = Paths.isWithin(real, realEstate)
            let list = (granted + [isInEstate ? Paths.rest(of: real, behind: realEstate) : real]).map {
                $0.isEmpty ? "." : $0
            }
            throw FileRefusal(
                "`\(path)` \(looksGranted ? "resolves through a symbolic link to `\(real)`, which " : "")is outside the paths that the stack may read",
                "to allow this, set `reads: \(YAMLValue.texts(list).flow)` for `\(spec.name)` in the estate file"
            )
        }
        if !Paths.isWithin(real, realEstate) { outside.insert(real) }
    }
}
