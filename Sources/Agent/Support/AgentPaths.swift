import Systems

/// The paths of the agent's files and sockets. Tests point them to a temporary directory.
struct AgentPaths: Sendable {
    var socket = HostPaths.agentSocket
    var journal = HostPaths.journal
    var docker = HostPaths.dockerSocket
    var caddy = HostPaths.caddySocket
    var table = "/var/lib/trivet/routes.json"
    var stackSettings = ImageUpdatesSystem.directory
    var releaseKey = ImageUpdatesSystem.releaseKey
    var boot = "/var/lib/trivet/boot"
    var updates = "/var/lib/trivet/updates.since"
    var olderPeers = "/var/lib/trivet/older-peers"
    var heartbeats = "/var/lib/trivet/heartbeats.json"
    var people = "/var/lib/trivet/people.json"
    var consoleKey = ConsoleSystem.key
    var maintenance = "/var/lib/trivet/maintenance.json"
    var oldServers = OldServerLinks.directory
    var pages = EdgePages.directory
    var plugin = VolumeDriver.socket
    var volumeConfig = VolumeConfig.path
    var volumesHeld = HeldVolumes.path
    var volumeSizes = "/var/lib/trivet/volumes-sizes.json"
    var staleLocks = "/run/trivet/stale-locks"
    var databaseConfig = DatabaseNames.config
    var databaseConfirmed = "/var/lib/trivet/database-confirmed"
    var databaseFounders = "/var/lib/trivet/database-founders.json"
    var router = RouterSystem.control
    var postgresConfig = PostgresNames.config
    var authority = HostPaths.authorityCertificate
    var certificate = HostPaths.certificate
    var privateKey = HostPaths.privateKey

    /// The file in which the agent describes its DNS socket for ``FallbackResolver``.
    var resolverNote: String { socket + ".resolver" }
}
