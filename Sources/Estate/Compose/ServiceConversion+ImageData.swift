import Escaping

/// Warns of data that would end up in an anonymous volume. Compose reuses such a volume, but Swarm gives each task a new
/// one.
extension ServiceConversion {
    /// The directory that holds the data of well-known images, by their path on Docker Hub.
    private static let dataDirectories: [String: String] = [
        "library/mariadb": "/var/lib/mysql", "library/mysql": "/var/lib/mysql", "library/percona": "/var/lib/mysql",
        "library/mongo": "/data/db", "library/couchdb": "/opt/couchdb/data", "library/neo4j": "/data",
        "library/cassandra": "/var/lib/cassandra", "library/ghost": "/var/lib/ghost/content",
        "library/nextcloud": "/var/www/html", "clickhouse/clickhouse-server": "/var/lib/clickhouse",
        "vaultwarden/server": "/data",
    ]
    private static let postgresHome = "/var/lib/postgresql"
    private static let loss = "are neither moved nor backed up, and each new container starts without them"

    /// Where an image keeps its data.
    private struct ImageData {
        var directory: String
        /// The image's `VOLUME`. Unless it is mounted itself, it hides any mount of a directory above it.
        var volume: String
        /// The directory of earlier versions, at which a mount keeps the image from starting.
        var formerDirectory: String?
        /// Whether the tag names the version. A service may still run an earlier one under a tag such as `latest`.
        var isVersionKnown = false

        var isInVolume: Bool { Paths.isWithin(directory, volume) }

        func isKept(byMountAt target: String) -> Bool {
            Paths.isWithin(directory, target) && (!isInVolume || Paths.isWithin(target, volume))
        }
    }

    func checkImageData() {
        let place: Cursor = cursor.mappingValue("volumes") ?? cursor
        if let target = refusedMount {
            let problem = "PostgreSQL 18 and later refuse to start with a mount at `\(target)`"
            let remedy =
                "mount it at `\(Self.postgresHome)`. If it holds the data of an earlier version, name that version in `image`"
            if imageData?.isVersionKnown == true {
                place.fault(problem, remedy)
            } else {
                place.warn("\(problem); \(remedy)")
            }
        }
        for warning in unmountedDataWarnings { place.warn(warning) }
    }

    private var mountTargets: [String] { mounts.compactMap { $0["target"]?.text } }

    /// The target of a mount with which the image's entry point does not start.
    private var refusedMount: String? {
        guard runsImagesServer, let former = imageData?.formerDirectory else { return nil }
        return mountTargets.first { Paths.isWithin($0, former) && Paths.isWithin(former, $0) }
    }

    /// Describes each directory whose data would be lost, with a remedy.
    package var unmountedDataWarnings: [String] {
        guard !isJob else { return [] }
        var warnings: [String] = []
        for mount in mounts where mount["type"]?.text == "volume" && mount["source"] == nil {
            guard mount["read_only"] == nil, let target = mount["target"]?.text else { continue }
            warnings.append(
                "the volume at `\(target)` has no name, so its files \(Self.loss); to keep them, use `NAME:\(target)`"
            )
        }
        guard runsImagesServer, refusedMount == nil, let data = imageData else { return warnings }
        guard !mountTargets.contains(where: { data.isKept(byMountAt: $0) }) else { return warnings }
        let target = data.isInVolume ? data.volume : data.directory
        warnings.append(
            "the image keeps its data in `\(data.directory)`, where no volume of this service receives it, so these files \(Self.loss); mount a named volume at `\(target)`"
        )
        return warnings
    }

    /// Whether the service starts the image's server with its usual directory. Database images also serve as clients.
    private var runsImagesServer: Bool {
        guard output["entrypoint"] == nil else { return false }
        guard let command = output["command"] else { return true }
        let words: [String] = command.text?.splitBytes(atAnyOf: " \n") ?? command.items.compactMap(\.text)
        let moving: Set<String> = ["--datadir", "--dbpath", "-D", "data_directory"]
        guard !words.contains(where: { moving.contains($0.bytes(before: "=")) }) else { return false }
        let servers: Set<String> = ["postgres", "mysqld", "mariadbd", "mongod"]
        guard let first = words.first else { return true }
        return first.hasBytePrefix("-") || servers.contains(first)
    }

    private var imageData: ImageData? {
        let reference = ImageReference(image)
        guard reference.server == ImageReference.hub else { return nil }
        if let directory = Self.dataDirectories[reference.path] {
            return ImageData(directory: directory, volume: directory)
        }
        let postgres: Set<String> = [
            "library/postgres", "postgis/postgis", "pgvector/pgvector", "timescale/timescaledb",
        ]
        guard postgres.contains(reference.path) else { return nil }
        // Tags look like `17.2-alpine` or `0.8.0-pg17`. Those without a version, such as `latest`, are at least 18.
        let version: String = reference.version.bytes(after: "pg") ?? reference.version
        let digits = String(decoding: version.utf8.prefix { Names.isDigit($0) }, as: UTF8.self)
        let major: Int = Int(digits) ?? 18
        let volume = major < 18 ? "\(Self.postgresHome)/data" : Self.postgresHome
        let usual = major < 18 ? volume : "\(volume)/\(major)/docker"
        let directory: String = output["environment"]?["PGDATA"]?.text ?? usual
        guard Paths.isAbsolute(directory) else { return nil }
        var data = ImageData(directory: stack.secrets.shown(directory), volume: volume)
        data.isVersionKnown = !digits.isEmpty
        if major >= 18, directory == usual { data.formerDirectory = "\(Self.postgresHome)/data" }
        return data
    }
}
