import AgentAPI
import Planning
import Platform
import Systems

/// Whether the hosts have room for what is to be deployed.
enum SpaceCheck {
    /// One failure for each host that is too full; a host whose agent does not run yet says nothing.
    static func refusals(_ hosts: any HostAccess) async -> [Failure] {
        let answers = await hosts.each { host in
            try await hosts.ask(StatusAPI.space, of: [host], within: 5)
        }.byHost
        return answers.sorted { $0.key < $1.key }.compactMap { host, status in status.refusal(of: host)
        }
    }

    /// A full disk gets no new tasks: what is already there goes on, and what is to go may go.
    static func permitted(_ steps: [Plan.Step], _ refusals: [Failure]) -> [Plan.Step] {
        refusals.isEmpty ? steps : steps.filter { $0.change.action == .remove }
    }
}
