import Escaping
package import Estate

/// Lists the resources on an old server that belong to one application. It is stored as `moving.json` next to the
/// Compose file. See docs/guides/migrate-server.md.
package struct MovePlan: Sendable, Equatable, Codable {
    package struct Folder: Sendable, Equatable, Codable {
        package var path: String
        package var volume: String
        /// Whether the folder holds database files. If so, the migration's last sync detects changed files by checksum
        /// instead of modification time.
        package var isDatabase = false
        /// The beginnings of the relative paths that are neither copied nor watched, such as the web server's logs.
        package var excluded: [String]?
    }

    package static let file = "moving.json"

    package var folders: [Folder] = []
    package var databases: [String] = []
    /// The old web servers that forward the application's requests after the move: `apache2`, `nginx` or both.
    package var web: [String] = []
    /// The restart policy of each container to stop, keyed by container name.
    var containers: [String: String] = [:]
    /// The database containers, which get ten minutes to shut down.
    var slow: [String] = []
    /// The replica count of each Swarm service to stop, keyed by service name.
    var services: [String: Int] = [:]
    /// The MariaDB accounts, as `USER@HOST`, that only this application uses.
    var accounts: [String] = []
    var cron: [String] = []
    /// The names of the stack variables that hold crontab lines as secrets, because those lines contain passwords.
    var secretCron: [String]?
    /// The systemd timers and services to stop and disable.
    var units: [String]?
    /// The IDs of the images that exist only on the old server, keyed by their new names in the estate's registry.
    package var images: [String: String] = [:]
    /// The name of the image to build from the Dockerfile in the stack's directory.
    package var build: String?
    /// The decisions without a name, as earlier releases wrote them. `openDecisions` includes them.
    package var decisions: [String] = []
    package var namedDecisions: [MoveDecision]?
    /// Facts that the operator should know, but that do not stop the move.
    package var notes: [String]?
    /// The protected and aliased URL paths in the old web server's configuration, which the rehearsal compares.
    package var checkedPaths: [String]?
    /// The paths of the application's access logs on the old server.
    package var accessLogs: [String]?

    package init() {}

    /// All decisions that the operator must accept before the cut-over. No two of them have the same name.
    package var openDecisions: [MoveDecision] {
        let unnamed = decisions.map { MoveDecision(name: MoveDecision.name("review", for: $0), text: $0) }
        return MoveDecision.distinct((namedDecisions ?? []) + unnamed)
    }

    /// Adds the crontab lines that are stored as secrets back to `cron`.
    package mutating func revealCron(of stack: StackSpec, secrets: [String: Secret]) {
        for variable in stack.environment where secretCron?.contains(variable.name) == true {
            guard case .secret(let reference) = variable.value, let line = secrets[reference.name] else { continue }
            cron.append(line.reveal())
            secretCron?.removeAll { $0 == variable.name }
        }
    }

    /// Error messages for values that the migration scripts would misparse. The values come from the untrusted old
    /// server, and are passed as newline-separated lists.
    package var faults: [String] {
        let paths = folders.map(\.path).filter { !Paths.isAbsolute($0) || $0.containsByte(of: "\n\0") }
        let volumes = folders.map(\.volume).filter { !Names.isVolume($0) }
        let ids = images.values.filter { id in
            id.isEmpty || !id.trimmingBytePrefix("sha256:").utf8.allSatisfy("0123456789abcdef".utf8.contains)
        }
        var faults = paths.map { "\(Quote.json($0)) is not a valid path" }
        faults += volumes.map { "\(Quote.json($0)) is not a valid volume name" }
        faults += databases.filter { !Names.isDatabase($0) }.map { "\(Quote.json($0)) is not a valid database name" }
        faults += (units ?? []).filter { !Self.isUnitName($0) }.map { "\(Quote.json($0)) is not a valid unit name" }
        faults += folders.flatMap { $0.excluded ?? [] }.filter { $0.isEmpty || $0.containsByte(of: "\n\0") }.map {
            "\(Quote.json($0)) is not a valid path to exclude"
        }
        faults += ids.sorted().map { "\(Quote.json($0)) is not a valid image ID" }
        faults += (secretCron ?? []).map { "the stack's `env` has no secret \($0) with a crontab line" }
        return faults
    }

    private static func isUnitName(_ name: String) -> Bool {
        name.utf8.first?.isAlphanumeric == true
            && name.utf8.allSatisfy { $0.isAlphanumeric || "-_.@:".utf8.contains($0) }
    }
}

extension MovePlan.Folder {
    /// Accepts an entry that the operator has added with only a path and a volume.
    package init(from decoder: any Decoder) throws {
        let keys = try decoder.container(keyedBy: CodingKeys.self)
        path = try keys.decode(String.self, forKey: .path)
        volume = try keys.decode(String.self, forKey: .volume)
        isDatabase = try keys.decodeIfPresent(Bool.self, forKey: .isDatabase) ?? false
        excluded = try keys.decodeIfPresent([String].self, forKey: .excluded)
    }
}
