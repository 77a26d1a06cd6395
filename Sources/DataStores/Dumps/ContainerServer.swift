import Escaping
import Estate
import Hosts
import Planning
import Synchronization
import Systems
import Timeouts

/// The database server in a stack's container. Each action runs `dump-client.sh` in there, so the client's version
/// matches the server's, and the password never leaves the container. Nothing that the container prints is trusted.
struct ContainerServer: Sendable {
    let service: String
    let container: String
    /// The engine, or `off` while it is still to be detected.
    private(set) var engine: DumpEngine
    /// The ID of the user who can log in, or nil for the container's default.
    private var user: Int?
    let log: JobLog

    /// Finds the service's container and a login. It waits up to a minute for a server that is still starting.
    static func find(_ service: String, in context: JobContext) async throws -> ContainerServer {
        let deadline = TaskClock.now + TimeoutFactor.stretch(.seconds(60))
        while true {
            guard let container = try await Shell.check(StackDumps.containers(of: service)).lines.last else {
                throw JobFailure(BackupCommands.Status.missing, "\(service) no longer runs on this host")
            }
            let engine = context.settings.dumps?[service] ?? .off
            let server = ContainerServer(service: service, container: container, engine: engine, log: context.log)
            do {
                return try await server.loggedIn()
            } catch let failure as JobFailure where TaskClock.now >= deadline {
                let remedy = "correct this, or turn it off under the stack's `dumps`"
                throw JobFailure("\(failure.words)\ncannot log in to the database server in \(service): \(remedy)")
            } catch is JobFailure {
                try await TaskClock.sleep(for: .seconds(2))
            }
        }
    }

    /// A server may admit only its own user or root without a password. The error is that of the default user.
    private func loggedIn() async throws -> ContainerServer {
        do {
            return try await loggedIn(as: nil)
        } catch {
            let owner = (try? await run("owner"))?.first.flatMap { Int($0) }
            for user in [owner, 0].compactMap(\.self) {
                if let server = try? await loggedIn(as: user) { return server }
            }
            throw error
        }
    }

    private func loggedIn(as user: Int?) async throws -> ContainerServer {
        var server = self
        server.user = user
        guard let engine = try await server.run("ready").last.flatMap(DumpEngine.init), engine != .off else {
            throw JobFailure("the server is neither PostgreSQL nor MariaDB")
        }
        server.engine = engine
        return server
    }

    /// Runs an action, and returns the lines that it prints.
    @discardableResult
    func run(_ action: String, _ arguments: [String] = [], input: (Shell.Input) async throws -> Void = { _ in })
        async throws -> [String]
    {
        try await ClientErrors(log: log).run(command(action, arguments), input: input)
    }

    /// Streams the output of an action, and returns its warnings.
    @discardableResult
    func read(_ action: String, _ arguments: [String] = [], onBytes: ([UInt8]) async throws -> Void) async throws
        -> [String]
    {
        let errors = ClientErrors(log: log)
        try errors.check(
            await Shell.read(from: command(action, arguments), onError: { errors.add($0) }, onBytes: onBytes)
        )
        return errors.warnings
    }

    /// Runs an action that loads SQL. A client also succeeds if its input ends early, so the SQL must end with a query
    /// for the word `loaded`.
    func load(_ action: String = "load", _ arguments: [String] = [], input: (Shell.Input) async throws -> Void)
        async throws
    {
        // Only the last line is kept, because psql prints several for each large object.
        let (errors, lastLine) = (ClientErrors(log: log), LastLine())
        let client = command(action, arguments)
        try errors.check(
            await Shell.write(to: client, onOutput: { lastLine.set($0) }, onError: { errors.add($0) }, input)
        )
        guard lastLine.text == "loaded" else {
            throw JobFailure("the client in \(service) ended before it had loaded everything")
        }
    }

    private func command(_ action: String, _ arguments: [String]) -> Command {
        StackDumps.exec(StackDumps.client(engine, action, arguments), in: container, as: user)
    }
}

extension ContainerServer {
    /// Matches the databases into which a dump is loaded beside the current data.
    private static let loadedDatabases = "trivet_loading_[0-9]+"

    func count(existing databases: [String]) async throws -> TableCount {
        TableCount(try await run("count_existing", databases))
    }

    func countLoad() async throws -> TableCount { TableCount(try await run("count_matching", [Self.loadedDatabases])) }

    /// Drops the databases of a load that was not put into place.
    func discardLoad() async throws { try await run("drop_matching", [Self.loadedDatabases]) }

    /// Returns the free bytes in the server's data directory, or nil if the image cannot tell.
    func freeSpace() async -> Int? {
        let columns = (try? await run("free_space"))?.dropFirst().first?.split(separator: " ") ?? []
        return columns.dropFirst(3).first.flatMap { Int($0.prefix(15)) }.map { $0 * 1024 }
    }

    /// Returns the reason why a dump cannot be loaded under temporary names, if there is one.
    func obstacle() async throws -> String? {
        let reason = try await run("obstacle").joined(separator: " ")
        return reason.isEmpty ? nil : String(reason.prefix(300)).visible
    }
}

private final class LastLine: Sendable {
    private let line = Mutex("")

    var text: String { line.withLock { $0 } }
    func set(_ text: String) { line.withLock { $0 = text } }
}

/// The numbers of tables and rows on a server.
struct TableCount: Sendable, CustomStringConvertible {
    let tables: Int
    let rows: Int

    /// - Parameter lines: the number of rows of each table.
    init(_ lines: [String]) {
        tables = lines.count
        rows = lines.compactMap { Int($0.prefix(12)) }.reduce(0, &+)
    }

    var description: String { "\(tables) tables with \(rows) rows" }
}
