import Escaping

/// Refuses the mounts with which PostgreSQL's image would not start, or would keep its data outside any volume.
extension ServiceConversion {
    private static let postgresImages: Set<String> = [
        "library/postgres", "postgis/postgis", "pgvector/pgvector", "timescale/timescaledb",
    ]
    private static let postgresHome = "/var/lib/postgresql"

    /// Where PostgreSQL's image kept its data before version 18.
    package static let formerPostgresData = "\(postgresHome)/data"

    private struct PostgresImage {
        /// The major version that the tag names. Tags without one, such as `latest`, are at least 18.
        var named: Int?
        /// The directory that the image declares as a volume.
        var volume: String
        var directory: String
        var refusesFormerMount: Bool
    }

    /// Whether the service would refuse to start because of a mount at ``formerPostgresData``.
    package var hasFormerPostgresMount: Bool { postgresImage?.refusesFormerMount == true }

    private var mountTargets: [String] { mounts.compactMap { $0["target"]?.text }.map { ImageVolume.clean($0) } }

    private var postgresImage: PostgresImage? {
        let reference = ImageReference(image)
        guard reference.server == ImageReference.hub, Self.postgresImages.contains(reference.path), runsPostgres else {
            return nil
        }
        // Tags look like `17.2-alpine` or `0.8.0-pg17`.
        let version: String = reference.version.bytes(after: "pg") ?? reference.version
        let named: Int? = Int(String(decoding: version.utf8.prefix { Names.isDigit($0) }, as: UTF8.self))
        let major: Int = named ?? 18
        let volume = major < 18 ? Self.formerPostgresData : Self.postgresHome
        let usual = major < 18 ? volume : "\(volume)/\(major)/docker"
        let directory: String = stack.secrets.shown(output["environment"]?["PGDATA"]?.text ?? usual)
        let refuses = major >= 18 && directory == usual && mountTargets.contains(Self.formerPostgresData)
        return PostgresImage(named: named, volume: volume, directory: directory, refusesFormerMount: refuses)
    }

    func checkImageData() {
        guard let postgres = postgresImage else { return }
        let place: Cursor = cursor.mappingValue("volumes") ?? cursor
        if postgres.refusesFormerMount {
            let problem = "PostgreSQL 18 and later refuse to start with a mount at `\(Self.formerPostgresData)`"
            let remedy =
                "mount it at `\(Self.postgresHome)`. If it holds the data of an earlier version, name that version in `image`"
            // A service may still run an earlier version under a tag such as `latest`.
            if postgres.named == nil { place.note("\(problem); \(remedy)") } else { place.fault(problem, remedy) }
        }
        let isKept = (mountTargets + [postgres.volume]).contains { Paths.isWithin(postgres.directory, $0) }
        guard !isKept, !isJob, Paths.isAbsolute(postgres.directory) else { return }
        place.fault(
            "`PGDATA` is `\(postgres.directory)`, which is in no volume, so each new container would start without the database",
            "mount a volume there, or list it under `tmpfs` if it is disposable. Dump a running database first"
        )
    }

    /// Whether the service starts the image's server with its usual directory. The image also serves as a client.
    private var runsPostgres: Bool {
        guard output["entrypoint"] == nil else { return false }
        guard let command = output["command"] else { return true }
        let words: [String] = command.text?.splitBytes(atAnyOf: " \n") ?? command.items.compactMap(\.text)
        guard !words.contains(where: { ["-D", "data_directory"].contains($0.bytes(before: "=")) }) else { return false }
        guard let first = words.first else { return true }
        return first.hasBytePrefix("-") || first == "postgres"
    }
}
