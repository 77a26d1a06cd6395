import Planning

/// Caches command results during planning, so that each command runs only once per host. Use it only for read-only
/// commands. It also caches Docker's lists, which several steps ask for.
struct CommandResultCache: HostAccessWrapper {
    let hosts: any HostAccess
    private let results = SharedResults<CommandResult>()
    private let dockerResponses = SharedResults<String>()

    init(_ hosts: any HostAccess) { self.hosts = hosts }

    func run(_ command: Command, on host: String) async throws -> CommandResult {
        let key = "\(host) \(command) \(command.input ?? "")"
        return try await results.value(for: key) { try await hosts.run(command, on: host) }
    }

    func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String {
        guard request.receiver == .docker else {
            return try await hosts.agent(request, on: host, within: seconds)
        }
        return try await dockerResponses.value(for: "\(host) \(request.path)") {
            try await hosts.agent(request, on: host, within: seconds)
        }
    }
}
