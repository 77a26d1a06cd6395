import Estate
import Planning
package import Systems

/// The job that an agent starts in a systemd unit for each backup, restore or test.
package struct BackupJobRequest: Sendable, Codable {
    package let job: BackupJob
    let host: String
    let settings: BackupSettings
    /// The storage settings, or nil if the job concerns neither a volume nor the registry.
    let volumes: VolumeConfig?
    let places: JobPlaces

    package init(
        _ job: BackupJob,
        host: String,
        settings: BackupSettings,
        volumes: VolumeConfig? = nil,
        places: JobPlaces = JobPlaces()
    ) {
        var settings = settings
        // Every user of the host can read the unit's command line, and a server's address may contain a password.
        settings.target = settings.directory ?? ""
        settings.groups = nil
        settings.innerPaths = nil
        if job.item?.kind.isHostData != true { (settings.hostData, settings.awaitedData) = (nil, nil) }
        self.job = job
        self.host = host
        self.settings = settings
        self.volumes = volumes.map { VolumeConfig(engine: $0.engine, root: $0.root) }
        self.places = places
    }

    /// Creates the request for a job that needs no repository, so that the estate need not have one.
    package init(_ job: BackupJob, host: String, volumes: VolumeConfig?, places: JobPlaces = JobPlaces()) {
        let settings = BackupSettings(BackupSpec(target: .directory("")), estate: "")
        self.init(job, host: host, settings: settings, volumes: volumes, places: places)
    }
}

/// The programs and paths that a backup job uses. The defaults are those of a host.
package struct JobPlaces: Sendable, Codable {
    package var program = HostPaths.binary
    /// The wrapper that runs restic on the estate's repository.
    package var restic = BackupCommands.restic
    /// Docker's program, or nil for that of a host. An agent of `323c537a` does not send it.
    package var otherDocker: String?
    package var databaseSocket = DatabaseNames.socket
    package var databaseFiles = DatabaseNames.data
    /// PostgreSQL's programs and files, or nil for those of a member.
    package var postgres: PostgresInstallation?
    /// The prefix of the directories in which a job keeps its own files.
    package var root = ""

    package init() {}

    var docker: String { otherDocker ?? "/usr/bin/docker" }
    /// The directory for a volume's sampled files, or for a temporary database server.
    var scratch: String { "\(root)/var/lib/trivet/proof" }
    /// The directory for the copies of files that change during their backup.
    var staging: String { "\(root)/var/lib/trivet/staging" }
}
