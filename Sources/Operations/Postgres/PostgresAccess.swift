import DataStores
package import Estate
import Hosts
package import Planning
import Platform
package import Systems
import Workspace

/// Queries the estate's PostgreSQL, through the agents and its primary.
package struct PostgresAccess: Workflow {
    /// The data that `trivet db status` shows.
    package struct Report: Sendable, Codable {
        package var status: PostgresStatus
        package var databases: [PostgresContents.Database] = []
        /// The databases and users that exist on the server but are not in the estate file.
        package var keptDatabases: [String] = []
        package var keptUsers: [String] = []
        /// The error, if the primary's databases could not be listed.
        package var unlisted: String?

        /// The cluster's problems, plus one for each member whose host does not respond.
        package var problems: [String] {
            status.members.filter { $0.report == nil }.map { "\($0.host) does not respond" } + status.problems
        }
    }

    package let context: OperationContext
    package let estate: Estate
    package let spec: PostgresSpec

    package init(_ context: OperationContext) throws {
        self.context = context
        estate = try context.workspace.draft()
        spec = try PostgresStore.spec(of: estate)
    }

    /// Returns PostgreSQL if a command is meant for it, and nil if it is meant for MariaDB.
    ///
    /// - Parameters:
    ///   - database: the database that the command names. It may be a copy that the estate file does not list.
    ///   - isChosen: whether the operator has given `--postgres`.
    package static func meant(_ context: OperationContext, database: String? = nil, isChosen: Bool = false) async throws
        -> PostgresAccess?
    {
        let estate = try context.workspace.draft()
        guard isChosen || estate.postgres != nil else { return nil }
        let access = try PostgresAccess(context)
        guard !isChosen, let mariaDB = estate.database else { return access }
        guard let database, !mariaDB.databases.contains(where: { $0.name == database }) else { return nil }
        if access.spec.database(named: database) != nil { return access }
        return (try? await access.contents())?.database(named: database) == nil ? nil : access
    }

    var cluster: PostgresCluster { PostgresCluster(spec, in: estate) }

    package func status() async throws -> PostgresStatus {
        try PostgresStore.status(in: await agents.certainStatus(only: .postgres))
    }

    package func primary() async throws -> Host { try estate.chosen(PostgresStore.primary(in: await status())) }

    func withClient<Value: Sendable>(on host: Host, _ body: @escaping @Sendable (PostgresClient) async throws -> Value)
        async throws
        -> Value
    {
        try await connections.withAny([host], fallback: false) { session in
            try await body(PostgresClient(cluster, from: host.name, of: session.hosts))
        }
    }

    package func contents() async throws -> PostgresContents {
        try await withClient(on: primary()) { try await $0.contents() }
    }

    package func report() async throws -> Report {
        var report = Report(status: try await status())
        guard let primary = report.status.primary.flatMap(estate.host(named:)) else { return report }
        do {
            let contents = try await withClient(on: primary) { try await $0.contents() }
            report.databases = contents.databases
            report.keptDatabases = contents.keptDatabases(beside: spec)
            report.keptUsers = contents.keptUsers(beside: spec)
        } catch {
            report.unlisted = "\(primary.name) did not list its databases: \(Failure.of(error).what)"
        }
        return report
    }

    package func sessions() async throws -> [PostgresActivity] {
        try await withClient(on: primary()) { try await $0.value(of: PostgresActivity.query) }
    }

    /// Returns the local command that opens psql on the primary, or on the named member.
    ///
    /// - Parameter user: the role, or nil for the database's owner.
    package func shell(in database: String?, as user: String?, on member: String?, terminal: Bool) async throws
        -> Command
    {
        let known = spec.allUsers.map(\.name)
        if let user, user != PostgresNames.superuser, !known.contains(user) {
            throw Failure.unknown("PostgreSQL has no user", [user], among: known)
        }
        let host = if let member { try self.member(member) } else { try await primary() }
        let role = if let user { user } else { try await owner(of: database) }
        // Without a terminal, the first error must end the script and set the exit code.
        let options = ["--no-psqlrc"] + (terminal ? [] : ["--set=ON_ERROR_STOP=1"])
        let psql = PostgresLogin().command(
            "psql",
            options,
            database: database ?? "postgres",
            user: role,
            isInteractive: true
        )
        return await workspace.connector.sharedCommand(for: host, script: "exec \(psql)", terminal: terminal)
    }

    private func owner(of database: String?) async throws -> String {
        guard let database else {
            throw Failure(.invalid, "no database was named", next: "run `trivet db shell NAME`, or add --root")
        }
        if let owner = spec.database(named: database)?.owner.name { return owner }
        let contents = try await contents()
        guard let copy = contents.database(named: database) else {
            throw Failure.unknown("there is no database", [database], among: contents.databases.map(\.name))
        }
        return copy.owner
    }

    /// Returns the local command that prints a dump. Without a primary, it reads from the most advanced standby.
    package func dump(of database: String) async throws -> Command {
        let status = try await status()
        let running = status.members.filter { $0.report?.server?.state == "running" }
        let best = running.max { ($0.report?.server?.position ?? 0) < ($1.report?.server?.position ?? 0) }
        let host = try status.primary ?? best?.host ?? PostgresStore.primary(in: status)
        if status.primary == nil {
            say("warning: PostgreSQL has no primary, so the dump comes from \(host) and may lack the latest commits")
        } else {
            _ = try await owner(of: database)
        }
        let command = PostgresStore.dump(of: database, by: PostgresLogin())
        let place: Host = try estate.chosen(host)
        return await workspace.connector.sharedCommand(for: place, script: "exec \(command)")
    }

    func member(_ name: String) throws -> Host {
        guard let host = estate.postgresMembers.first(where: { $0.name == name }) else {
            throw Failure.unknown("PostgreSQL has no member", [name], among: cluster.hosts)
        }
        return host
    }
}
