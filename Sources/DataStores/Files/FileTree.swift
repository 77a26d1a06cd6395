import Escaping
import FoundationEssentials
import Hosts
import Planning

/// A directory or file on a host, and the paths in it that a backup leaves out.
struct FileTree: Sendable {
    let path: String
    /// Directories that are saved without their contents.
    private var emptied: [String] = []
    private var omitted: [String] = []

    var folder: String { Paths.name(of: path) }

    /// - Parameters:
    ///   - skipped: relative paths. Of a directory, only the contents are left out, so that a restore recreates it.
    ///   - hidden: relative paths that are left out entirely.
    ///   - repository: the directory of a local backup repository, which may be inside the tree.
    init(_ path: String, skipping skipped: [String], hiding hidden: [String] = [], repository: String?) async throws {
        self.path = path
        emptied = skipped.filter { FileSystem.isDirectory("\(path)/\($0)") }
        omitted = hidden + skipped.filter { !FileSystem.isDirectory("\(path)/\($0)") }
        guard let repository else { return }
        let real: [String] = try await Shell.check(Command("realpath", ["-m", "--", path, repository])).lines
        guard real.count == 2, Paths.isWithin(real[1], real[0]) else { return }
        // The repository may be at the top level of the tree, so its entries are left out one by one.
        let place: String = Paths.rest(of: real[1], behind: real[0])
        let parts: [String] = ["config", "data", "index", "keys", "locks", "snapshots"]
        omitted += parts.map { place.isEmpty ? $0 : "\(place)/\($0)" }
    }

    /// The patterns of everything that is left out, if the tree is at `root`.
    private func patterns(below root: String) -> [String] {
        let whole: [String] = omitted.map { Escape.glob("\(root)/\($0)") }
        return whole + emptied.map { Escape.glob("\(root)/\($0)") + "/*" }
    }

    func resticExclusions(at root: String) -> [String] { patterns(below: root).flatMap { ["--exclude", $0] } }

    /// Returns rsync's arguments that make `directory` hold an exact copy of the tree.
    func rsyncArguments(into directory: String) -> [String] {
        // rsync takes a backslash literally in a pattern without wildcards.
        let exclusions: [String] = patterns(below: "/\(folder)").map { pattern in
            "--exclude=" + (pattern.containsByte(of: "*?[") ? pattern : pattern.replacingBytes("\\\\", with: "\\"))
        }
        let options: [String] = ["-aHAXS", "--numeric-ids", "--delete", "--modify-window=-1"]
        return options + exclusions + ["--", path, "\(directory)/"]
    }

    /// Writes cached changes to the disk, and returns a time that every later change is newer than. Without the flush,
    /// a program could change a page of a mapped file again and again without updating the file's times.
    func flush() async throws -> Date {
        let time = Date()
        // The times of files come from a clock that lags by up to 10 ms.
        try await Task.sleep(for: .milliseconds(20))
        try await Shell.check(Command("sync", ["-f", "--", path], timeout: 3600))
        return time
    }

    func hasChanges(since time: Date) async throws -> Bool { try await find(since: time, ["-print", "-quit"]) }

    /// Whether anything has changed since restic began to read. It touches the changed files, so that the next backup
    /// reads them again even if their last changes have not updated their times.
    func invalidateChanges(since time: Date) async throws -> Bool {
        try await find(since: time, ["-printf", ".", "-type", "f", "-execdir", "touch", "-ach", "{}", "+"])
    }

    /// An error counts as a change.
    private func find(since time: Date, _ action: [String]) async throws -> Bool {
        let result = try await Shell.run(search(["-newerct", "@\(time.timeIntervalSince1970)"] + action))
        return !result.succeeded || !result.output.isEmpty
    }

    /// Builds a `find` that applies an expression to everything that is not left out.
    func search(_ expression: [String]) -> Command {
        let pruning: [String] = patterns(below: path).flatMap { ["-path", $0, "-prune", "-o"] }
        return Command("find", [path] + pruning + expression, timeout: 600).whileProgressing
    }
}
