import Escaping
import Estate
import FoundationEssentials
import Hosts
import Workspace

/// Limits which local files `trivet add` may read for a Compose file. All paths are absolute, with symlinks resolved.
struct SourceBoundary: Sendable {
    /// The directory of the Compose file.
    let root: String
    let files: GuardedFiles
    private let allowed: [String]
    /// The operator's dotfiles and the estate's files. They are off limits even if they are inside the source
    /// directory.
    private let closed: [String]

    /// Creates a boundary that permits reading under `root` and the allowed paths.
    ///
    /// - Parameter allowed: further paths that the operator has named.
    init(root: String, allowed: [String], in workspace: Workspace) throws {
        self.root = root
        self.allowed = allowed.map(HostFile.followed)
        files = workspace.guardedFiles
        let home = ProcessInfo.processInfo.environment["HOME"] ?? "/root"
        let hidden = ((try? FileSystem.names(in: home)) ?? []).filter {
            $0.hasBytePrefix(".") && !$0.hasBytePrefix(".env")
        }
        let stacks = try workspace.estate().stacks.map { Paths.directory(of: $0.compose) }
        let estate = HostFile.followed(workspace.directory)
        closed =
            (hidden.map { "\(home)/\($0)" } + (["", ".git"] + workspace.beside + stacks).map { Paths.join(estate, $0) })
            .map(HostFile.followed).filter { !Paths.isWithin(root, $0) }
    }

    /// Whether a path overlaps with files that belong to the operator or to another stack.
    func isClosed(_ path: String) -> Bool { closed.contains { Paths.isWithin(path, $0) || Paths.isWithin($0, path) } }

    func check(_ path: String) throws(FileRefusal) {
        guard path != "/dev/null", let real = GuardedFiles.realPath(path) else { return }
        try files.refuseKey(at: path)
        if allowed.contains(where: { Paths.isWithin(real, $0) }) { return }
        let isInside = Paths.isWithin(real, root)
        guard !isInside || isClosed(real) else { return }
        let subject = real == path ? "`\(path)`" : "`\(path)` resolves to `\(real)`, which"
        throw FileRefusal(
            "\(subject) \(isInside ? "contains your private files or the estate's files" : "is outside the source, `\(root)`")",
            "if you want the stack to have it, add `--allow-path \(Quote.shell(real))`"
        )
    }
}
