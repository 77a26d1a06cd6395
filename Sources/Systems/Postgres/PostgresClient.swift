import FoundationEssentials
package import Planning
import Synchronization
import Timeouts

/// Reads and changes the databases and roles of one PostgreSQL server, as its superuser.
package struct PostgresClient: Sendable {
    /// The number of databases that share one `psql`, and with it one timeout.
    private static let databasesPerClient = 25

    package let login: PostgresLogin
    private let run: CommandRunner

    package init(_ login: PostgresLogin, run: @escaping CommandRunner) {
        self.login = login
        self.run = run
    }

    /// Connects to the primary from a member.
    package init(_ cluster: PostgresCluster, from host: String, of hosts: any HostAccess) {
        self.init(PostgresLogin(primaryOf: cluster, from: host)) { try await hosts.run($0, on: host) }
    }

    /// Runs statements, and returns the lines of their results.
    @discardableResult
    package func query(
        _ sql: String,
        in database: String = "postgres",
        as user: String = PostgresNames.superuser,
        within seconds: Double = 60
    ) async throws -> [String] {
        var command = login.script(in: database, as: user)
        command.input = sql + "\n"
        command.timeout = seconds
        let result = try await run(command)
        guard !result.succeeded else { return result.lines }
        // psql exits with 3 after an error in a statement.
        let isRefused = result.status == 3
        throw Failure(
            isRefused ? .refused : .unreachable,
            isRefused ? "PostgreSQL rejected the statement" : "PostgreSQL does not respond",
            words: Failure.tail(result.errors, lines: 4),
            next: "trivet db status"
        )
    }

    /// Runs a query that returns one JSON value.
    package func value<Value: Decodable>(
        of sql: String,
        in database: String = "postgres",
        within seconds: Double = 30
    ) async throws -> Value {
        let text = try await query(sql, in: database, within: seconds).joined(separator: "\n")
        return try JSONDecoder().decode(Value.self, from: Data(text.utf8))
    }

    /// Runs a query that returns one JSON value in each of several databases.
    ///
    /// One `psql` visits many databases, because starting it takes longer than a small query. If it fails, each of its
    /// databases is queried alone, so that an error affects only the database that has it.
    func values<Value: Decodable & Sendable>(
        of sql: String,
        inEach databases: [String]
    ) async -> [String: Result<Value, any Error>] {
        var results: [String: Result<Value, any Error>] = [:]
        let plain: [String] = databases.filter(Self.isPlain)
        for start in stride(from: 0, to: plain.count, by: Self.databasesPerClient) {
            let batch: [String] = Array(plain.dropFirst(start).prefix(Self.databasesPerClient))
            let script: String = batch.map { "\\connect \"\($0)\"\n\(sql)" }.joined(separator: "\n")
            guard let lines = try? await query(script), lines.count == batch.count else { continue }
            for (name, line) in zip(batch, lines) {
                guard let decoded = try? JSONDecoder().decode(Value.self, from: Data(line.utf8)) else { continue }
                results[name] = .success(decoded)
            }
        }
        for name in databases where results[name] == nil {
            do {
                let answer: Value = try await value(of: sql, in: name)
                results[name] = .success(answer)
            } catch {
                results[name] = .failure(error)
            }
        }
        return results
    }

    /// Whether a name is safe after `\connect`, which would take other names for options or connection strings.
    private static func isPlain(_ name: String) -> Bool {
        name.first != "-" && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_" || $0 == "-") }
    }

    /// - Parameter databases: the databases whose extensions are listed too.
    package func contents(withExtensionsOf databases: [String] = []) async throws -> PostgresContents {
        var contents: PostgresContents = try await value(of: PostgresStatements.contents)
        let names: [String] = databases.filter { contents.database(named: $0)?.allowsConnections == true }
        let found: [String: Result<[String: [String]], any Error>] = await values(
            of: PostgresStatements.extensions,
            inEach: names
        )
        for (name, result) in found {
            let lists: [String: [String]] = try result.get()
            contents.extensions[name] = lists["all"]
            contents.outdatedExtensions[name] = lists["outdated"]
        }
        return contents
    }

    /// Returns a database's object ID, or nil if the database does not exist. Renaming a database keeps its ID.
    package func id(of database: String) async throws -> String? {
        try await query(PostgresStatements.id(of: database)).first
    }

    /// Returns the application's tables with their schemas, such as `public.posts`.
    package func tables(of database: String) async throws -> [String] {
        try await value(of: PostgresStatements.tables, in: database)
    }

    package func unloggedTables(of database: String) async throws -> [String] {
        try await query(PostgresStatements.unloggedTables, in: database)
    }

    /// Writes a commit to the log that changes no table.
    package func commitNothing() async throws { try await query(PostgresStatements.emptyCommit) }

    /// Whether a database has nothing but extensions.
    package func isEmpty(_ database: String) async throws -> Bool {
        try await value(of: PostgresStatements.isEmpty, in: database)
    }

    /// Returns the databases that are not empty, except those that are being loaded.
    package func filledDatabases() async throws -> [String] {
        let all: [String] = try await value(of: PostgresStatements.openDatabases)
        let names: [String] = all.filter { !$0.hasPrefix(PostgresNames.loadingPrefix) }
        let empty: [String: Result<Bool, any Error>] = await values(of: PostgresStatements.isEmpty, inEach: names)
        // A database that cannot be read is listed, so that its own backup fails instead of the whole list.
        return names.filter { (name: String) -> Bool in (try? empty[name]?.get()) != true }
    }

    /// Counts as the owner, because planning a query runs the functions in a table's indexes.
    package func rowCount(of database: String, as owner: String) async throws -> Int {
        try await query(PostgresStatements.rowCounts, in: database, as: owner, within: 86_400).compactMap { Int($0) }
            .reduce(0, +)
    }

    package func perform(_ action: PostgresContentAction) async throws {
        switch action {
        case .role(let role, let present): try await query(PostgresStatements.role(role, present: present))
        case .database(let name, let wanted, _): try await provide(name, as: wanted)
        case .addExtension(let name, let database): try await addExtensions([name], to: database)
        case .updateExtension(let name, let database):
            try await query(PostgresStatements.updateExtension(name), in: database, within: 3600)
        }
    }

    /// Creates a database if it is missing, and sets its owner and who may connect.
    package func provide(_ name: String, as wanted: PostgresCluster.Database) async throws {
        let all = try await contents()
        let present = all.database(named: name)
        if present == nil { try await query(PostgresStatements.create(name, owner: wanted.owner)) }
        try await query(PostgresStatements.access(to: name, wanted, present: present))
        guard let present, present.owner != wanted.owner else { return }
        try await query(PostgresStatements.reassign(present, to: wanted.owner, among: all), in: name, within: 600)
        // A former owner who stays a client has lost the right to connect with everything else.
        try await query(PostgresStatements.access(to: name, wanted, present: nil))
    }

    package func addExtensions(_ names: [String], to database: String) async throws {
        for name in names { try await query(PostgresStatements.addExtension(name), in: database, within: 300) }
    }

    /// Renames databases in one transaction. Their sessions are ended throughout, because a client may connect again
    /// before a statement has locked its database.
    package func rename(_ pairs: [(from: String, to: String)]) async throws {
        let ending = PostgresStatements.endSessions(in: pairs.map(\.from))
        let isOver = Mutex(false)
        async let ended: Void = {
            while !isOver.withLock({ $0 }), !Task.isCancelled {
                _ = try? await query(ending)
                for _ in 0..<10 where !isOver.withLock({ $0 }) { try? await TaskClock.sleep(for: .milliseconds(20)) }
            }
        }()
        try await query(PostgresStatements.rename(pairs))
        // The last round must have ended before the applications are told to use the renamed databases.
        isOver.withLock { $0 = true }
        await ended
    }

    package func drop(database: String) async throws {
        try await query(PostgresStatements.drop(database: database), within: 600)
    }

    package func drop(role: String) async throws {
        try await query(PostgresStatements.drop(role: role, among: await contents()))
    }
}
