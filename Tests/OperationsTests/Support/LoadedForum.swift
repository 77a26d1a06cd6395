import Escaping
import Estate
import Glibc
import Hosts
import Planning
import Synchronization
import Systems
import TestSupport
import Testing
import Workspace

@testable import DataStores
@testable import Operations

/// A real MariaDB whose database `forum` has the tables `post` and `visit`, and a dump of an earlier `post`.
struct LoadedForum {
    let server: LocalMariaDB
    let bench: Workbench
    var lock: String?

    /// A statement that overflows only on a server with the ID 7.
    static let failingOutsideTrial = "SELECT 18446744073709551610 + @@server_id;"

    static let loaders = "SELECT user FROM mysql.user WHERE user LIKE 'trivet%'"

    static let leftovers = "SHOW DATABASES LIKE 'trivet%'"

    static func with(options: [String] = [], _ body: (LoadedForum) async throws -> Void) async throws {
        try await LocalMariaDB.with(options: options) { server in
            let bench = try await Workbench()
            let forum = LoadedForum(server: server, bench: bench)
            _ = try await server.run("CREATE DATABASE forum; CREATE USER forum; GRANT ALL ON forum.* TO forum")
            try await forum.run("CREATE TABLE post (id INT PRIMARY KEY); INSERT INTO post VALUES (1)")
            try await forum.shell("\(DatabaseDump.command("forum", socket: server.socket)) > dump")
            try await forum.run("INSERT INTO post VALUES (2); CREATE TABLE visit (id INT PRIMARY KEY) SELECT 9 AS id")
            try await body(forum)
        }
    }

    @discardableResult
    func run(_ statements: String) async throws -> [String] {
        let result = try await server.run("USE forum; \(statements)")
        try #require(result.succeeded, "\(result.errors)")
        return result.lines
    }

    func rows() async throws -> [String] { try await run("SELECT id FROM post; SELECT id FROM visit") }

    @discardableResult
    func shell(_ script: String) async throws -> [String] {
        try await Shell.check(Command("sh", ["-ec", "cd \(server.directory.path); \(script)"])).lines
    }

    func job(asRoot: Bool = false) -> MariaDBLoad {
        let login = ["--no-defaults", "--user=\(asRoot ? "root" : "forum")", "--socket=\(server.socket)"]
        var job = MariaDBLoad(database: "forum", owner: "forum", login: login, asRoot: asRoot)
        job.socket = server.socket
        job.directory = server.directory["load"]
        return job
    }

    /// Loads the output of a shell command, and returns the error.
    func load(
        _ script: String,
        form: DatabaseLoad.Form = .plain,
        asRoot: Bool = false,
        isDirect: Bool = false,
        operator person: FakeOperator = FakeOperator()
    ) async throws -> Failure? {
        try await shell("{ \(script); } > input")
        let descriptor = unsafe open(server.directory["input"], O_RDONLY | O_CLOEXEC)
        defer { close(descriptor) }
        return try await load(
            .file(descriptor, total: nil, form: form, name: "input"),
            asRoot: asRoot,
            isDirect: isDirect,
            operator: person
        )
    }

    func load(
        _ source: DatabaseLoading.Source,
        asRoot: Bool = false,
        isDirect: Bool = false,
        operator person: FakeOperator = FakeOperator()
    )
        async throws -> Failure?
    {
        let host = try bench.workspace.estate().hosts[0]
        let estate = FakeEstate()
        estate.change { $0.lock = lock }
        var context = bench.context(estate)
        context.dialogue =
            lock == nil ? person : FakeOperator(hear: { if $0.contains("waiting") { estate.change { $0.lock = nil } } })
        context.programs = LoadingHere()
        let loading = DatabaseLoading(job(asRoot: asRoot), of: source, on: host, isDirect: isDirect)
        do {
            try await loading.plan(isAgreed: true).run(in: context)
            return nil
        } catch {
            return Failure.of(error)
        }
    }
}
