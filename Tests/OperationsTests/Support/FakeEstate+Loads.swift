import Escaping
import FoundationEssentials
import Hosts
import Planning

@testable import DataStores
@testable import Operations
@testable import Systems

/// Runs the jobs of `trivet db load` on a ``FakeEstate``, in place of `ssh`.
struct LoadJobs: Programs {
    let estate: FakeEstate

    func feed(
        _ command: Command,
        pieces: @escaping @Sendable () async -> [UInt8]?,
        onLine: @escaping @Sendable (String) async -> Void
    ) async throws -> Int32 {
        let frame: [UInt8] = await pieces() ?? []
        let request = Data(frame.drop { $0 != 10 }.dropFirst())
        let isComplete: Bool = await pieces() == HostJobInput.end
        if estate.now.hasPostgres {
            let transfer = try JSONDecoder().decode(Transfer.self, from: request)
            guard isComplete, case .estate(_, let name) = transfer.target else { return 1 }
            estate.change { state in
                state.databases.insert(name)
                state.restored.insert(name)
            }
            await onLine(HostJobMessage<PostgresTransfer>.finished([]).line)
        } else {
            guard perform(try JSONDecoder().decode(MariaDBLoad.self, from: request), isComplete) else { return 1 }
            await onLine(HostJobMessage<MariaDBLoad>.finished(MariaDBLoad.Reply()).line)
        }
        return 0
    }

    private struct Transfer: Decodable {
        let target: PostgresTransfer.Target
    }

    /// Returns whether the job has succeeded.
    private func perform(_ load: MariaDBLoad, _ isComplete: Bool) -> Bool {
        switch load.action {
        case .prepare:
            guard isComplete else { return false }
            estate.change { $0.stagedLoads.insert(load.token) }
        case .commit, .discard:
            guard estate.now.stagedLoads.contains(load.token) else { return false }
            estate.change { $0.stagedLoads.remove(load.token) }
            if case .commit = load.action { estate.change { $0.restored.insert("tables of \(load.database)") } }
        case .direct:
            estate.change { $0.restored.insert("tables of \(load.database)") }
        }
        return true
    }

    func run(_ command: Command) async throws -> CommandResult { throw CancellationError() }

    func follow(_ command: Command, onLine: @escaping @Sendable (String) async -> Void) async throws -> Int32 {
        throw CancellationError()
    }

    func read(
        from command: Command,
        input: [UInt8],
        onLine: @escaping @Sendable (String) -> Void,
        onBytes: ([UInt8]) async throws -> Void
    ) async throws -> Int32 { throw CancellationError() }
}

/// PostgreSQL, whose primary is on the host `a`.
extension FakeEstate.State {
    var postgresStatus: PostgresStatus? {
        var server = PostgresServer(state: "running")
        server.isPrimary = true
        var report = HostPostgres(members: ["a"])
        report.server = server
        return hasPostgres ? PostgresStatus(["a": report]) : nil
    }

    mutating func psql(_ command: Command) throws -> CommandResult {
        let sql: String = command.input ?? ""
        var output = ""
        if sql.hasBytePrefix(PostgresStatements.contents) {
            var contents = PostgresContents()
            contents.databases = databases.sorted().map { PostgresContents.Database(name: $0, owner: "forum") }
            output = String(decoding: try JSONEncoder().encode(contents), as: UTF8.self)
        } else if sql.hasBytePrefix(PostgresStatements.openDatabases) {
            output = String(decoding: try JSONEncoder().encode(databases.sorted()), as: UTF8.self)
        } else if sql.hasBytePrefix("\\connect "), sql.containsBytes(PostgresStatements.isEmpty) {
            let visits: [String] = sql.splitBytes(at: "\n").filter { $0.hasBytePrefix("\\connect ") }
            output = String(repeating: "false\n", count: visits.count)
        } else if sql.hasBytePrefix(PostgresStatements.tables) {
            output = #"["public.posts"]"#
        } else if sql.hasBytePrefix(PostgresStatements.isEmpty) {
            output = "false"
        } else if sql.hasBytePrefix(PostgresStatements.id(of: "forum")) {
            output = restored.contains("forum") ? "2" : "1"
        } else if let name = sql.bytes(after: "DROP DATABASE IF EXISTS \"")?.bytes(before: "\"") {
            databases.remove(name)
            restored.remove(name)
        } else if sql.containsBytes(" RENAME TO ") {
            for line in sql.splitBytes(at: "\n") where line.containsBytes(" RENAME TO ") {
                let parts: [String] = line.splitBytes(at: "\"")
                databases = databases.subtracting([parts[1]]).union([parts[3]])
                rename(parts[1], to: parts[3])
            }
        } else if !sql.containsBytes("SELECT pg_terminate_backend(pid)") {
            return FakeEstate.respondWithoutEffect(to: command)
        }
        return CommandResult(status: 0, output: output)
    }
}
