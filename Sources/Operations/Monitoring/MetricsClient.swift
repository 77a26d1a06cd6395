import AgentAPI
import Estate
import Planning
package import Systems
import Workspace

/// Runs PromQL queries through any agent.
package struct MetricsClient: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func series(of query: MetricQuery) async throws -> [MetricSeries] {
        guard try workspace.draft().monitoring != nil else {
            throw Failure(
                .invalid,
                "the estate collects no metrics",
                next: "remove `monitoring: off` from \(workspace.file), then run `trivet apply`"
            )
        }
        let route = MonitoringAPI.query.query("query", query.text).query("seconds", query.seconds)
        let result = try await agents.get(
            route.query("step", query.step),
            within: Double(MonitoringAPI.queryTimeout + 10)
        )
        guard let problem = result.problem(marking: query.text) else { return result.series }
        if result.isInvalid {
            let next = "correct the query, or see the examples in `trivet metrics --help`"
            throw Failure(.invalid, "the query is not valid", words: problem, next: next)
        }
        throw Failure(
            .failed,
            "the query failed",
            words: problem,
            next: "check `trivet status`, or try a simpler query"
        )
    }
}
