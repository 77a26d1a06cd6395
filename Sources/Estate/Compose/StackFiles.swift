import Escaping

/// The only way in which a stack reads files. It keeps the stack inside the places that the estate file grants, and within its limits.
package final class StackFiles {
    /// The real paths of the files and directories that were read outside the estate's directory.
    private(set) var outside: Set<String> = []
    /// The Compose and env files among those that were read.
    package private(set) var parsed: Set<String> = []
    /// The values for placeholders: the stack's `env`, with marks for its secrets.
    var variables: [String: String] = [:]
    private let source: FileSource
    private let spec: StackSpec
    private let faults: FaultList
    private var named: Set<String> = []

    init(_ source: FileSource, of spec: StackSpec, faults: FaultList) {
        self.source = source
        self.spec = spec
        self.faults = faults
    }

    /// A file that is passed on as it is, or nil if there is none. The caller charges for it.
    func read(_ path: String) throws(FileRefusal) -> String? {
        guard count(path) else { return nil }
        do {
            // `.env` may be a link to the directory of a virtual environment.
            if source.realPath(path) != nil, source.isDirectory(path) { return nil }
            try admit(path)
            return try source.read(path).map { text in try SecretPlaceholder.fill(text) { try value(of: $0, in: path) }
            }
        } catch {
            throw FileRefusal(error, reading: path)
        }
    }

    /// A file that is parsed, and therefore charged for each use.
    func text(_ path: String) throws(FileRefusal) -> String? {
        guard let content = charge(try read(path), of: path) else { return nil }
        parsed.insert(path)
        do { return try FileSource.decoded(content) } catch { throw FileRefusal(error, reading: path) }
    }

    /// Also true of a file that is refused, so that reading it reports why.
    func hasFile(_ path: String) -> Bool {
        do { return try read(path) != nil } catch { return true }
    }

    /// - Throws: when it is a directory that the stack may not copy.
    func isDirectory(_ path: String) throws(FileRefusal) -> Bool {
        guard count(path), source.isDirectory(path) else { return false }
        try admit(path)
        return true
    }

    private func value(of variable: String, in path: String) throws -> String {
        guard let value = variables[variable] else {
            throw FileRefusal(
                "`\(path)` uses `\(SecretPlaceholder.text(for: variable))`, which is not set",
                "write `env: { \(variable): !secret … }` for `\(spec.name)` in the estate file"
            )
        }
        return charge(value, of: path) ?? ""
    }

    private func count(_ path: String) -> Bool {
        faults.check(path.utf8.count, against: .pathBytes, at: nil)
            && faults.spend(named.insert(path).inserted ? 1 : 0, of: .paths, at: nil)
    }

    private func charge(_ content: String?, of path: String) -> String? {
        var start = Position(line: 1, column: 1)
        start.file = path
        return faults.spend(content?.utf8.count ?? 0, of: .bytes, at: start) ? content : nil
    }

    private lazy var composeFiles = [spec.compose] + (spec.overrides ?? [])
    /// Without `reads`, a stack has the estate's directory and those of its Compose files.
    private lazy var granted = spec.reads ?? ([""] + composeFiles.map(Paths.directory)).unique
    private lazy var realGranted = (granted + (spec.reads == nil ? composeFiles : [])).compactMap(source.realPath)
    private lazy var realEstate = source.realPath("") ?? ""

    private func admit(_ path: String) throws(FileRefusal) {
        do { try source.check(path) } catch { throw FileRefusal(error, reading: path) }
        guard path != "/dev/null", let real = source.realPath(path) else { return }
        let looksGranted = granted.contains { Paths.isWithin(Paths.join("", path), Paths.join("", $0)) }
        // Without `reads`, a file may spell out any path. A link may not hide one.
        guard realGranted.contains(where: { Paths.isWithin(real, $0) }) || spec.reads == nil && !looksGranted else {
            let isInEstate = Paths.isWithin(real, realEstate)
            let list = (granted + [isInEstate ? Paths.rest(of: real, behind: realEstate) : real]).map {
                $0.isEmpty ? "." : $0
            }
            throw FileRefusal(
                "`\(path)` \(looksGranted ? "leads through a link to `\(real)`, which " : "")is outside the paths that the stack may read",
                "if you want the stack to have it, write `reads: \(YAMLValue.texts(list).flow)` for `\(spec.name)` in the estate file"
            )
        }
        if !Paths.isWithin(real, realEstate) { outside.insert(real) }
    }
}
