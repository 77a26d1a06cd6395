import AgentAPI
import Estate
import FoundationEssentials
import Planning
package import Platform
import Systems
import Workspace

/// Collects the reports that describe one stack. They are the ones from which the console renders the stack's page.
package struct StackInspection: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func summary(of stack: String, in status: EstateStatus) async throws -> StackSummary {
        let client: EstateClient = agents
        let names: [String] = StackSources(status: status, containers: []).names
        guard names.contains(stack) else { throw absence(of: stack, in: status, among: names) }
        let reports: [ConsoleDetails.Report] =
            status.database == nil ? [.stacks, .jobs] : [.stacks, .jobs, .databases]
        async let details: ConsoleDetails? = try? client.get(ConsoleAPI.request(for: ConsoleDetails.Selection(reports)))
        async let volumes: EstateVolumes? = try? client.get(VolumesAPI.estate)
        async let backups: EstateBackups? = try? client.get(BackupsAPI.estate)
        var sources: StackSources = try await measure(status)
        sources.details = await details ?? ConsoleDetails()
        sources.volumes = await volumes
        sources.backups = await backups
        guard let summary = sources.summary(of: stack) else { throw absence(of: stack, in: status, among: names) }
        return summary
    }

    /// Reads the containers twice, because their CPU usage is the difference between two readings.
    private func measure(_ status: EstateStatus) async throws -> StackSources {
        var usage = ProcessorUsage()
        let first: EstateContainers = try await agents.get(SwarmAPI.estateContainers)
        _ = usage.next(first.containers, at: Date())
        try await time.sleep(.milliseconds(300))
        let second: EstateContainers = try await agents.get(SwarmAPI.estateContainers)
        var sources = StackSources(status: status, containers: second.containers)
        sources.shares = usage.next(second.containers, at: Date())
        return sources
    }

    private func absence(of stack: String, in status: EstateStatus, among names: [String]) -> Failure {
        if status.services.isEmpty, status.isPartial || status.hosts.contains(where: { $0.docker == nil }) {
            return Failure(.unreachable, "no host can list the services of \(stack) now", next: "trivet status")
        }
        if (try? workspace.draft())?.stack(named: stack) != nil {
            return Failure(.refused, "the stack \(stack) has not been deployed yet", next: "trivet apply")
        }
        return Failure.unknown("the estate has no stack", [stack], among: names)
    }
}
