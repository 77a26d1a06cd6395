import Engines
import Logging
import Planning
import Synchronization
import Testing

@testable import Agent
@testable import Systems

@Suite struct `Failed actions of the agent` {
    private final class Lines: Sendable {
        let all = Mutex<[String]>([])
    }

    private struct Recorder: LogHandler {
        let lines: Lines
        var metadata = Logger.Metadata()
        var logLevel = Logger.Level.info

        subscript(metadataKey key: String) -> Logger.Metadata.Value? {
            get { metadata[key] }
            set { metadata[key] = newValue }
        }

        func log(event: LogEvent) {
            guard let action = event.metadata?["action"], let cause = event.metadata?["cause"] else { return }
            lines.all.withLock { $0.append("\(action): \(cause)") }
        }
    }

    private let lines = Lines()
    private var logger: Logger { Logger(label: "test") { _ in Recorder(lines: lines) } }
    private var logged: [String] { lines.all.withLock { $0 } }

    @Test func `work runs only on the leader, and goes on after a failed pass`() async {
        let roles = Mutex([true, false, true])
        var passes: [String] = []
        await LeaderTask(logger: logger) { roles.withLock { $0.removeFirst() } }.run("sweeping") {
            if roles.withLock({ $0.isEmpty }) { throw CancellationError() }
        } leading: {
            passes.append("leads")
            if passes.count == 1 { throw Failure(.refused, "no broom") }
        } following: {
            passes.append("follows")
        }
        #expect(passes == ["leads", "follows", "leads"])
        #expect(logged == ["sweeping: no broom"])
    }

    @Test func `a program that fails is logged with its message`() async {
        await logger.run(Command("sh", ["-c", "echo full >&2; false"]))
        await logger.run(Command("true"))
        #expect(logged == ["running sh -c 'echo full >&2; false': full"])
    }

    @Test func `a refused election and a mark that fails are logged with their causes, and are not events`()
        async throws
    {
        let lead = SwarmLeadership(manager: "10.0.0.2:2377") { _ in CommandResult(status: 1, errors: "unknown method") }
        let elections = ElectionCaller(lead: lead, logger: logger)
        for _ in 1...5 { await elections.prepare(for: "node") }
        let journal = try Journal(path: ":memory:", host: "a")
        let runner = FailoverRunner(
            settings: AgentSettings(estate: "tern", host: "a", address: "10.0.0.2", peers: [], edgePort: 80),
            docker: Docker.Client.silent,
            peers: Peers(all: []),
            suspects: Suspects(),
            elections: elections,
            journal: journal,
            logger: logger,
            refresh: {}
        )
        for action in [Failover.Action.callElection, .mark(nodes: ["id-c"], host: "c")] {
            _ = try await runner.perform(action, wokenBy: WakeSignal())
        }
        #expect(logged.first == "calling an election: unknown method")
        #expect(logged.last?.hasPrefix("marking c as lost: Docker ") == true)
        #expect(try await journal.entries(limit: 9).isEmpty)
    }
}
