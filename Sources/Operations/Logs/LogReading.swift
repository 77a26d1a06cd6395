package import AgentAPI
import Planning
import Platform
package import Systems

/// The logs that one call of `trivet logs` reads.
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
        // Who waits for lines is told why none come, and goes on waiting.
        try troubles.explain(isEmpty: !hasLines && !isFollowed, to: dialogue)
        if !hasLines, !isFollowed, troubles.isEmpty { say("\(names.joined(separator: ", ")) said nothing") }
    }

    /// Until Ctrl-C: agents restart and hosts fail meanwhile. A container's log ends with it.
    package func follow() async throws {
        try await Self.follow(telling: { say($0) }) {
            try await ask { _, targets, session in
                try await reader.follow(targets, session.log) { await show([$0]) }
                return targets.allSatisfy(\.isContainer)
            }
        }
    }

    /// - Parameter read: reads until a break; true where nothing can come after it.
    static func follow(
        time: Stopwatch = Stopwatch(),
        telling report: (String) -> Void,
        _ read: () async throws -> Bool
    ) async throws {
        var isTold = false
        var begin = time.now()
        while true {
            do {
                begin = time.now()
                if try await read() { return }
            } catch let failure as Failure where failure.kind != .invalid {
                if !isTold || time.now() - begin > .seconds(30) {
                    report("\(failure.host.map { "\($0): " } ?? "")\(failure.what); trying again until Ctrl-C")
                }
                isTold = true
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
