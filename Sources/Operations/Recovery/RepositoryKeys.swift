import EngineTypes
import Estate
import FoundationEssentials
import Planning

/// The passwords of a restic repository, which restic calls keys.
struct RepositoryKeys: Sendable {
    struct Key: Decodable, Sendable {
        /// Whether this key opened the repository for the listing.
        var current: Bool
        var id: String
        var userName: String
        var created: String
    }

    /// The user name of the keys that a rotation or a recovery adds for the hosts.
    static let hostsUser = "hosts"

    let target: BackupTarget
    /// The path of the restic wrapper on the machine where `run` runs commands.
    let restic: String
    let run: @Sendable (Command) async throws -> CommandResult

    /// Lists all keys. Returns nil if the repository refuses the password.
    func list(using password: Secret) async throws -> [Key]? {
        let result = try await call(["key", "list", "--json", "--no-lock"], using: password, timeout: 60)
        if result.succeeded, let keys = try? JSONDecoder().decode([Key].self, from: Data(result.output.utf8)) {
            return keys
        }
        guard Restic.isWrongPassword(result.errors) else {
            throw failure("the keys of \(target) could not be read", result, next: "check that the repository exists")
        }
        return nil
    }

    /// Adds a password unless the repository accepts it already.
    ///
    /// - Parameter known: passwords of which at least one opens the repository.
    func add(_ password: Secret, for user: String, using known: [Secret]) async throws {
        guard try await list(using: password) == nil else { return }
        var result = CommandResult(status: 1)
        for other in known {
            result = try await call(["key", "add", "--user", user], using: other, adding: password)
            guard Restic.isWrongPassword(result.errors) else { break }
        }
        guard try await list(using: password) == nil else { return }
        throw failure(
            "a new password could not be added to \(target)",
            result,
            next: "check that the repository is writable and not locked"
        )
    }

    func remove(_ key: Key, using password: Secret) async throws {
        let result = try await call(["key", "remove", key.id], using: password)
        guard !result.succeeded else { return }
        throw failure(
            "the old password still opens \(target)",
            result,
            next: "if the repository is locked, wait for the running backup, or 30 minutes for a dead host's lock"
        )
    }

    /// Removes stale locks. A failure is ignored, because the next command reports any lock that remains.
    ///
    /// - Parameter includingLive: whether to remove the locks of running processes too.
    func unlock(includingLive: Bool, using password: Secret) async throws {
        _ = try await call(includingLive ? ["unlock", "--remove-all"] : ["unlock"], using: password)
    }

    /// Runs restic. The passwords go through pipes, so that they appear in no argument or file.
    ///
    /// - Parameter timeout: by default longer than the ten minutes for which restic waits for a lock.
    private func call(_ words: [String], using password: Secret, adding new: Secret? = nil, timeout: Double = 660)
        async throws -> CommandResult
    {
        var script = #"read -r own; read -r new; "$0" --password-file <(echo "$own") "$@""#
        if new != nil { script += #" --new-password-file <(echo "$new")"# }
        let input = "\(password.reveal())\n\(new?.reveal() ?? "")\n"
        return try await run(Command("bash", ["-c", script, restic] + words, input: input, timeout: timeout))
    }

    private func failure(_ what: String, _ result: CommandResult, next: String) -> Failure {
        let words = Restic.words(Failure.tail(result.errors, lines: 6))
        let failure = Failure(.refused, what, words: words, next: "\(next), then run the same command again")
        return BackupServerFailure.explain(failure, of: target) ?? failure
    }
}
