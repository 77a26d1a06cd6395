import AgentAPI
import Estate
import Planning
package import Systems
import Workspace

/// Starts a job immediately, and waits until it finishes.
package struct JobStarter: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func run(_ name: String) async throws -> JobRun {
        try await connections.withAll(try workspace.draft().hosts) { sessions in
            guard let manager = SwarmState.manager(among: sessions, seen: await SwarmState.read(sessions)) else {
                throw Failure(.unreachable, "no Swarm manager with a quorum can be reached", next: "trivet status")
            }
            var run = try await sessions.ask(
                JobsAPI.run.filling(name),
                of: [manager]
            )
            if run.state == .running { say("\(name) is running, and continues even if you stop waiting") }
            while run.state == .running {
                try await time.sleep(.seconds(1))
                let jobs = try await sessions.ask(JobsAPI.estate)
                guard let now = jobs.flatMap(\.runs).first(where: { $0.job == name && $0.id == run.id }) else {
                    throw Failure(.failed, "the run of \(name) was removed", next: "trivet jobs \(name)")
                }
                run = now
            }
            return run
        }
    }
}
