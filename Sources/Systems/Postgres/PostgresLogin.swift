import Estate
package import Planning

/// The way in which a member's client programs reach a PostgreSQL server. They need no password, because they run as
/// the server's Unix user, or show the member's certificate.
package struct PostgresLogin: Sendable {
    /// Overrides the settings that a database's owner could have chosen to obstruct or mislead the superuser.
    private static let superuserOptions = [
        "search_path=pg_catalog", "role=none", "default_transaction_read_only=off", "synchronous_commit=on",
        "statement_timeout=0", "lock_timeout=0", "idle_session_timeout=0", "client_min_messages=warning",
        "local_preload_libraries=",
    ]

    private let variables: [String]
    private let installation: PostgresInstallation

    /// Logs in to the server of the installation.
    package init(_ installation: PostgresInstallation = PostgresInstallation()) {
        variables = ["PGHOST=\(installation.sockets)"]
        self.installation = installation
    }

    /// Logs in to whichever member is the primary.
    ///
    /// - Parameter host: the host on which the programs run. Its own server is tried first.
    package init(
        primaryOf cluster: PostgresCluster,
        from host: String,
        _ installation: PostgresInstallation = PostgresInstallation()
    ) {
        let others = cluster.members.filter { $0.host != host }.map(\.address)
        variables = [
            "PGHOST=\(([installation.sockets] + others).joined(separator: ","))", "PGTARGETSESSIONATTRS=primary",
            "PGSSLMODE=verify-ca", "PGSSLROOTCERT=\(PostgresNames.authority)", "PGSSLCERT=\(PostgresNames.certificate)",
            "PGSSLKEY=\(PostgresNames.key)",
        ]
        self.installation = installation
    }

    /// Returns the command for a client program, such as `psql` or `pg_dump`.
    package func command(
        _ program: String,
        _ arguments: [String] = [],
        database: String = "postgres",
        user: String = PostgresNames.superuser,
        isInteractive: Bool = false
    ) -> Command {
        let settings = user == PostgresNames.superuser && !isInteractive ? Self.superuserOptions : []
        let session = [
            "PGPORT=\(installation.port)", "PGDATABASE=\(database)", "PGUSER=\(user)", "PGCONNECT_TIMEOUT=4",
            "PGCLIENTENCODING=UTF8", "PGOPTIONS=\(settings.map { "-c \($0)" }.joined(separator: " "))",
        ]
        return installation.command(variables + session + [installation.path(of: program)] + arguments)
    }

    /// Returns the command that runs the SQL on its standard input, and stops at the first error.
    package func script(in database: String = "postgres", as user: String = PostgresNames.superuser) -> Command {
        let options = [
            "--no-psqlrc", "--no-password", "--quiet", "--no-align", "--tuples-only", "--set=ON_ERROR_STOP=1",
        ]
        return command("psql", options, database: database, user: user)
    }
}

/// PostgreSQL's programs and files, and the Unix user who runs them. The defaults are those of a member.
package struct PostgresInstallation: Sendable, Codable {
    package var programs = PostgresNames.programs
    /// The directory with the data and the archive.
    package var home = PostgresNames.home
    package var sockets = PostgresNames.sockets
    package var port = PostgresSpec.serverPort
    /// The file with the ``PostgresCluster``.
    package var config = PostgresNames.config
    package var user = PostgresNames.superuser
    package var group = PostgresNames.superuser
    /// Variables for every program, as `NAME=VALUE`.
    package var environment = ["HOME=/var/lib/postgresql", "LC_ALL=C.UTF-8"]

    package init() {}

    package func path(of program: String) -> String { "\(programs)/\(program)" }

    /// - Parameter words: further variables, a program and its arguments.
    package func command(_ words: [String]) -> Command {
        let rights = ["--reuid=\(user)", "--regid=\(group)", "--clear-groups"]
        return Command("setpriv", rights + ["env", "--chdir=/"] + environment + words)
    }
}
