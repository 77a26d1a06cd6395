import AgentAPI
import Planning
import Platform
import Systems

/// Checks that the hosts have enough free disk space for a deployment.
enum SpaceCheck {
    /// Returns an error for each host whose disk is too full. Hosts without a running agent are skipped.
    static func refusals(_ hosts: any HostAccess) async -> [Failure] {
        let answers = await hosts.each { host in
            try await hosts.ask(StatusAPI.space, of: [host], within: 5)
        }.byHost
        return answers.sorted { $0.key < $1.key }.compactMap { host, status in status.refusal(of: host)
        }
    }

    /// Returns the steps that may run. If a disk is full, only removals may, and running stacks stay as they are.
    static func permitted(_ steps: [Plan.Step], _ refusals: [Failure]) -> [Plan.Step] {
        refusals.isEmpty ? steps : steps.filter { $0.change.action == .remove }
    }
}
