import EngineTypes
package import Estate
package import Planning

/// Commands for the database servers that run in stacks. See docs/internals/backups.md, "Databases in stacks".
package enum StackDumps {
    static let serviceLabel = "com.docker.swarm.service.name"
    /// The script that runs inside the server's container.
    private static let script = ShellFile(
        [PackageResources.client_mariadb_sh, PackageResources.client_postgres_sh, PackageResources.dump_client_sh]
            .flatMap(\.self)
    )

    /// Prints the IDs of a service's running containers on one host.
    package static func containers(of service: String) -> Command {
        Command("docker", ["ps", "--quiet", "--filter", "label=\(serviceLabel)=\(service)"])
    }

    /// Returns the arguments with which a container's `sh` runs an action of `dump-client.sh`.
    ///
    /// - Parameter engine: the server's engine, or `off` to detect it.
    package static func client(_ engine: DumpEngine, _ action: String, _ arguments: [String]) -> [String] {
        ["-c", script.text, "trivet-dump", engine == .off ? "" : engine.rawValue, action] + arguments
    }

    /// Returns the command that runs `sh` in a container, with the arguments from ``client(_:_:_:)``.
    ///
    /// - Parameter user: the ID of the user, or nil for the container's default.
    package static func exec(_ client: [String], in container: String, as user: Int?) -> Command {
        let options: [String] = ["exec", "--interactive"] + (user.map { ["--user=\($0)"] } ?? [])
        return Command("docker", options + [container, "sh"] + client)
    }

    /// Backs up the dump on standard input, but only if the file `approval` exists when that input ends.
    package static func save(_ item: BackupItem, estate: String, ifApprovedBy approval: String) -> Command {
        let source = ["sh", "-c", #"cat && test -e "$0""#, approval]
        return BackupCommands.call("save_dump", [estate, item.rawValue, fileName(item)] + source)
    }

    /// The name differs from that of any other item, because restic groups snapshots by path.
    package static func fileName(_ item: BackupItem) -> String { "\(item.name).dump.sql" }
}

extension BackupRestore {
    /// The item that keeps the data which this restore of a dump replaces. It has its own name, so that it does not
    /// become the newest backup of the service.
    package var previousDump: BackupItem { BackupItem(.dump, "\(item.service)@\(into)") }
}
