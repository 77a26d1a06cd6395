import Escaping
import Hosts
package import Planning
import Timeouts

/// A MariaDB server whose data is thrown away, for the trial of a load, restores, restore tests and copies of stacks.
package struct TemporaryMariaDB: Sendable {
    private let directory: String
    /// The owner of the real server's files. Whatever touches this server's files must run as that user too, who could
    /// have put symbolic links among them.
    private let owner: FileStatus
    var files: String { "\(directory)/data" }
    private var basics: [String] {
        [
            "--no-defaults", "--user=\(owner.owner)", "--datadir=\(files)", "--tmpdir=\(directory)",
            "--skip-name-resolve",
        ]
    }
    private var server: MariaDBServer { MariaDBServer(socket: "\(directory)/socket") }

    /// - Parameter path: the real server's socket or data directory.
    package init(in directory: String, ownedLike path: String) throws {
        guard let owner = FileStatus(HostFile.followed(path)) else {
            throw JobFailure("this host has no database server")
        }
        self.directory = directory
        self.owner = owner
    }

    /// Runs `body` with the files of a server for a backup job.
    ///
    /// - Parameter bytes: the free space that the server needs.
    static func with(room bytes: Int, in context: JobContext, _ body: (TemporaryMariaDB) async throws -> Void)
        async throws
    {
        let temporary = try TemporaryMariaDB(in: context.places.scratch, ownedLike: context.places.databaseFiles)
        try await context.withDirectory(temporary.directory) {
            try context.requireRoom(bytes, in: temporary.directory)
            try await temporary.install()
            try await body(temporary)
        }
    }

    /// Creates the server's files. Only the system's root can log in as its root.
    package func install() async throws {
        try HostFile.makeDirectory(directory, mode: 0o700)
        try HostFile.setOwnership(directory, mode: "0700", owner: owner.owner, group: owner.group)
        try await Shell.check(Command("mariadb-install-db", basics + ["--skip-test-db", "--force"], timeout: 3600))
    }

    /// The server's command. It has no network and accepts any table, unless `options` say otherwise. Events are off,
    /// because a loaded one must not change the data.
    package func command(options: [String]) -> Command {
        let settings = [
            "--socket=\(server.socket)", "--pid-file=\(directory)/pid", "--skip-networking", "--skip-log-bin",
            "--event-scheduler=OFF", "--innodb-flush-log-at-trx-commit=0", "--innodb-doublewrite=OFF",
            "--max-allowed-packet=256M", "--net-write-timeout=86400", "--innodb-strict-mode=OFF",
            // SQL must not reach the real server's files, with INTO OUTFILE or a table's DATA DIRECTORY.
            "--secure-file-priv=\(directory)", "--skip-symbolic-links",
        ]
        return Command("/usr/sbin/mariadbd", basics + settings + options)
    }

    func asOwner(_ words: [String]) -> Command {
        Command("setpriv", ["--reuid=\(owner.owner)", "--regid=\(owner.group)", "--clear-groups"] + words)
    }

    /// The command of a server that ends with the process that has started it. The server must not change its user
    /// itself, because Linux would then forget that request.
    func dependentCommand(options: [String] = []) -> Command {
        let server = command(options: options)
        return asOwner(["--pdeathsig=KILL", server.executable] + server.arguments)
    }

    /// Runs the server for as long as `body` runs. It is killed instead of shut down, because its data is never read again.
    ///
    /// - Parameter start: returns the command that starts the server's, for example in another network namespace.
    func serve(
        options: [String] = [],
        through start: (Command) -> Command = { $0 },
        _ body: (MariaDBServer) async throws -> Void
    ) async throws {
        let command = start(dependentCommand(options: options))
        let (errors, end) = (CollectedLines(), CollectedLines())
        let process = Task<Void, Never> {
            do {
                let status = try await Shell.follow(command) { if $0.containsBytes("[ERROR]") { errors.add($0) } }
                end.add("mariadbd ended with status \(status)")
            } catch {
                end.add("\(error)")
            }
        }
        try await withCleanup {
            while (try? await server.query("DO 0")) == nil {
                guard end.all.isEmpty else {
                    throw JobFailure("\(errors.text)\n\(end.text)\nthe temporary MariaDB did not start")
                }
                try await TaskClock.sleep(for: .milliseconds(200))
            }
            try await body(server)
        } cleanup: {
            process.cancel()
            await process.value
        }
    }
}
