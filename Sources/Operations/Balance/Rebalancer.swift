import AgentAPI
import Estate
import Planning
package import Systems
import Workspace

/// Implements `trivet rebalance`. The agent on the Swarm leader moves the tasks, one at a time.
package struct Rebalancer: Workflow {
    /// How long replaced tasks get to stop before the result is reported. Until they stop, they count twice.
    private static let settlingTime = Duration.seconds(30)

    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func plan() async throws -> Balance.Plan {
        try await UpdateClient.with(context) { try await $0.ask(BalanceAPI.plan) }
    }

    package func perform(_ plan: Balance.Plan) async throws {
        try dialogue.agree("Move these tasks?", otherwise: "nothing was moved")
        try await change(workspace.estate().name, by: "trivet rebalance") { sessions in
            let client = UpdateClient(context: context, hosts: sessions)
            var made = 0
            for (index, move) in plan.moves.enumerated() {
                let now: Balance.Plan = try await client.ask(BalanceAPI.plan)
                // Check that the service may still move, but only before its first move. Later, a task that has just
                // moved may still be stopping and distort the check.
                if let why = now.stays[move.service], plan.moves.first(where: { $0.service == move.service }) == move {
                    say("\(move.service) is not moved: \(why)")
                    continue
                }
                say("moving \(move.title) from \(move.from) (\(index + 1) of \(plan.moves.count))")
                let failures: [Failure] = try await client.ask(BalanceAPI.move, move, within: 330)
                if let failure = failures.first { throw failure }
                made += 1
            }
            return plan.outcome(made: made, leaving: try await remainder(of: plan, client))
        }
    }

    /// Plans again once the replaced tasks have stopped.
    private func remainder(of plan: Balance.Plan, _ client: UpdateClient) async throws -> Balance.Plan {
        var latest = plan
        try await time.poll(within: Self.settlingTime, every: .seconds(1)) { () -> PollResult<Void> in
            latest = try await client.ask(BalanceAPI.plan)
            return latest.taskCount <= plan.taskCount ? .done(()) : .waiting(nil)
        } late: { _ in
        }
        return latest
    }
}
