import Engines
import Estate
import FoundationEssentials
import Hosts
import Planning
import TestSupport
import Testing

@testable import DataStores
@testable import Systems

/// A real database server in `Tests/Doubles/database-container`, with a real repository and the hosts' own jobs.
struct DatabaseContainer {
    static let serverFiles = "\(Project.root)/.build/tools/postgres"
    static let isPossible =
        Repository.isPossible && HostFile.exists(serverFiles) && HostFile.exists("/usr/sbin/mariadbd")
    static let item = BackupItem(.dump, "wiki_db")

    let repository: Repository
    let root: ScratchDirectory
    private let client: [String]
    private let variables: [String: String]

    /// Runs a test with a new server, and stops that server afterwards.
    static func with(
        _ engine: DumpEngine,
        options: [String] = [],
        environment: String = "",
        _ body: (DatabaseContainer) async throws -> Void
    ) async throws {
        let container = try DatabaseContainer(engine, options: options, environment: environment)
        defer { container.repository.remove() }
        try await container.repository.make()
        try await Shell.check(container.docker(["start", engine.rawValue] + options))
        var failure: (any Error)?
        do {
            try await container.awaitServer()
            try await body(container)
        } catch { failure = error }
        _ = try await Shell.run(container.docker(["stop"]))
        if let failure { throw failure }
    }

    private init(_ engine: DumpEngine, options: [String], environment: String) throws {
        repository = try Repository()
        root = try ScratchDirectory(["environment": environment, "run/.keep": ""])
        try root.link("bin/docker", to: "\(Project.root)/Tests/Doubles/database-container")
        let port: [String] = options.first == "-p" ? Array(options.prefix(2)) : []
        let psql: [String] = ["psql", "-qAt", "-v", "ON_ERROR_STOP=1", "-U", "postgres"] + port
        let mariadb: [String] = ["mariadb", "--no-defaults", "-N", "-uroot", "--default-character-set=utf8mb4"]
        client = engine == .postgres ? psql : mariadb
        variables = [
            "PATH": "\(root["bin"]):/usr/sbin:/usr/bin:/sbin:/bin", "TRIVET_ROOT": root.path,
            "SERVER_FILES": Self.serverFiles,
        ]
    }

    private func docker(_ arguments: [String], input: String? = nil) -> Command {
        Command(root["bin/docker"], arguments, input: input, environment: variables, timeout: 300)
    }

    private func awaitServer() async throws {
        let script = #"until echo 'SELECT 1' | "$@" > /dev/null 2>&1; do sleep 0.3; done"#
        let database: [String] = client.first == "psql" ? ["postgres"] : []
        let probe: [String] = [root["bin/docker"], "exec", "container"] + client + database
        try await Shell.check(Command("sh", ["-c", script, "await"] + probe, environment: variables, timeout: 300))
    }

    /// Runs statements in a database, and returns the lines of their results.
    @discardableResult
    func sql(_ statements: String, in database: String = "app", login: [String] = []) async throws -> [String] {
        let arguments: [String] = ["exec", "container"] + client + login + [database]
        return try await Shell.check(docker(arguments, input: statements)).lines
    }

    func save() async throws -> BackupRecord { try await run(.save(Self.item)) }

    func prove(rows: Int? = nil) async throws -> BackupRecord { try await run(.prove(Self.item, rows: rows)) }

    /// Returns a request to restore the newest snapshot of an item.
    func request(_ item: BackupItem = item, into name: String = "before-1") async throws -> BackupRestore {
        let snapshot = try #require(try await repository.snapshots().first { $0.tags == [item.rawValue] })
        return BackupRestore(item: item, snapshot: snapshot, into: name)
    }

    func restore(_ request: BackupRestore? = nil) async throws -> BackupRecord {
        let restore = if let request { request } else { try await self.request() }
        return try await run(.restore(restore))
    }

    /// Makes these actions of the client fail from now on, as if Docker had lost the container's process.
    func breakActions(_ actions: [String]) throws {
        let script = """
            #!/bin/sh
            for word; do case $word in \((actions + ["no-such-action"]).joined(separator: "|"))) exit 137 ;; esac; done
            exec \(Project.root)/Tests/Doubles/database-container "$@"
            """
        try HostFile.remove(root["bin/docker"])
        try root.write(["bin/docker": script], mode: "0755")
    }

    /// Returns a command that finds this container's stand-in for Docker.
    func onHost(_ command: Command) -> Command {
        var wrapped = Command("env", [command.executable] + command.arguments, environment: variables, timeout: 300)
        wrapped.input = command.input
        return wrapped
    }

    func signal(_ signal: DumpSignal) async throws -> Bool {
        try await signal.set(in: DumpMarkers(root: root.path))
    }

    /// Runs a job. Its output also goes to the file `log`, for tests that follow it.
    private func run(_ job: BackupJob) async throws -> BackupRecord {
        var places = repository.places
        places.root = root.path
        let script = "\(repository.text(try repository.job(job, places: places))) > \(root["log"]) 2>&1"
        let status = try await repository.run(Command("sh", ["-c", script], environment: variables)).status
        return try Repository.record(of: job, output: root.text("log") ?? "", status: status)
    }
}
