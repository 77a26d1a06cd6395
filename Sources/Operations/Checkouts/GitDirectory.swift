import Escaping
import Hosts
import Planning

/// Asks Git about the estate's directory. It changes nothing, and finds nothing without Git or a repository.
struct GitDirectory: Sendable {
    let path: String

    /// - Parameter composeFiles: the stacks' files, which may lie outside the directory or be ignored by Git.
    func state(estateFile: String, composeFiles: [String]) async -> GitState? {
        guard let commit = await git("rev-parse", "--verify", "HEAD")?.lines.first else { return nil }
        async let tree = git("ls-tree", "-r", "--full-tree", "HEAD")
        // Compose files can include and extend other files.
        let listing = await git("ls-files", "-z", "--cached", "--others", "--exclude-standard", "*.yaml", "*.yml")
        let listed: [String] = listing?.output.splitBytes(at: "\0") ?? []
        let others = Set(composeFiles + listed).filter { HostFile.exists(Paths.isAbsolute($0) ? $0 : "\(path)/\($0)") }
        guard let versions = await git(["hash-object", "--", estateFile] + others.sorted())?.lines,
            let ofEstateFile = versions.first
        else { return nil }
        let committed = Self.words(of: await tree)
        return GitState(
            commit: commit,
            uncommittedEstateFile: committed.contains(ofEstateFile) ? nil : ofEstateFile,
            uncommitted: Set(versions).subtracting(committed).sorted()
        )
    }

    /// Finds out which of these versions the checkout descends from.
    func ancestry(of states: [GitState]) async -> GitAncestry {
        guard !states.isEmpty, let commits = await git("rev-list", "HEAD", "--")?.lines else { return GitAncestry() }
        var ancestry = GitAncestry()
        ancestry.isShallow = await git("rev-parse", "--is-shallow-repository")?.lines == ["true"]
        // The commits come from the hosts, so only those that Git has listed itself may become arguments.
        for commit in Set(states.map(\.commit)).intersection(commits) {
            ancestry.laterVersions[commit] = []
            guard states.contains(where: { $0.commit == commit && !$0.uncommitted.isEmpty }) else { continue }
            let changes = await git("log", "--format=", "--raw", "--no-abbrev", "--no-renames", "-m", "\(commit)..HEAD")
            ancestry.laterVersions[commit] = Self.words(of: changes)
        }
        return ancestry
    }

    /// Returns those of the commits that descend from the present one, and are not that commit.
    func descendants(among commits: [String]) async -> Set<String> {
        guard !commits.isEmpty, let head = await git("rev-parse", "--verify", "HEAD")?.lines.first else { return [] }
        var found: Set<String> = []
        for commit in commits where commit != head && commit.allSatisfy(\.isHexDigit) {
            if await git("merge-base", "--is-ancestor", head, commit) != nil { found.insert(commit) }
        }
        return found
    }

    /// Returns the reason why Git cannot read the directory's repository, or nil if it can or there is none.
    func problem() async -> String? {
        var place = HostFile.followed(path)
        while !HostFile.exists("\(place)/.git") {
            guard place != "/", !place.isEmpty else { return nil }
            place = Paths.directory(of: place)
        }
        guard let result = await run(["rev-parse", "--git-dir"]) else { return "the program `git` does not run" }
        return result.succeeded ? nil : result.errors.bytes(before: "\n")
    }

    private static func words(of result: CommandResult?) -> Set<String> {
        Set(result?.output.splitBytes(atAnyOf: " \t\n") ?? [])
    }

    private func git(_ arguments: String...) async -> CommandResult? { await git(arguments) }

    private func git(_ arguments: [String]) async -> CommandResult? {
        let result = await run(arguments)
        return result?.succeeded == true ? result : nil
    }

    private func run(_ arguments: [String]) async -> CommandResult? {
        let options = ["-C", path, "--no-optional-locks", "-c", "core.fsmonitor=false"]
        return try? await Shell.run(Command("git", options + arguments, timeout: 20))
    }
}
