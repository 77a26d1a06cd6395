import AgentAPI
import Estate
import Planning
package import Platform
package import Systems
import Workspace

/// Searches the logs on all hosts for `trivet logs --grep`.
package struct LogSearching: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    /// Shows the matches, and then fails if the search has missed a host or a part of a log.
    package func run(_ search: LogSearch, show: @Sendable ([LogEntry]) async -> Void) async throws {
        if let fault = search.fault { throw Failure(.invalid, fault, next: "trivet logs --help") }
        let result = try await fetch(search)
        if let fault = result.fault {
            throw Failure(.invalid, fault, next: "put a backslash before characters such as ( and [ to match them")
        }
        await show(result.lines)
        if let remark = result.remark { say(result.hasMore ? "\(remark) (see --tail and --until)" : remark) }
        guard !result.gaps.isEmpty else { return }
        let options: String = search.seconds == nil ? "--since" : "--since or a longer --timeout"
        let narrowing: String = "name fewer services, simplify the pattern, or use \(options)"
        throw Failure(
            .failed,
            "the search is incomplete",
            words: result.gaps.joined(separator: "\n"),
            next: result.missing.isEmpty ? narrowing : "trivet status"
        )
    }

    private func fetch(_ search: LogSearch) async throws -> LogSearchResult {
        let hosts = try workspace.draft().hosts
        let line: any ProgressLine = dialogue.makeProgressLine()
        defer { line.finish() }
        let clock: Stopwatch = time
        let begin: Duration = clock.now()
        let report: @Sendable (Int, Int) -> Void = { finished, selected in
            let seconds: Int64 = (clock.now() - begin).components.seconds
            if seconds >= 1 { line.show("searched \(finished) of \(selected) logs in \(seconds) s") }
        }
        return try await agents.withLogs { fetch, session -> LogSearchResult in
            async let inventory = Inventory.read(hosts, session)
            let result = try await LogReader.search(search, fetch, report: report)
            // A name may belong to a missing host, for which the inventory would wait as well.
            guard result.missing.isEmpty, let known = try? await inventory else { return result }
            try known.check(search.names)
            return result
        }
    }
}
