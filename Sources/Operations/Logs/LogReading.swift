package import AgentAPI
import Planning
import Platform
package import Systems

/// Reads and follows logs for `trivet logs`.
package struct LogReading: Workflow {
    package let context: OperationContext
    let names: [String]
    let reader: LogReader
    let show: @Sendable ([LogEntry]) async -> Void

    package init(
        _ context: OperationContext,
        names: [String],
        reader: LogReader,
        show: @escaping @Sendable ([LogEntry]) async -> Void
    ) {
        self.context = context
        self.names = names
        self.reader = reader
        self.show = show
    }

    package func past(isFollowed: Bool) async throws {
        let (hasLines, troubles) = try await ask { inventory, targets, session in
            let lines = try await reader.past(of: targets, session.log)
            await show(lines)
            return (!lines.isEmpty, inventory.troubles(of: names))
        }
        // When following, explain why a service has no output, but keep waiting instead of failing.
        try troubles.explain(isEmpty: !hasLines && !isFollowed, to: dialogue)
        if !hasLines, !isFollowed, troubles.isEmpty { say("no log output from \(names.joined(separator: ", "))") }
    }

    /// Follows the logs until Ctrl-C, and reconnects if an agent or host fails. A container's log ends when it exits.
    package func follow() async throws {
        try await Self.follow(telling: { say($0) }) {
            try await ask { _, targets, session in
                try await reader.follow(targets, session.log) { await show([$0]) }
                return targets.allSatisfy(\.isContainer)
            }
        }
    }

    /// Calls `read` repeatedly, so that a log stream resumes after a lost connection.
    ///
    /// - Parameter read: reads until the stream ends, and returns true if no more lines can follow.
    static func follow(
        time: Stopwatch = Stopwatch(),
        telling report: (String) -> Void,
        _ read: () async throws -> Bool
    ) async throws {
        var hasReported = false
        var begin = time.now()
        while true {
            do {
                begin = time.now()
                if try await read() { return }
            } catch let failure as Failure where failure.kind != .invalid {
                if !hasReported || time.now() - begin > .seconds(30) {
                    report("\(failure.host.map { "\($0): " } ?? "")\(failure.what); trying again until Ctrl-C")
                }
                hasReported = true
            }
            try await time.sleep(.seconds(1))
        }
    }

    private func ask<Value: Sendable>(
        _ body: @escaping @Sendable (Inventory, [LogTarget], OpenHost) async throws -> Value
    ) async throws -> Value {
        try await agents.ask { [names] inventory, session in
            try inventory.check(names)
            return try await body(inventory, inventory.logs(of: names), session)
        }
    }
}
