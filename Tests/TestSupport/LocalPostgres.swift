import FoundationEssentials
import Hosts
package import Planning

/// Debian's PostgreSQL in a temporary directory. It runs as `nobody`, and trusts every client on its Unix socket.
package struct LocalPostgres: Sendable {
    private static let files = "\(Project.root)/.build/tools/postgres"
    package static let isPossible = HostFile.exists(files) && FileManager.default.isWritableFile(atPath: "/run")
    package static let user = "65534"

    package let directory: ScratchDirectory
    package let port: Int

    /// The directory with the data and the socket.
    package var home: String { directory["home"] }
    package var programs: String { directory["bin"] }
    package var environment: [String] { ["LD_LIBRARY_PATH=\(directory["lib"])", "LC_ALL=C.UTF-8"] }

    /// - Parameters:
    ///   - settings: lines for `postgresql.conf`.
    ///   - prepare: a script that runs in the data directory before the server starts.
    package static func with(
        port: Int = 5433,
        settings: String = "",
        prepare: String = "",
        _ body: (LocalPostgres) async throws -> Void
    ) async throws {
        let server = LocalPostgres(directory: try ScratchDirectory(), port: port)
        try await Shell.check(Command("sh", ["-ec", unpack, files, server.directory.path], timeout: 300))
        let conf =
            "port = \(port)\nlisten_addresses = ''\nfsync = off\nunix_socket_directories = '\(server.home)'\n\(settings)\n"
        try await Shell.check(server.script(start + prepare + serve, input: conf))
        let outcome = await Result.of { try await body(server) }
        _ = try await Shell.run(server.script("pg_ctl stop -D data -m immediate"))
        try outcome.get()
    }

    /// Returns a script that runs in ``home`` as the server's user, with the superuser's login in its variables.
    package func script(_ text: String, input: String? = nil) -> Command {
        let rights = ["--reuid=\(Self.user)", "--regid=\(Self.user)", "--clear-groups", "env", "--chdir=\(home)"]
        let login = [
            "PATH=\(programs):/usr/bin:/bin", "PGHOST=\(home)", "PGPORT=\(port)", "PGUSER=postgres", "HOME=\(home)",
        ]
        return Command("setpriv", rights + environment + login + ["bash", "-ec", text], input: input, timeout: 300)
    }

    /// Runs statements that must succeed, and returns the lines of their results.
    @discardableResult
    package func sql(_ statements: String, in database: String = "postgres", as user: String = "postgres") async throws
        -> [String]
    {
        try await Shell.check(script("psql -XqAt -v ON_ERROR_STOP=1 -U \(user) \(database)", input: statements)).lines
    }

    /// The checkout may be in a directory that `nobody` cannot enter.
    private static let unpack = """
        cp -al "$0" "$1/files" 2> /dev/null || cp -aT "$0" "$1/files"
        ln -s "$1"/files/usr/lib/postgresql/*/bin "$1/bin"
        ln -s "$1"/files/usr/lib/*-linux-gnu "$1/lib"
        install -d -o \(user) -g \(user) "$1/home"
        """

    private static let start = """
        initdb -D data --no-sync --encoding=UTF8 --locale=C.UTF-8 --username=postgres --auth=trust > /dev/null
        cd data
        cat >> postgresql.conf

        """

    private static let serve = """

        timeout 900 postgres -D . > ../log 2>&1 < /dev/null &
        until pg_isready -q; do
            kill -0 $! || { cat ../log >&2; exit 1; }
            sleep 0.1
        done
        """
}
