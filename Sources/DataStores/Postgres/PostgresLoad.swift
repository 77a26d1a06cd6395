import Escaping
import Hosts
package import Planning
package import Systems

/// The part of `trivet db load` that runs on a member of PostgreSQL. It creates a new database next to the current one.
package struct PostgresLoad: Sendable {
    package static let commandName = "postgres-load"
    static let file = ShellFile(PackageResources.postgres_load_sh)

    private let database: String
    private let target: String
    private let host: String

    /// - Parameters:
    ///   - database: the database of the estate file, whose owner and extensions the new one gets.
    ///   - target: the name of the new database.
    package init(for database: String, into target: String, on host: String) {
        self.database = database
        self.target = target
        self.host = host
    }

    /// The command that loads a dump in any of pg_dump's formats from standard input. It may be compressed.
    package var fromInput: Command { script("from_input", []) }

    /// The command that copies from another server. It reads the password from standard input.
    package func from(server url: String) -> Command { script("from_server", [url]) }

    private func script(_ function: String, _ arguments: [String]) -> Command {
        let loader = [HostPaths.binary, Self.commandName, database, target, host]
        return Self.file.call(
            function,
            arguments + loader,
            values: ["programs": PostgresNames.programs],
            shell: ["bash"]
        )
    }

    /// Loads the SQL on standard input, and returns the exit status.
    package func run(
        on installation: PostgresInstallation = PostgresInstallation(),
        say: @escaping @Sendable (String) -> Void
    ) async -> Int32 {
        do {
            let member = try PostgresMember(host, installation)
            guard let setup = member.cluster.databases[database] else {
                throw JobFailure("the hosts do not know the database \(database) yet; run `trivet apply`")
            }
            try await PostgresLoader(client: member.primary, setup: setup, host: host, log: JobLog(say)).create(target)
            { sink in
                while let bytes = try StandardStreams.read() { try await sink(bytes) }
            }
            return 0
        } catch {
            let failure = JobFailure(error)
            say(
                failure.status == BackupCommands.Status.present
                    ? "the database \(target) already exists" : failure.words
            )
            return 1
        }
    }
}
