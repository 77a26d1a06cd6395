import AgentAPI
import AsyncHTTPClient
import Engines
import FoundationEssentials
import NIOCore
import Planning
import Platform
import Systems

/// The backend of the console on a host. It sends all requests to the local agent.
struct HostSource: ConsoleSource {
    let agent: Wire
    /// A connection to the agent with a long timeout, for actions.
    let slowAgent: Wire
    /// A session of one of the users who share this source. The agent gives no report without one.
    var session = Shared("")
    /// Whether those users are limited to some stacks.
    var isLimited = false

    private var prefix: String { isLimited ? ConsoleAPI.limitedPrefix : "" }
    private var headers: [(String, String)] { [(ConsoleAPI.sessionHeader, session.value)] }

    func follow(_ hear: @escaping @Sendable (Snapshot) async -> Bool) async throws {
        try await Snapshot.follow(ask: { try await text(at: $0) }, hear: hear)
    }

    func text(at target: String) async throws -> String {
        try await agent.send(.get, prefix + target, headers: headers).text
    }

    func withLogs(_ body: @escaping @Sendable (@escaping LogReader.Fetch) async throws -> Void) async throws {
        try await body(lines)
    }

    private func lines(_ path: String, _ hear: @escaping LogReader.MessageHandler) async throws {
        var parser = LogRecordParser()
        let response = try await agent.open(prefix + path, headers: headers)
        guard response.status != 404 else {
            throw Planning.Failure(.refused, "the agent runs an older version of Trivet", next: "trivet apply")
        }
        guard response.status == 200 else {
            let words = String(buffer: try await response.body.collect(upTo: 1 << 16))
            throw Planning.Failure(.failed, "the agent responded with HTTP \(response.status)", words: words)
        }
        for try await chunk in response.body {
            let messages: [LogMessage] = parser.messages(in: Array(buffer: chunk))
            await hear(messages)
        }
    }

    func perform(_ words: [String], for visitor: Visitor, _ hear: @escaping @Sendable (String) -> Void) async throws
        -> Int32
    {
        let request = ConsoleCommandRequest(session: visitor.session, words: words)
        let answer = try await slowAgent.send(
            .post,
            ConsoleAPI.runCommand.target,
            body: Array(try JSONEncoder().encode(request))
        )
        guard answer.status == 200 else {
            hear(answer.text)
            return 1
        }
        let outcome = try JSONDecoder().decode(ConsoleOutcome.self, from: Data(answer.body))
        for line in outcome.lines { hear(line) }
        return outcome.status
    }

    func command(_ words: [String]) -> Command? { nil }
}
