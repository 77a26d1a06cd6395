import Planning

/// Caches command results during planning, so that each command runs only once per host. Use it only for read-only
/// commands.
actor CommandResultCache: HostAccessWrapper {
    private struct CacheKey: Hashable {
        var host: String
        var command: String
    }
    private enum CacheEntry {
        case pending([CheckedContinuation<CommandResult, any Error>])
        case known(Result<CommandResult, any Error>)
    }

    let hosts: any HostAccess
    private var answers: [CacheKey: CacheEntry] = [:]

    init(_ hosts: any HostAccess) { self.hosts = hosts }

    func run(_ command: Command, on host: String) async throws -> CommandResult {
        let question = CacheKey(host: host, command: "\(command) \(command.input ?? "")")
        switch answers[question] {
        case .known(let result): return try result.get()
        case .pending(let waiting):
            return try await withCheckedThrowingContinuation { answers[question] = .pending(waiting + [$0]) }
        case nil:
            answers[question] = .pending([])
            let result: Result<CommandResult, any Error>
            do { result = .success(try await hosts.run(command, on: host)) } catch { result = .failure(error) }
            if case .pending(let waiting)? = answers[question] { for one in waiting { one.resume(with: result) } }
            answers[question] = .known(result)
            return try result.get()
        }
    }
}
