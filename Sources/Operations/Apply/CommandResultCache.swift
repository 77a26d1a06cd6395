import Planning

/// Caches command results during planning, so that each command runs only once per host. Use it only for read-only
/// commands.
struct CommandResultCache: HostAccessWrapper {
    let hosts: any HostAccess
    private let results = SharedResults<CommandResult>()

    init(_ hosts: any HostAccess) { self.hosts = hosts }

    func run(_ command: Command, on host: String) async throws -> CommandResult {
        let key = "\(host) \(command) \(command.input ?? "")"
        return try await results.value(for: key) { try await hosts.run(command, on: host) }
    }
}
