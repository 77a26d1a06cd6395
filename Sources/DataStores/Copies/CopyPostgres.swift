import Escaping
import Estate
import Hosts
import Planning
import Systems

/// A temporary PostgreSQL with a copy's databases and their users. It listens only in the copy's network, at the address
/// that containers use for the real one.
struct CopyPostgres: Sendable {
    private let databases: StackDatabases
    private let paths: CopyPaths
    private let context: JobContext
    private let member: PostgresMember

    private var names: [String] { databases.names(of: .postgres) }
    private var temporary: TemporaryPostgres { TemporaryPostgres(context: context, installation: paths.postgres) }

    init(databases: StackDatabases, paths: CopyPaths, context: JobContext) throws {
        self.databases = databases
        self.paths = paths
        self.context = context
        member = try PostgresMember(of: context)
    }

    /// Creates the server's files. It checks the free space first, because a full disk would stop the real database.
    func install() async throws {
        // The log of the load takes as much again.
        try context.requireRoom(forCopy: try await size(of: names) * 2 + (100 << 20), in: paths.directory)
        let installation = paths.postgres
        try HostFile.makeDirectory(installation.sockets, mode: 0o700)
        try HostFile.setOwnership(
            installation.sockets,
            mode: "0700",
            owner: installation.user,
            group: installation.group
        )
        try await temporary.createEmpty()
    }

    private func size(of names: [String]) async throws -> Int {
        let list: String = names.map(Quote.postgresString).joined(separator: ", ")
        let query = "SELECT coalesce(sum(pg_database_size(oid)), 0) FROM pg_database WHERE datname IN (\(list));"
        return try await member.primary.query(query).first.flatMap { Int($0) } ?? 0
    }

    /// Runs the server, without data, for as long as `body` runs.
    func serve(behind gateway: CopyGatewayContainer, _ body: (PostgresClient) async throws -> Void) async throws {
        // The data is thrown away, so nothing needs to survive a crash or reach a standby.
        var settings = [
            "listen_addresses": databases.address, "autovacuum": "on", "wal_level": "minimal", "max_wal_senders": "0",
            "full_page_writes": "off", "synchronous_commit": "off",
        ]
        let file = "\(paths.directory)/postgres.pem"
        if try CopyCertificate.write(PostgresRouterSystem.identity, to: file, ownedLike: paths.postgres.sockets) {
            settings.merge(["ssl": "on", "ssl_cert_file": file, "ssl_key_file": file]) { $1 }
        }
        do { try await temporary.serve(with: settings, through: gateway.inside, body) } catch let error
            as TemporaryPostgres.DidNotStart
        {
            throw JobFailure("the temporary PostgreSQL did not start: \(error.log)")
        }
    }

    /// Copies the users, and then each database as it is now or from its backup.
    func fill(_ server: PostgresClient, from past: [BackupRestore]) async throws {
        try await createUsers(on: server)
        for name in names {
            context.log.progress("copying the database \(name)")
            if var restore = past.first(where: { $0.item == BackupItem(.postgres, name) }) {
                restore.into = name
                try await PostgresRestore(restore: restore, member: member, context: context, otherServer: server).run()
                continue
            }
            guard let setup = member.cluster.databases[name] else {
                throw JobFailure("the hosts do not know the database \(name) yet; run `trivet apply`")
            }
            var progress = ByteProgress(context.log, verb: "of \(name) copied", total: try await size(of: [name]))
            try await PostgresLoader(client: server, setup: setup, host: member.host, log: context.log).create(name) {
                sink in
                let dump = PostgresStore.dump(of: name, by: member.primary.login)
                let status = try await Shell.read(from: dump, onError: context.log.say) { bytes in
                    try await sink(bytes)
                    progress.add(bytes.count)
                }
                try JobFailure.check(status)
            }
        }
    }

    /// Every user exists, because policies of row security name them. Only those of the copied databases get a password.
    private func createUsers(on server: PostgresClient) async throws {
        let roles = try await member.primary.contents().roles.filter { member.cluster.users.contains($0.name) }
        let groups: [String] = roles.flatMap(\.groups).filter { !$0.hasBytePrefix("pg_") }
        try await server.query(
            (roles.map(\.name) + groups).unique.map { "CREATE ROLE \(Quote.postgresName($0));" }.joined()
        )
        for role in roles {
            var created: PostgresContents.Role = role
            created.groups = []
            try await server.perform(.role(role, present: created))
        }
        let users: [String] = names.compactMap { member.cluster.databases[$0] }.flatMap {
            [$0.owner] + $0.writers + $0.readers
        }
        let passwords = try PostgresRouterSystem.passwords(inSettings: HostFile.text(PostgresRouterSystem.path) ?? "")
        for (user, password) in passwords where users.contains(user) {
            try await server.query("ALTER ROLE \(Quote.postgresName(user)) PASSWORD \(Quote.postgresString(password));")
        }
    }
}
