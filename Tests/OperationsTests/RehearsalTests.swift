import DataStores
import Engines
import Estate
import FoundationEssentials
import Hosts
import Planning
import Synchronization
import Systems
import TestSupport
import Testing

@testable import Migration
@testable import Operations

@Suite(.patientTimeouts) struct RehearsalTests {
    private let front = PageRequest(host: "a.example", path: "/", source: .frontPage)

    private static func output(_ status: Int, location: String = "/") -> String {
        Data("HTTP/1.1 \(status) X\r\nLocation: \(location)\r\n\r\n".utf8).base64EncodedString()
    }

    private func context(_ execute: @escaping @Sendable (Command) async throws -> CommandResult) -> MoveContext {
        var context = MoveContext(request: MoveRequest(action: .rehearse, app: "a", server: "old"))
        context.request.rehearsal.routes = [Route(hostName: "a.example", service: "web", port: 80)]
        context.request.timeout = 1
        context.execute = execute
        let clock = Mutex(Duration.zero)
        context.time = Stopwatch(now: { clock.withLock { $0 } }, sleep: { length in clock.withLock { $0 += length } })
        return context
    }

    /// Compares two sites that are given as statuses by path. In the copy, `/counter.php` writes.
    private func compare(old: [String: Int], new: [String: Int], configured: [String] = [], logged: [String] = [])
        async throws -> (report: RehearsalReport, sent: [String])
    {
        var sent: [String] = []
        var writes = 0
        var plan = RehearsalPlan()
        plan.routes = [Route(hostName: "a.example", service: "web", port: 80)]
        let comparison = SiteComparison(
            plan: plan,
            old: { request in
                sent.append(request.path)
                return PageResponse(output: Self.output(old[request.path] ?? 404), to: request)
            },
            copy: { request in
                if request.path == "/counter.php" { writes += 1 }
                return PageResponse(output: Self.output(new[request.path] ?? 404), to: request)
            },
            fingerprint: { "\(writes)" }
        )
        let report = try await comparison.run(frontPages: [front], configured: configured, logged: logged)
        return (report, sent)
    }

    @Test func `a members' area and a Git directory that became public are both found`() async throws {
        let old = ["/": 200, "/members/list.txt": 401, "/server-status": 403]
        let new = ["/": 200, "/members/list.txt": 200, "/.git/HEAD": 200]
        let report = try await compare(old: old, new: new, configured: ["/members/list.txt"]).report
        #expect(
            report.differences.map(\.subject) == ["https://a.example/members/list.txt", "https://a.example/.git/HEAD"]
        )
        #expect(report.differences.map(\.kind) == [.opened, .opened])
    }

    @Test func `a script that writes or crashes in the copy never runs on the old server`() async throws {
        let old = ["/": 200, "/counter.php": 200, "/list.php": 200, "/cgi/count.pl": 200, "/cron.php": 403]
        let new = old.merging(["/cgi/count.pl": 500, "/cron.php": 200]) { $1 }
        let logged = ["/counter.php", "/list.php", "/cgi/count.pl"]
        let (report, sent) = try await compare(old: old, new: new, configured: ["/cron.php"], logged: logged)
        #expect(sent.filter { old[$0] != nil } == ["/", "/list.php"])
        #expect(report.differences.map(\.subject) == ["https://a.example/cron.php", "https://a.example/cgi/count.pl"])
    }

    @Test func `two sides that only return errors prove nothing`() async throws {
        #expect(try await compare(old: [:], new: [:]).report.differences.map(\.kind) == [.unproven])
        #expect(try await compare(old: ["/": 200], new: ["/": 200]).report.differences.isEmpty)
    }

    @Test func `after the cut-over a redirect to the installer fails the page check`() async throws {
        let expected = try await compare(old: ["/": 200], new: ["/": 200]).report.expectations
        let installer = context { _ in CommandResult(status: 0, output: Self.output(302, location: "/setup.php")) }
        let failure = await #expect(throws: Failure.self) {
            try await MovedPages(installer, expectations: expected).wait()
        }
        #expect(failure?.what.contains("302 to https://a.example/setup.php in the estate (old server: 200)") == true)
    }

    @Test func `a move without a rehearsal waits until its front page has no server error`() async throws {
        let statuses = Mutex([302, 503, 502])
        let starting = context { _ in
            CommandResult(status: 0, output: Self.output(statuses.withLock { $0.popLast() } ?? 500))
        }
        try await MovedPages(starting, expectations: []).wait()
        #expect(statuses.withLock { $0.isEmpty })
    }

    @Test(arguments: [true, false]) func `the old site is asked over HTTPS only if it has HTTPS`(redirects: Bool)
        async throws
    {
        let old = context { command in
            let line = command.description
            if line.contains("hostname -I") { return CommandResult(status: 0, output: "192.0.2.1\n") }
            if line.contains("openssl") { return CommandResult(status: 1) }
            let status = redirects && line.contains("http://a.example/") ? 301 : 200
            return CommandResult(status: 0, output: Self.output(status, location: "https://a.example/"))
        }
        let pages = try await OldPages(old).frontPages
        #expect(pages.map(\.scheme) == [redirects ? "https" : "http"])
        #expect(pages.map(\.visitor) == ["192.0.2.1"])
    }

    @Test(arguments: [true, false])
    func `a site's server error is awaited for long only if it has other services, and never silently`(
        hasDependencies: Bool
    ) async throws {
        let said = Mutex<[String]>([])
        var host = context { _ in CommandResult(status: 0) }
        host.request.timeout = 120
        host.request.plan.build = "a:1"
        host.say = { line in said.withLock { $0.append(line) } }
        let time = host.time
        let ready = Duration.seconds(115)
        let copy = StartingCopy(host, hasDependencies: hasDependencies) { request in
            PageResponse(output: Self.output(time.now() < ready ? 500 : 200), to: request)
        }
        try await copy.wait(for: front)
        let status = try await copy.response(to: front).head.status
        #expect(status == (hasDependencies ? 200 : 500))
        #expect(said.withLock { $0 } == ["  still waiting: https://a.example/ returns 500 in the copy"])
    }

    @Test func `a page behind a static front page gets time for its service to start`() async throws {
        var host = context { _ in CommandResult(status: 0) }
        host.request.timeout = 120
        let time = host.time
        let copy = StartingCopy(host, hasDependencies: true) { request in
            PageResponse(output: Self.output(time.now() < Duration.seconds(3) ? 500 : 200), to: request)
        }
        let list = PageRequest(host: "a.example", path: "/list.php", source: .accessLog)
        let status = try await copy.response(to: list).head.status
        #expect(status == 200)
    }

    @Test func `a service that has crashed only at first is no difference`() async throws {
        let task = #"[{"ID": "1", "Status": {"State": "failed", "ContainerStatus": {"ExitCode": 3}}}]"#
        let docker = StubServer { request in
            .json(request.target == "/version" ? #"{"Version":"26","ApiVersion":"1.45","MinAPIVersion":"1.24"}"# : task)
        }
        defer { docker.stop() }
        let containers = RehearsalContainers(
            context: context { _ in CommandResult(status: 0) },
            docker: Docker.Client(socket: docker.path, deadline: .seconds(60))
        )
        let all = try await containers.crashes(of: ["a_queue"])
        let lasting = try await containers.lastingCrashes(of: ["a_queue"])
        #expect(all.count == 1)
        #expect(lasting.isEmpty)
    }

    /// Returns the host of a move back, whose old server has these statuses by path. A redirect leads to `/app/`.
    private func returning(to statuses: [String: Int], in scratch: ScratchDirectory) -> MoveContext {
        var host = context { command in
            let line = command.description
            if line.contains("openssl") { return CommandResult(status: 1) }
            guard line.contains("--connect-to") else { return CommandResult(status: 0) }
            let status: Int = statuses[line.contains("a.example/app/") ? "/app/" : "/"] ?? 404
            return CommandResult(status: 0, output: Self.output(status, location: "/app/"))
        }
        host.linksDirectory = scratch.path
        return host
    }

    private func head(_ status: Int) -> PageHead {
        PageResponse(output: Self.output(status, location: "/app/"), to: front).head
    }

    @Test(arguments: [
        (200, 200, true), (200, 500, false), (200, 403, false), (200, 302, false), (302, 302, false), (401, 401, true),
    ])
    func `after a move back the front page responds as before, and its redirect leads to no error`(
        before: Int,
        after: Int,
        works: Bool
    ) async throws {
        let scratch = try ScratchDirectory()
        let host = returning(to: ["/": after, "/app/": 500], in: scratch)
        let responses = ReturnedPages.oldResponses(in: [PageExpectation(front, allowed: [head(before)])])
        try host.changeRecord { $0.frontPages = responses }
        let outcome: Void? = try? await ReturnedPages(context: host).wait()
        let hasPassed = outcome != nil
        #expect(hasPassed == works)
    }

    @Test func `after a move back a page may respond as in the estate, or as the operator has accepted`() async throws {
        let scratch = try ScratchDirectory()
        var host = returning(to: ["/": 302, "/app/": 200], in: scratch)
        try host.changeRecord { $0.frontPages = ["a.example/": head(200)] }
        let strict = ReturnedPages(context: host)
        let failure = await #expect(throws: Failure.self) { try await strict.wait() }
        let name = MoveDecision.name("response", for: "a.example/ 302")
        #expect(failure?.next?.contains("--accept \(name)") == true)
        host.request.accepted = [name]
        try await ReturnedPages(context: host).wait()
        host.request.accepted = []
        host.request.expectations = [PageExpectation(front, allowed: [head(302)])]
        try await ReturnedPages(context: host).wait()
    }

    @Test func `a rehearsal that fails removes its copy`() async throws {
        let scratch = try ScratchDirectory()
        let docker = StubServer { request in
            request.target == "/version"
                ? .json(#"{"Version":"26","ApiVersion":"1.45","MinAPIVersion":"1.24"}"#)
                : .json(#"{"message": "broken"}"#, status: 500)
        }
        defer { docker.stop() }
        var run = CopyRun(
            context { _ in CommandResult(status: 0) }.rehearsedCopy,
            docker: Docker.Client(socket: docker.path),
            log: JobLog { _ in }
        )
        (run.paths.directory, run.paths.changes, run.paths.states) = (
            scratch["copy"], scratch["changes"], scratch["states"]
        )
        await #expect(throws: Docker.Failure.self) { try await run.with { _ in } }
        #expect(try FileSystem.names(in: scratch["copy"]).isEmpty)
        #expect(docker.requests.last?.target.contains("/services") == true)
    }

    @Test(arguments: [("failed", "crashes: exit code 3"), ("running", PageHead().description)])
    func `a page without a response is explained by its container's crash`(state: String, shown: String) async throws {
        let task = #"[{"ID": "1", "Status": {"State": "\#(state)", "ContainerStatus": {"ExitCode": 3}}}]"#
        let docker = StubServer { request in
            .json(request.target == "/version" ? #"{"Version":"26","ApiVersion":"1.45","MinAPIVersion":"1.24"}"# : task)
        }
        defer { docker.stop() }
        let containers = RehearsalContainers(
            context: context { _ in CommandResult(status: 0) },
            docker: Docker.Client(socket: docker.path, deadline: .seconds(60))
        )
        let silent = PageDifference(.status, subject: front.url, old: "200", new: PageHead().description)
        let opened = PageDifference(.opened, subject: "https://b.example/.env", old: "403", new: "200")
        let explained = try await Rehearsal.explainSilence(in: [silent, opened], by: [], or: containers)
        #expect(explained.map(\.new) == [shown, "200"])
    }

    @Test func `the report of a difference ends with the errors of the task that failed`() async throws {
        let tasks = """
            [{"ID": "2", "Status": {"State": "running", "ContainerStatus": {"ContainerID": "restarted"}}},
             {"ID": "1", "Status": {"State": "failed", "ContainerStatus": {"ContainerID": "crashed"}}}]
            """
        let docker = StubServer { request in
            .json(
                request.target == "/version" ? #"{"Version":"26","ApiVersion":"1.45","MinAPIVersion":"1.24"}"# : tasks
            )
        }
        defer { docker.stop() }
        let host = context { CommandResult(status: 0, errors: "\($0.arguments.last ?? ""): no such file\n") }
        let containers = RehearsalContainers(
            context: host,
            docker: Docker.Client(socket: docker.path, deadline: .seconds(60))
        )
        var report = RehearsalReport()
        report.differences = [PageDifference(.status, subject: front.url, old: "200", new: "500")]
        report.errorOutput = try await containers.errorOutput(of: ["a_web"])
        #expect(
            report.lines(accepting: []).suffix(3).dropLast() == [
                "The last errors of a_web in the copy:", "  crashed: no such file",
            ]
        )
    }

    @Test func `a new file counts as a write, but a cache entry does not`() async throws {
        let scratch = try ScratchDirectory(["files/a/index.php": "", "changes/a/keep": ""])
        let host = context { try await Shell.run($0) }
        var space = Rehearsal(host)
        (space.paths.directory, space.paths.changes) = (scratch.path, scratch["changes"])
        let before = try await space.fingerprint()
        try scratch.write(["changes/a/upper/cache/page": "x"])
        #expect(try await space.fingerprint() == before)
        try scratch.write(["changes/a/upper/notes": "x"])
        #expect(try await space.fingerprint() != before)
    }
}
