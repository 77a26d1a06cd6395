import Estate
import Hosts
import Planning
import Synchronization
import Systems
import TestSupport
import Trust
import Workspace

@testable import Operations

/// A real estate directory, whose workflows meet simulated hosts, programs and operators.
final class Workbench: Sendable {
    let directory: ScratchDirectory
    let workspace: Workspace

    /// - Parameter more: lines of the estate file, after the hosts a, b and c.
    init(_ more: String = "", files: [String: String] = [:]) async throws {
        let hosts = zip(["a", "b", "c"], 2...).map { name, number in
            "  \(name): { ssh: root@\(name).invalid, address: 10.0.0.\(number), disks: [/dev/sdb] }\n"
        }
        directory = try ScratchDirectory(files)
        try directory.write([
            "trivet.yaml": "estate: tern\nnetwork: { private: 10.0.0.0/24 }\nhosts:\n" + hosts.joined() + more
        ])
        let key = OperatorKey(environment: ["TRIVET_KEY": directory["key"]])
        workspace = try Workspace(named: directory.path, key: key)
        _ = try await key.create()
        _ = try await Authority.create(estate: "tern", directory: directory.path, store: workspace.store)
    }

    func context(
        _ estate: FakeEstate,
        operator person: FakeOperator = FakeOperator(),
        programs: FakePrograms = FakePrograms()
    ) -> OperationContext {
        var person = person
        person.hear = estate.say
        var context = OperationContext(workspace: workspace, dialogue: person)
        context.connections = estate
        context.programs = SnapshotJobs(estate: estate, others: programs)
        context.time = ExecutionTests.stopwatch()
        return context
    }
}

struct FakeOperator: Dialogue, ProgressLine, Interruption {
    let operatorName = "root@desk"
    var isInteractive = true
    var assumeYes = false
    var agrees: @Sendable () -> Bool = { true }
    var pressedControlC: @Sendable () -> Bool = { false }
    var hear: @Sendable (String) -> Void = { _ in }

    var stopping: Bool { pressedControlC() }

    func say(_ text: String) { hear(text) }
    func output(_ line: String) { hear(line) }
    func ask(_ question: String) -> String { "" }
    func confirm(_ question: String) -> Bool { agrees() }
    func text(of plan: Plan, full: Bool) -> String { plan.summary }
    func makeProgressLine() -> any ProgressLine { self }
    func whileBusy<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value { try await body() }
    func showProgress(on hosts: [String], _ body: (@escaping ProgressSink) async -> [Failure]) async -> [Failure] {
        await body { _ in }
    }
    func catchInterrupts(isWatching: Bool) -> any Interruption { self }
    func show(_ text: @autoclosure () -> String) {}
    func finish() {}
    func watch() {}
}

/// Programs on the operator's machine that end as a test says.
final class FakePrograms: Programs {
    private let respond: @Sendable (Command) -> CommandResult
    private let started = Mutex<[Command]>([])
    private let fed = Mutex<[UInt8]>([])

    init(_ respond: @escaping @Sendable (Command) -> CommandResult) { self.respond = respond }

    /// Gives these results in turn, and success after them.
    convenience init(results: [CommandResult] = []) {
        let left = Mutex(results[...])
        self.init { _ in left.withLock { $0.popFirst() } ?? CommandResult(status: 0) }
    }

    var commands: [Command] { started.withLock { $0 } }
    /// The first piece of input that the last program got.
    var input: String { String(decoding: fed.withLock { $0 }, as: UTF8.self) }

    func run(_ command: Command) -> CommandResult {
        started.withLock { $0.append(command) }
        return respond(command)
    }

    func follow(_ command: Command, onLine: @escaping @Sendable (String) async -> Void) async -> Int32 {
        let result = run(command)
        for line in result.lines { await onLine(line) }
        return result.status
    }

    func feed(
        _ command: Command,
        pieces: @escaping @Sendable () async -> [UInt8]?,
        onLine: @escaping @Sendable (String) async -> Void
    ) async -> Int32 {
        // A build and a job keep their input open after its end.
        var input: [UInt8] = []
        while let piece = await pieces() {
            input += piece
            if piece == Array(ImageScript.mark.utf8) || piece == HostJobInput.end { break }
        }
        fed.withLock { [input] in $0 = input }
        return await follow(command, onLine: onLine)
    }

    func read(
        from command: Command,
        input: [UInt8],
        onLine: @escaping @Sendable (String) -> Void,
        onBytes: ([UInt8]) async throws -> Void
    ) async throws -> Int32 {
        let result = run(command)
        try await onBytes(Array(result.output.utf8))
        result.errors.split(separator: "\n").forEach { onLine(String($0)) }
        return result.status
    }
}

extension FakeEstate: Connections, OpenHosts {
    var reconnecting: any HostAccess { self }

    func lock(for holder: LockHolder) throws {
        if let other = now.lock { throw Failure(.locked, "somebody runs \(other)") }
        change { $0.lock = holder.what }
    }

    func stream(_ request: AgentRequest, on host: String, chunk: @escaping @Sendable (String) async -> Void)
        async throws
    { await chunk(try agent(request, on: host, within: 0)) }

    func withAll<Value: Sendable>(_ hosts: [Host], _ body: @Sendable (any OpenHosts) async throws -> Value) async throws
        -> Value
    {
        connect()
        let earlierLock = now.lock
        defer { change { $0.lock = earlierLock } }
        return try await body(self)
    }

    func withAny<Value: Sendable>(
        _ hosts: [Host],
        fallback: Bool,
        _ body: @escaping @Sendable (OpenHost) async throws -> Value
    ) async throws -> Value {
        for host in hosts where !now.down.contains(host.name) {
            do { return try await body(OpenHost(host.name, of: self)) } catch is Failure where fallback {}
        }
        throw Failure(.unreachable, "it cannot be reached", host: hosts.first?.name)
    }

    func withFastest<Value: Sendable>(_ hosts: [Host], _ body: @escaping @Sendable (OpenHost) async throws -> Value)
        async throws -> Value
    { try await withAny(hosts, fallback: true, body) }
}
