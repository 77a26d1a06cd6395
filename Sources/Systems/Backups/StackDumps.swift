import EngineTypes
import Escaping
import Estate
package import Planning

/// Commands for the database servers that run in stacks. See docs/internals/backups.md, "Databases in stacks".
package enum StackDumps {
    /// A running container that may need a dump.
    package struct Candidate: Sendable {
        package var item: BackupItem
        /// A command that lists the container's processes. It is nil if the estate file requests the dump.
        package var probe: Command?
    }

    private static let serviceLabel = "com.docker.swarm.service.name"
    private static let file = ShellFile(
        PackageResources.repository_sh + PackageResources.backups_sh + PackageResources.stack_dumps_sh
    )

    /// Prints the ID, service and image of each running container of a stack.
    package static var listContainers: Command {
        let format = "{{.Id}} {{index .Config.Labels `\(serviceLabel)`}} {{.Config.Image}}"
        // Ignore the status of `inspect`, which fails if one of the containers has just been removed.
        let script = #"ids=$(docker ps -q --filter "label=$0") || exit; docker inspect -f "$1" $ids; exit 0"#
        return Command("sh", ["-c", script, Labels.stack, format], timeout: 5)
    }

    /// Prints the IDs of a service's running containers on one host.
    package static func containers(of service: String) -> Command {
        Command("docker", ["ps", "--quiet", "--filter", "label=\(serviceLabel)=\(service)"])
    }

    /// Selects the database containers from the output of ``listContainers``.
    package static func candidates(in lines: [String], settings: BackupSettings) -> [Candidate] {
        lines.compactMap { line -> Candidate? in
            let words = line.splitBytes(at: " ")
            guard words.count == 3 else { return nil }
            let chosen: DumpEngine? = settings.dumps?[words[1]]
            let engine = chosen ?? DumpEngine(image: words[2])
            guard engine != .off else { return nil }
            let probe = Command("docker", ["top", words[0], "-o", "pid,comm"], timeout: 5)
            return Candidate(item: BackupItem(.dump, words[1]), probe: chosen == nil ? probe : nil)
        }
    }

    /// Whether a probe's output lists a database server. Jobs often use a database image only for its client.
    package static func hasServer(among processes: [String]) -> Bool {
        let servers = ["mariadbd", "mysqld", "postgres", "postmaster"]
        return processes.contains { servers.contains($0.splitBytes(atAnyOf: " \t").last ?? "") }
    }

    package static func save(_ item: BackupItem, settings: BackupSettings) -> Command {
        call("save_stack_dump", [settings.estate, item.rawValue, fileName(item)], item, settings)
    }

    package static func prove(_ item: BackupItem, settings: BackupSettings) -> Command {
        call("prove_stack_dump", [item.rawValue, fileName(item)], item, settings)
    }

    /// Backs up the server's current data as ``BackupRestore/previousDump``, and then loads the dump.
    package static func restore(_ restore: BackupRestore, settings: BackupSettings) -> Command {
        let kept = restore.previousDump
        let arguments = [restore.snapshot.id, restore.snapshot.folder, settings.estate, kept.rawValue, fileName(kept)]
        return call("restore_stack_dump", arguments, restore.item, settings)
    }

    /// The name differs from that of any other item, because restic groups snapshots by path.
    private static func fileName(_ item: BackupItem) -> String { "\(item.name).dump.sql" }

    private static func call(_ function: String, _ arguments: [String], _ item: BackupItem, _ settings: BackupSettings)
        -> Command
    {
        let engine: DumpEngine = settings.dumps?[item.service] ?? .off
        let client = ShellFile(PackageResources.dump_client_sh).text
        return file.call(
            function,
            arguments,
            values: ["SERVICE": item.service, "ENGINE": engine == .off ? "" : engine.rawValue, "CLIENT": client],
            shell: ["bash"]
        )
    }
}

extension BackupRestore {
    /// The item that keeps the data which this restore of a dump replaces. It has its own name, so that it does not
    /// become the newest backup of the service.
    package var previousDump: BackupItem { BackupItem(.dump, "\(item.service)@\(into)") }
}
