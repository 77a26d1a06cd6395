import Hosts
package import Planning

/// Debian's MariaDB on a Unix socket in a temporary directory. Its `root` has no password.
package struct LocalMariaDB: Sendable {
    package let directory: ScratchDirectory
    package var socket: String { directory["socket"] }

    /// - Parameter options: further options for the server, without spaces.
    package static func with(options: [String] = [], _ body: (LocalMariaDB) async throws -> Void) async throws {
        let server = LocalMariaDB(directory: try ScratchDirectory())
        try await Shell.check(Command("sh", ["-ec", start, server.directory.path] + options, timeout: 300))
        let outcome = await Result.of { try await body(server) }
        _ = try await server.run("SHUTDOWN")
        try outcome.get()
    }

    /// - Parameter login: the client's first options.
    package func run(_ statements: String, as login: [String] = ["--no-defaults", "--user=root"]) async throws
        -> CommandResult
    {
        let options = ["--socket=\(socket)", "--batch", "--skip-column-names", "--default-character-set=utf8mb4"]
        return try await Shell.run(Command("mariadb", login + options, input: statements))
    }

    private static let start = """
        options=$*
        set -- --no-defaults --user="$(id -un)" --datadir="$0/data" --tmpdir="$0" --innodb-log-file-size=4M
        mariadb-install-db "$@" --force --auth-root-authentication-method=normal --skip-test-db > /dev/null
        timeout 600 /usr/sbin/mariadbd "$@" --skip-networking --socket="$0/socket" $options \
            > "$0/log" 2>&1 < /dev/null &
        until mariadb --no-defaults --socket="$0/socket" --user=root -e 'DO 0' 2> /dev/null; do
            kill -0 $! || { cat "$0/log" >&2; exit 1; }
            sleep 0.1
        done
        """
}
