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

    /// Returns the stack's summary, and whether the whole estate is healthy.
    package func summary(of stack: String) async throws -> (summary: StackSummary, isEstateWell: Bool) {
        async let reading: Reports = readReports()
        let status: EstateStatus = try await agents.status(withPages: true)
        let names: [String] = StackSources(status: status, containers: []).names
        guard names.contains(stack) else { throw absence(of: stack, in: status, among: names) }
        let reports: Reports = try await reading
        var sources = StackSources(status: status, containers: reports.containers)
        sources.shares = reports.shares
        sources.details = reports.details ?? ConsoleDetails()
        sources.volumes = reports.volumes
        sources.backups = reports.backups
        guard let summary = sources.summary(of: stack) else { throw absence(of: stack, in: status, among: names) }
        return (summary, status.verdict.well)
    }

    private struct Reports: Sendable {
        var containers: [ContainerStatus]
        var shares: [String: Double]
        var details: ConsoleDetails?
        var volumes: EstateVolumes?
        var backups: EstateBackups?
    }

    /// Reads the containers twice, because their CPU usage is the difference between two readings.
    private func readReports() async throws -> Reports {
        let estate: Estate = try workspace.draft()
        let wanted = ConsoleDetails.Selection(
            estate.database == nil ? [.stacks, .jobs] : [.stacks, .jobs, .databases]
        )
        return try await connections.withFastest(estate.hosts) { (host: OpenHost) async throws -> Reports in
            async let details: ConsoleDetails? = try? host.get(ConsoleAPI.request(for: wanted), within: 10)
            async let volumes: EstateVolumes? = try? host.get(VolumesAPI.estate, within: 10)
            async let backups: EstateBackups? = try? host.get(BackupsAPI.estate, within: 10)
            var usage = ProcessorUsage()
            let first: EstateContainers = try await host.get(SwarmAPI.estateContainers, within: 10)
            _ = usage.next(first.containers, at: Date())
            try await time.sleep(.milliseconds(300))
            let second: EstateContainers = try await host.get(SwarmAPI.estateContainers, within: 10)
            return Reports(
                containers: second.containers,
                shares: usage.next(second.containers, at: Date()),
                details: await details,
                volumes: await volumes,
                backups: await backups
            )
        }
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
