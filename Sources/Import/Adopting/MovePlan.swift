import Escaping
package import Estate

/// What belongs to one application on an old server: `moving.json` beside its Compose file. See docs/guides/migrate-server.md.
package struct MovePlan: Sendable, Equatable, Codable {
    package struct Folder: Sendable, Equatable, Codable {
        package var path: String
        package var volume: String
        /// Its last pass compares contents, not times.
        var isDatabase = false
    }

    package static let file = "moving.json"

    package var folders: [Folder] = []
    package var databases: [String] = []
    /// `apache2`, `nginx`: those that forward its visitors.
    package var web: [String] = []
    /// With their restart policies.
    var containers: [String: String] = [:]
    /// Those that get ten minutes to stop.
    var slow: [String] = []
    /// Of a Swarm, with their replicas.
    var services: [String: Int] = [:]
    /// `USER@HOST` of MariaDB that no other application has.
    var accounts: [String] = []
    var cron: [String] = []
    /// The variables of the stack's `env` whose secrets hold further lines of cron, because those have passwords.
    var secretCron: [String]?
    /// Images that only the old server has: their IDs, by their names here.
    var images: [String: String] = [:]
    /// The image that is built from the Dockerfile beside it.
    package var build: String?
    package var decisions: [String] = []

    package init() {}

    /// Takes the lines of cron that have passwords from the secrets.
    package mutating func revealCron(of stack: StackSpec, secrets: [String: Secret]) {
        for variable in stack.environment where secretCron?.contains(variable.name) == true {
            guard case .secret(let reference) = variable.value, let line = secrets[reference.name] else { continue }
            cron.append(line.reveal())
            secretCron?.removeAll { $0 == variable.name }
        }
    }

    /// The values that the scripts of a move would misread. They come from the old server, and travel as lists with an entry a line.
    package var faults: [String] {
        let paths = folders.map(\.path).filter { !Paths.isAbsolute($0) || $0.containsByte(of: "\n\0") }
        let volumes = folders.map(\.volume).filter { !Names.isVolume($0) }
        let ids = images.values.filter { id in
            id.isEmpty || !id.trimmingBytePrefix("sha256:").utf8.allSatisfy("0123456789abcdef".utf8.contains)
        }
        return paths.map { "\(Quote.json($0)) is not a valid path" }
            + volumes.map { "\(Quote.json($0)) is not a valid volume name" }
            + databases.filter { !Names.isDatabase($0) }.map { "\(Quote.json($0)) is not a valid database name" }
            + ids.sorted().map { "\(Quote.json($0)) is not a valid image ID" }
            + (secretCron ?? []).map { "the stack's `env` has no secret \($0) with a line of cron" }
    }
}
