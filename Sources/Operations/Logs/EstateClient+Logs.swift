package import AgentAPI
import Estate
import Planning
import Synchronization
import Timeouts
import Workspace

extension EstateClient {
    /// Passes the function that reads logs through one host to `body`. If that host fails or goes silent, `body` runs
    /// again with the next one.
    package func withLogs<Value: Sendable>(
        _ body: @escaping @Sendable (@escaping LogReader.Fetch, OpenHost) async throws -> Value
    ) async throws -> Value {
        let patience: Duration = try workspace.draft().hosts.count > 1 ? .seconds(2) : .seconds(30)
        return try await withAny(fallback: true) { session in
            try await LogConnection(session).run(patience: patience) { fetch in try await body(fetch, session) }
        }
    }
}

/// Reads log streams from one agent, which sends at least an empty line four times a second.
private final class LogConnection: Sendable {
    private struct State {
        var streams = 0
        /// The number of streams whose reader is busy, for example because its output goes to a pager.
        var busy = 0
        var quietTicks = 0
    }

    private static let interval = Duration.milliseconds(250)

    private let session: OpenHost
    private let state = Mutex(State())

    init(_ session: OpenHost) { self.session = session }

    /// Runs `body`, and fails if the agent stays silent for longer than `patience`.
    func run<Value: Sendable>(
        patience: Duration,
        _ body: @escaping @Sendable (@escaping LogReader.Fetch) async throws -> Value
    ) async throws -> Value {
        let fetch: LogReader.Fetch = { target, hear in try await self.read(target, hear) }
        return try await withThrowingTaskGroup(of: Value.self) { group in
            group.addTask { try await body(fetch) }
            group.addTask {
                try await self.awaitSilence(of: TimeoutFactor.stretch(patience))
                throw Failure(
                    .unreachable,
                    "the agent does not respond",
                    host: self.session.name,
                    next: "trivet status"
                )
            }
            defer { group.cancelAll() }
            guard let value = try await group.next() else { throw CancellationError() }
            return value
        }
    }

    private func read(_ target: String, _ hear: @escaping LogReader.MessageHandler) async throws {
        state.withLock { $0.streams += 1 }
        defer { state.withLock { $0.streams -= 1 } }
        let parser = Mutex(LogRecordParser())
        try await session.hosts.stream(AgentRequest("GET", target), on: session.name) { chunk in
            self.state.withLock { state in
                state.busy += 1
                state.quietTicks = 0
            }
            let bytes: [UInt8] = Array(chunk.utf8)
            let messages: [LogMessage] = parser.withLock { $0.messages(in: bytes) }
            await hear(messages)
            self.state.withLock { $0.busy -= 1 }
        }
    }

    private func awaitSilence(of length: Duration) async throws {
        var ticks = 0
        while Self.interval * ticks < length {
            try await TaskClock.awaitTimeout(Self.interval)
            ticks = state.withLock { state -> Int in
                state.quietTicks = state.streams > 0 && state.busy == 0 ? state.quietTicks + 1 : 0
                return state.quietTicks
            }
        }
    }
}
