import Estate
import FoundationEssentials
import Hosts
import Planning
import Synchronization
import TestSupport
import Testing

@testable import Migration
@testable import Operations

/// The first host and an old server during the move of `wiki`, which has one service and one directory.
private final class MovingHost: Sendable {
    struct State {
        var oldState = ""
        var isPaused = true
        var isLockedByOthers = false
        var databases: [String] = []
        /// The locks, commands, requests and messages, in order.
        var log: [String] = []
        /// Fixed results for the commands that contain a text.
        var results: [String: CommandResult] = [:]

        mutating func run(_ command: Command) -> CommandResult {
            let line = command.description
            log.append(line)
            if let result = results.first(where: { line.contains($0.key) })?.value { return result }
            if line.contains("date +") { return CommandResult(status: 0, output: "1800000000.5\n") }
            if line.contains("wiki.sh stop"), oldState != "moved" { oldState = "stopping" }
            if line.contains("wiki.sh start") { oldState = "" }
            if line.contains("wiki.sh switch") { oldState = "moved" }
            if line.contains("service update") { isPaused = line.contains("--replicas 0") }
            return CommandResult(status: 0, output: line.contains("wiki.sh state") ? oldState : "")
        }

        mutating func respond(to request: AgentRequest) -> String {
            log.append(request.path)
            guard request.receiver == .docker else { return "{}" }
            let labels: [String: String] = isPaused ? [Labels.paused: "1"] : [:]
            let service = SwarmSample.service("wiki_web", replicas: isPaused ? 0 : 1, labels: labels)
            let tasks: [String] = isPaused ? [] : [SwarmSample.task("1", "running", name: "wiki_web.1")]
            return SwarmSample(services: [service], tasks: tasks).answer(request.path)
        }
    }

    let directory: ScratchDirectory
    private let state: Mutex<State>

    init(_ first: State = State()) throws {
        directory = try ScratchDirectory()
        state = Mutex(first)
    }

    var now: State { state.withLock { $0 } }

    func respond(to text: String, with result: CommandResult) { state.withLock { $0.results[text] = result } }

    func heal() { state.withLock { $0.results = [:] } }

    /// Removes the old server's state file, and pauses the stack.
    func forgetMove() { state.withLock { $0 = State() } }

    /// Whether the log has these texts in this order.
    func logged(_ texts: String...) -> Bool {
        var rest = texts[...]
        for line in now.log { if let text = rest.first, line.contains(text) { rest.removeFirst() } }
        return rest.isEmpty
    }

    @discardableResult
    func run(_ action: MoveRequest.Action, back: Bool = false, accepting accepted: [String] = []) async throws
        -> MoveReply
    {
        var request = MoveRequest(action: action, app: "wiki", server: "old.example")
        request.isBack = back
        request.accepted = accepted
        request.plan.databases = now.databases
        request.plan.folders = [MovePlan.Folder(path: "/srv/wiki", volume: "wiki_data")]
        request.plan.images = ["wiki:1": "sha256:b"]
        var context = MoveContext(
            request: try JSONDecoder().decode(MoveRequest.self, from: JSONEncoder().encode(request))
        )
        context.linksDirectory = directory.path
        context.unitsDirectory = directory.path
        context.time = ExecutionTests.stopwatch()
        context.execute = { command in self.state.withLock { $0.run(command) } }
        context.send = { request in self.state.withLock { $0.respond(to: request) } }
        context.say = { line in self.state.withLock { $0.log.append(line) } }
        var job = MoveJob(context: context)
        job.lock = { _, path in
            guard path == nil else { return }
            if self.now.isLockedByOthers { throw Failure(.locked, "somebody runs trivet apply") }
            self.state.withLock { $0.log.append("estate locked") }
        }
        return try await job.run()
    }

    func failure(of action: MoveRequest.Action) async -> Failure? {
        do {
            try await run(action)
            return nil
        } catch {
            return Failure.of(error)
        }
    }
}

@Suite struct `The job of a move` {
    @Test func `cuts over under the estate's lock, and back again`() async throws {
        let host = try MovingHost()
        try await host.run(.cutOver)
        #expect(host.logged("estate locked", "sh stop", "rsync", "/filled", "sync -f", "--replicas 1", "sh switch"))
        #expect(host.directory.has("old.example/stacks/wiki"))
        try await host.run(.cutOver, back: true)
        #expect(host.logged("--replicas 0", "rsync", "sync -f /srv/wiki", "sh start"))
        #expect(!host.directory.has("old.example/stacks/wiki"))
        #expect(try FileSystem.names(in: host.directory.path).sorted() == ["old.example", "old.example_wiki.record"])
    }

    @Test func `does nothing while another command holds the estate's lock`() async throws {
        let host = try MovingHost(.init(isLockedByOthers: true))
        #expect(await host.failure(of: .cutOver)?.kind == .locked)
        #expect(host.now.log.isEmpty)
    }

    @Test func `releases the volume and restarts the old site if a file keeps changing`() async throws {
        let host = try MovingHost(.init(results: ["--out-format": CommandResult(status: 0, output: "log\n")]))
        #expect(await host.failure(of: .cutOver)?.what == "/srv/wiki/log is still changing")
        #expect(host.logged("--out-format", "/filled", "sh start", "the move was undone"))
        #expect(!host.logged("--replicas 1"))
    }

    @Test func `copies the changed files after it has prepared the databases for the outage`() async throws {
        let host = try MovingHost(.init(databases: ["wiki"], results: ["sh stop": CommandResult(status: 1)]))
        #expect(await host.failure(of: .cutOver)?.what == "stopping wiki on old.example failed")
        #expect(host.logged("sh sql", "rsync", "sh stop"))
    }

    @Test func `reports a missing replication as a failure, and not as wrong usage`() async throws {
        let host = try MovingHost(.init(databases: ["wiki"]))
        let failure = await host.failure(of: .stopFollowing)
        #expect(failure?.what == "wiki is not replicating in this direction")
        #expect(failure?.kind == .refused)
    }

    @Test func `is finished by the next command if the old server could not forward`() async throws {
        let host = try MovingHost(.init(results: ["sh switch": CommandResult(status: 255)]))
        #expect(await host.failure(of: .cutOver)?.what == "the estate has all data of wiki, but may not be serving it")
        host.heal()
        #expect(try await host.run(.locate).location == .estate)
        #expect(host.now.oldState == "moved")
        #expect(!host.logged("sh start"))
    }

    @Test func `never copies over an application that has moved meanwhile`() async throws {
        let host = try MovingHost(.init(oldState: "moved", isPaused: false))
        #expect(await host.failure(of: .copy)?.what == "wiki has moved meanwhile")
        #expect(!host.logged("rsync"))
    }

    @Test func `remembers a finished move that the old server has forgotten`() async throws {
        let host = try MovingHost()
        try await host.run(.cutOver)
        host.forgetMove()
        #expect(await host.failure(of: .copy)?.words == "wiki has already moved to the estate.")
        #expect(!host.logged("rsync"))
    }

    @Test func `copies without a question after a move back, and after a move that was undone`() async throws {
        let host = try MovingHost(.init(results: ["--replicas 1": CommandResult(status: 1)]))
        #expect(await host.failure(of: .cutOver) != nil)
        host.heal()
        #expect(try await host.run(.copy).overwrite == nil)
        try await host.run(.cutOver)
        try await host.run(.cutOver, back: true)
        #expect(try await host.run(.copy).overwrite == nil)
        #expect(host.logged("sh switch", "sh start", "-newerct @1800000000.5", "rsync"))
    }

    @Test func `says that a failed move back has left an unfinished copy`() async throws {
        let changing = ["--out-format": CommandResult(status: 0, output: "log\n")]
        let host = try MovingHost(.init(oldState: "moved", isPaused: false, results: changing))
        await #expect(throws: Failure.self) { try await host.run(.cutOver, back: true) }
        #expect(host.logged("--backup-dir=/var/backups/trivet-moving/", "old.example has an unfinished copy of wiki"))
    }

    @Test func `refuses files that do not fit, however large the old server says they are`() async throws {
        let results = [
            "du -sxk /srv/wiki": CommandResult(status: 0, output: "\(Int.max)\t/srv/wiki/\n"),
            "df -Pk": CommandResult(status: 0, output: "Filesystem\n/dev/sda1  4096 2048  2048 50% /\n"),
        ]
        let host = try MovingHost(.init(results: results))
        #expect(await host.failure(of: .locate)?.what.hasPrefix("/srv/trivet has 2 MB free") == true)
    }

    @Test func `puts back the tags that an old server's image has taken`() async throws {
        let results = [
            "manifest": CommandResult(status: 1), "tag sha256:b": CommandResult(status: 1),
            "docker images": CommandResult(status: 0, output: "anchor:1 sha256:a\n"),
            "docker load": CommandResult(status: 0, output: "Loaded image: anchor:1\nLoaded image: debian:latest\n"),
        ]
        let host = try MovingHost(.init(results: results))
        #expect(await host.failure(of: .fetchImages)?.what == "old.example has sent other images than sha256:b")
        #expect(host.logged("docker tag sha256:a anchor:1", "docker rmi -f debian:latest"))
        #expect(!host.logged("docker push"))
    }

    @Test func `removes the link to an old server that does not respond, and says what remains`() async throws {
        let host = try MovingHost(.init(results: ["ssh -F": CommandResult(status: 255, errors: "timed out")]))
        let leftovers = try await host.run(.finish).leftovers
        #expect(leftovers?.first == "Trivet could not clean up old.example: timed out")
        #expect(host.logged("trivet-moving-old.example.service", "rm -rf \(host.directory.path)/old.example"))
    }

    @Test func `keeps the link while the old copy has changes that nobody has accepted`() async throws {
        let host = try MovingHost()
        try await host.run(.cutOver)
        host.respond(to: "-newerct", with: CommandResult(status: 0, output: "upload.jpg\n"))
        #expect(await host.failure(of: .finish)?.words == "the file /srv/wiki/upload.jpg")
        #expect(!host.logged("sh finish"))
        try await host.run(.finish, accepting: ["old-copy-changed"])
        #expect(host.logged("sh finish"))
    }

    @Test func `undoes a move back if a unit does not run on the old server, and shows its log`() async throws {
        let results = [
            "sh faults": CommandResult(status: 0, output: "the unit db.service does not run\n"),
            "sh unit_errors": CommandResult(status: 0, output: "owners do not match\n"),
        ]
        let host = try MovingHost(.init(oldState: "moved", isPaused: false, results: results))
        let failure = await #expect(throws: Failure.self) { try await host.run(.cutOver, back: true) }
        #expect(failure?.what == "wiki does not work on old.example")
        #expect(failure?.words == "the unit db.service does not run\nowners do not match")
        #expect(host.logged("sh try_out", "still waiting", "--replicas 1", "sh stop", "sh switch", "was undone"))
        #expect(!host.logged("sh start"))
    }
}
