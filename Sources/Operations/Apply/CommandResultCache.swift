import Planning

/// Caches command results during planning, so that each command runs only once per host. Use it only for read-only
/// commands. It also caches the list of Swarm nodes, which most steps ask for.
struct CommandResultCache: HostAccessWrapper {
    let hosts: any HostAccess
    private let results = SharedResults<CommandResult>()
    private let nodeLists = SharedResults<String>()

    init(_ hosts: any HostAccess) { self.hosts = hosts }

    func run(_ command: Command, on host: String) async throws -> CommandResult {
        let key = "\(host) \(command) \(command.input ?? "")"
        return try await results.value(for: key) { try await hosts.run(command, on: host) }
    }

    func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String {
        guard request == AgentRequest("GET", "/nodes", to: .docker) else {
            return try await hosts.agent(request, on: host, within: seconds)
        }
        return try await nodeLists.value(for: "\(host) \(seconds)") {
            try await hosts.agent(request, on: host, within: seconds)
        }
    }
}
