import DataStores
import EngineTypes
import Engines
import Escaping
import Hosts
import Planning
import Systems
import Timeouts

/// Gives a job on the estate's first host access to both sides of a move. Tests replace the closures and the paths.
struct MoveContext: Sendable {
    var request: MoveRequest
    /// Runs a command on this host.
    var execute: @Sendable (Command) async throws -> CommandResult = { try await Shell.run($0) }
    /// The variables for the programs that stream a dump, which do not go through ``execute``.
    var environment: [String: String] = [:]
    /// Sends a request to this host's agent or to Docker's API, and returns the response body.
    var send: @Sendable (AgentRequest) async throws -> String = { _ in
        throw Failure(.unreachable, "the job has no connection to the agent", next: "trivet apply")
    }
    /// Shows a line of progress to the operator.
    var say: @Sendable (String) -> Void = { _ in }
    var time = Stopwatch()
    var linksDirectory = OldServerLinks.directory
    var unitsDirectory = "/etc/systemd/system"
    /// The old server's directory for the files that a move back replaces. `old-finish.sh` also knows it.
    var keptFiles = "/var/backups/trivet-moving"

    static let again = "run the same command again"

    /// The private directory on this host for everything that concerns the old server.
    var home: String { "\(linksDirectory)/\(request.server)" }
    /// The SSH configuration in which the old server has the name `old`.
    var sshConfiguration: String { "\(home)/config" }
    /// The prefix that makes a command line run as root on the old server.
    var sudo: String { request.isRoot ? "" : "sudo -n " }
    /// This host, for the typed clients of the agent and of Docker.
    var hosts: any HostAccess { JobHost(context: self) }
    var docker: RemoteDocker { hosts.docker(on: request.host) }

    /// Returns the name of a side for messages.
    func title(of side: MoveSide) -> String { side == .estate ? "the estate" : request.server }

    /// Returns the command for this host that runs `command` as root on a side. Its input and timeout carry over to
    /// the old server, but its environment does not.
    func command(_ command: Command, on side: MoveSide) -> Command {
        side == .estate ? command : oldScript(["run", command.executable] + command.arguments, like: command)
    }

    /// Returns the command for this host that calls a function of `old.sh` on the old server.
    func oldFunction(_ words: [String], input: String? = nil, timeout: Double = 60) -> Command {
        oldScript(words, like: Command("ssh", input: input, timeout: timeout))
    }

    private func oldScript(_ words: [String], like model: Command) -> Command {
        let script = Command("sh", [MovePlan.oldScriptPath(of: request.app)] + words)
        var command = model
        command.executable = "ssh"
        command.arguments = ["-F", sshConfiguration, "old", sudo + script.description]
        return command
    }

    /// Runs a command on a side, and returns its result even if it fails.
    func run(_ command: Command, on side: MoveSide = .estate) async throws -> CommandResult {
        try await execute(self.command(command, on: side))
    }

    /// Runs a command that must succeed.
    ///
    /// - Parameter what: the error message if the command fails.
    @discardableResult
    func check(_ command: Command, on side: MoveSide = .estate, _ what: String, next: String = MoveContext.again)
        async throws -> CommandResult
    {
        let result = try await run(command, on: side)
        guard result.succeeded else { throw Failure(.failed, what, words: Failure.tail(result.errors), next: next) }
        return result
    }

    /// Loads the output of `dump` with a MariaDB client, and returns the dump's comment about the binary log.
    ///
    /// - Parameter what: the error message if either fails.
    @discardableResult
    func load(
        _ dump: Command,
        editing edits: [DumpEditor.Edit],
        by client: Command,
        _ what: String,
        next: String = MoveContext.again
    ) async throws -> String {
        var (dump, client) = (dump, client)
        (dump.environment, client.environment) = (environment, environment)
        do {
            return try await MariaDBClient(client).load(dump, through: DumpEditor(edits)).position
        } catch let failure as JobFailure {
            throw Failure(.failed, what, words: failure.words, next: next)
        }
    }

    /// Joins commands with pipes. The pipeline fails if one of them fails, or after an hour without progress.
    static func pipeline(_ commands: [Command]) -> Command {
        let script = commands.map(\.description).joined(separator: " | ")
        return Command("bash", ["-o", "pipefail", "-c", script], input: commands.first?.input, timeout: 3600)
            .whileProgressing
    }

    /// Runs `body`, and then reports how long it took.
    @discardableResult
    func step<Value>(_ outcome: String, _ body: () async throws -> Value) async rethrows -> Value {
        let start = time.now()
        let value = try await body()
        report(outcome, since: start)
        return value
    }

    func report(_ outcome: String, since start: Duration) {
        let tenths = Int((time.now() - start) / Duration.milliseconds(100))
        let seconds = "\(tenths / 10).\(tenths % 10)"
        say(String(repeating: " ", count: max(0, 6 - seconds.count)) + "\(seconds) s  \(outcome)")
    }

    /// Repeats a check for half a minute, and returns whether it has passed.
    func eventually(_ isReady: () async throws -> Bool) async throws -> Bool {
        try await time.poll(within: .seconds(30), every: .milliseconds(250)) { () -> PollResult<Bool> in
            try await isReady() ? .done(true) : .waiting(nil)
        } late: { _ in
            false
        }
    }
}

/// Presents the host that runs a job as an estate with one reachable host.
private struct JobHost: HostAccess {
    let context: MoveContext

    var reachable: [String] { [context.request.host] }
    var failures: [Failure] { [] }
    /// A move looks at services, and never at the hosts that run them.
    let roster = Docker.Roster()
    private var unsupported: Failure { Failure(.failed, "a move cannot plan or apply resources") }

    func facts(of host: String) -> Facts? { nil }

    func run(_ command: Command, on host: String) async throws -> CommandResult { try await context.execute(command) }

    func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String {
        var request = request
        request.timeout = TimeoutFactor.stretch(seconds)
        return try await context.send(request)
    }

    func observe(_ resources: [Resource], on host: String) async throws -> [Observation] { throw unsupported }

    func apply(_ resource: Resource, _ change: Change, system: SystemName, on host: String, report: @escaping Reporter)
        async throws
    {
        throw unsupported
    }
}
