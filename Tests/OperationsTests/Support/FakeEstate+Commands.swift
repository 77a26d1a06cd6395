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
        " AS unfinished_swap ",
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
        "ARRAY(SELECT datname FROM pg_database WHERE datallowconn",
        "HEX(schema_comment)",
        "shobj_description(",
    ]

    /// Fails the test unless the command is known. The workflow continues, so that one run shows every unknown command.
    static func respondWithoutEffect(to command: Command) -> CommandResult {
        let text = "\(command)\n\(command.input ?? "")"
        if !silentCommands.contains(where: { text.containsBytes($0) }) {
            Issue.record("FakeEstate does not know this command. Model it, or add a line to silentCommands:\n\(text)")
        }
        return CommandResult(status: 0)
    }

    /// The requests that get an empty object and change no state. Their callers ignore the response, or do without it.
    private static let silentRequests: [String] = [
        "POST /v1/events", "POST /v1/estate/backups/wishes",
        // Reboots
        "POST /v1/database/leave", "POST /v1/postgres/leave", "GET /v1/routes",
        // Applies and deployments
        "POST /v1/console/operator-links", "GET /v1/space", "GET /v1/table", "GET /v1/estate/edge",
        "GET /v1/edge/rules",
        "GET /v1/failing-checks", "GET /v1/volume-groups/supported", "GET /v1/tasks/",
        // The rotation of the login key
        "POST /v1/console/probe-pass",
    ]

    /// Fails the test unless the request is known.
    static func respondWithoutEffect(to request: AgentRequest) -> String {
        let text = "\(request.method) \(request.path.bytes(before: "?"))"
        if !silentRequests.contains(where: { $0.hasByteSuffix("/") ? text.hasBytePrefix($0) : text == $0 }) {
            Issue.record("FakeEstate does not know this request. Model it, or add it to silentRequests: \(text)")
        }
        return "{}"
    }
}
