import DataStores
package import Estate
import Hosts
import Planning
import Platform
package import Systems
import Workspace

/// Queries and manages the estate's databases, through the agents and one MariaDB server.
package struct DatabaseClient: Workflow {
    package let context: OperationContext
    package let estate: Estate
    package let spec: DatabaseSpec

    /// Creates a client for the databases that the estate file defines.
    ///
    /// - Parameter looks: whether the caller only reads. If so, errors elsewhere in the estate file are tolerated.
    package init(_ context: OperationContext, looks: Bool = false) throws {
        self.context = context
        estate = try looks ? context.workspace.draft() : context.workspace.estate()
        spec = try MariaDBStore.spec(of: estate)
    }

    var members: [Host] { DatabaseSystem.members(of: estate, spec) }

    package func status() async throws -> DatabaseStatus {
        try MariaDBStore.status(in: await agents.status(only: .mariadb))
    }

    /// Returns a host whose database member is synced.
    ///
    /// - Parameter isReader: avoids the first member, to which the routers write by default.
    package func server(_ status: DatabaseStatus, isReader: Bool = false) throws -> Host {
        try MariaDBStore.server(status, of: estate, isReader: isReader)
    }

    package func contents(on host: Host) async throws -> DatabaseContents {
        let result = try await run(DatabaseObservation.contents, on: host)
        guard let contents = DatabaseObservation.contents(result) else {
            throw Failure(.refused, "MariaDB does not respond", host: host.name, words: Failure.tail(result.errors))
        }
        return contents
    }

    package func report() async throws -> DatabaseReport {
        let status = try await status()
        var report = DatabaseReport(estate: estate.name, status: status)
        if let server = try? server(status, isReader: true) {
            do {
                try await complete(&report, on: server)
            } catch {
                report.unlisted = "\(server.name) did not list its databases: \(Failure.of(error).what)"
            }
        }
        return report
    }

    /// Adds the server's databases and problem tables to the report. Timeouts keep a busy server from blocking it.
    private func complete(_ report: inout DatabaseReport, on server: Host) async throws {
        let late: @Sendable () -> Failure = { Failure(.timeout, "no response within 5 s") }
        let contents = try await withDeadline(seconds: 5, { try await self.contents(on: server) }, onExpiry: late)
        let own = Set(spec.databases.map(\.name))
        report.databases = contents.databases.filter(own.contains)
        let kept = extra(contents)
        report.keptDatabases = kept.databases
        report.keptUsers = kept.accounts
        report.status.problems += contents.swaps.map { "\($0.problem); if it was interrupted, run `\($0.command)`" }
        guard spec.engine == .galera else { return }
        let alone = try await withDeadline(
            seconds: 5,
            { try await self.run(DatabaseObservation.alone, on: server) },
            onExpiry: late
        )
        report.alone = alone.lines
        // Searching for tables without a primary key opens every table, which is slow. Allow it only 5 s if there are
        // more urgent problems to show.
        let timeoutSeconds: Double = report.problems.isEmpty ? KeylessTable.list.timeout : 5
        let keyless = try await withDeadline(
            seconds: timeoutSeconds,
            { try await self.run(KeylessTable.list, on: server) },
            onExpiry: { Failure(.timeout, "the search for tables without a primary key took too long") }
        )
        report.withoutPrimaryKey = try KeylessTable.parse(keyless)
    }

    func run(_ command: Command, on host: Host) async throws -> CommandResult {
        try await connections.withAny([host], fallback: false) { session in
            try await session.run(command)
        }
    }

    /// Runs an operation on the database members while holding the lock on all hosts.
    ///
    /// - Parameter what: the command that other operators see when they find the hosts locked.
    func drive(_ what: String, _ body: @Sendable (DatabaseDriver) async throws -> Void) async throws {
        let goal = DatabaseGoal(cluster: DatabaseSystem.cluster(of: estate, spec), databases: [], accounts: [])
        try await connections.withAll(estate.hosts) { sessions in
            try await lock(sessions, for: what)
            try await body(DatabaseDriver(goal, sessions))
        }
    }

    /// Returns the databases and accounts that exist on the server but are not in the estate file.
    package func extra(_ contents: DatabaseContents) -> DatabaseContents.Extra {
        let own = [DatabaseGoal.Account("trivet_watch", at: "%", login: .socket)]
        let users = spec.allUsers.map { DatabaseGoal.Account($0.name, at: "%", login: .socket) }
        let goal = DatabaseGoal(
            cluster: DatabaseCluster(engine: spec.engine, members: []),
            databases: spec.databases.map(\.name),
            accounts: own + users
        )
        return contents.extra(beside: goal)
    }

    /// Returns the client options for logging in through the router as the database's owner.
    package func login(owning database: String) -> [String] {
        let owner = spec.databases.first { $0.name == database }?.owner.name ?? database
        return ["--defaults-extra-file=\(DatabaseNames.client(owner))"]
    }

    package func database(_ name: String) throws {
        guard spec.databases.contains(where: { $0.name == name }) else {
            throw Failure.unknown("the estate has no database", [name], among: spec.databases.map(\.name))
        }
    }

    func member(_ name: String) throws -> Host {
        guard let host = members.first(where: { $0.name == name }) else {
            throw Failure.unknown("the database cluster has no member", [name], among: members.map(\.name))
        }
        return host
    }
}
