import Escaping
import Planning
import Systems
import Testing

extension FakeEstate {
    /// The commands that succeed, print nothing and change no state. Each is a part of the command line or of its input.
    private static let silentCommands: [String] = [
        "readlink /proc/",
        // Drains and upgrades
        "docker ps --format",
        "\ndownload'",
        "\nupgrade_tables'",

        // Services and images
        " trivet-service ",
        "docker version --format",

        // Copies into volumes
        " -mindepth 1 -maxdepth 1 '!' -name ",
        "touch -c ",
        "\ntidy ",

        // Restores and rollbacks
        "\nimpatient_restic snapshots --json --no-lock --tag ",
        "find . -type f -newerct",
        "AND (create_time >= ",
        "AND table_name NOT IN (SELECT table_name",

        // Plans and applies
        "\ninventory ",
        "Debug::NoLocking=1",
        "cat \(VolumeConfig.path)",
        "cat /etc/trivet/router.json",
        "ls \(VolumeConfig.root)/volumes",
        "test -e /var/lib/docker/swarm/docker-state.json",
        "docker network ls ",
        "docker volume ls ",
        "docker config create ",
        " trivet-history ",
        " trivet-retired-keys ",
        " trivet-database-volumes ",
        "'allowsConnections', datallowconn",
    ]

    /// Fails the test unless the command is known. The workflow continues, so that one run shows every unknown command.
    static func respondWithoutEffect(to command: Command) -> CommandResult {
        let text = "\(command)\n\(command.input ?? "")"
        if !silentCommands.contains(where: { text.containsBytes($0) }) {
            Issue.record("FakeEstate does not know this command. Model it, or add a line to silentCommands:\n\(text)")
        }
        return CommandResult(status: 0)
    }
}
