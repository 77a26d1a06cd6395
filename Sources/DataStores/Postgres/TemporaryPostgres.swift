import Escaping
import Estate
import Hosts
import Planning
import Systems
import Timeouts

/// A PostgreSQL server for one job, outside Patroni. It has no network port by default, and its files are deleted afterwards.
struct TemporaryPostgres: Sendable {
    /// The server has stopped before it took connections.
    struct DidNotStart: Error {
        var log: String
    }

    let context: JobContext
    let installation: PostgresInstallation
    private var directory: String { installation.sockets }
    private var data: String { "\(directory)/data" }

    /// - Parameter bytes: the free space that the server needs.
    static func with(
        room bytes: Int,
        like member: PostgresMember,
        in context: JobContext,
        _ body: (TemporaryPostgres) async throws -> Void
    ) async throws {
        var installation = member.installation
        installation.sockets = context.places.scratch
        try await context.withDirectory(installation.sockets) {
            // On a disk that is 90% full, archive.sh deletes the log that restores need.
            let reserve = try FileSystem.facts(installation.sockets).size / 10
            try context.requireRoom(bytes + reserve, in: installation.sockets)
            try await context.run(
                Command("chown", ["\(installation.user):\(installation.group)", installation.sockets])
            )
            try await body(TemporaryPostgres(context: context, installation: installation))
        }
    }

    func createEmpty() async throws {
        let options = [
            "--no-sync", "--encoding=UTF8", "--locale=C.UTF-8", "--auth=trust", "--username=\(PostgresNames.superuser)",
        ]
        var command = installation.command([installation.path(of: "initdb"), "--pgdata=\(data)"] + options)
        command.timeout = 600
        try await Shell.check(command, what: "creating a temporary server failed")
    }

    /// Unpacks a base backup. The files that would make the server a standby or change its settings are left out.
    func unpack(_ source: (PostgresLoader.Sink) async throws -> Void) async throws {
        let script = """
            mkdir -m 700 "$0" && tar -x -C "$0" && cat > /dev/null && cd "$0" &&
            rm -f standby.signal postgresql.auto.conf && : > recovery.signal
            """
        try await context.log.follow(installation.command(["sh", "-c", script, data])) { input in
            try await source { try await input.write($0) }
        }
    }

    /// Runs the server for as long as `body` runs.
    ///
    /// - Parameter start: returns the command that starts the server's, for example in another network namespace.
    func serve(
        with settings: [String: String] = [:],
        through start: (Command) -> Command = { $0 },
        _ body: (PostgresClient) async throws -> Void
    ) async throws {
        let command = start(try await serverCommand(settings))
        let client = PostgresClient(PostgresLogin(installation)) { try await Shell.run($0) }
        let (log, end) = (CollectedLines(), CollectedLines())
        let server = Task {
            _ = try? await Shell.write(to: command, onOutput: log.add, onError: log.add) { _ in }
            end.add("stopped")
        }
        try await withCleanup {
            while (try? await client.query("")) == nil {
                guard end.all.isEmpty else {
                    throw DidNotStart(log: log.all.filter { $0.containsBytes("FATAL") }.last ?? log.text)
                }
                try await TaskClock.sleep(for: .milliseconds(200))
            }
            try await body(client)
        } cleanup: {
            server.cancel()
            await server.value
        }
    }

    private func serverCommand(_ further: [String: String]) async throws -> Command {
        let (config, rules) = ("\(directory)/empty.conf", "\(directory)/hba.conf")
        let access = "local all all trust\nhost all all all scram-sha-256\n"
        for (file, text) in [(config, ""), (rules, access)] {
            try await context.log.follow(installation.command(["dd", "status=none", "of=\(file)"])) {
                try await $0.write(text)
            }
        }
        let own = [
            "config_file": config, "ident_file": config, "hba_file": rules, "data_directory": data,
            "listen_addresses": "",
            "unix_socket_directories": directory, "port": "\(installation.port)", "fsync": "off",
            "hot_standby": "off",
            "autovacuum": "off", "max_locks_per_transaction": "1024", "shared_preload_libraries": "pg_stat_statements",
        ]
        let settings = own.merging(further) { $1 }.sorted { $0.key < $1.key }.map { "--\($0.key)=\($0.value)" }
        return installation.command([installation.path(of: "postgres")] + settings)
    }
}
