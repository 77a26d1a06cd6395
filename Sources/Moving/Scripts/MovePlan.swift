package import Estate
internal import Planning
internal import Systems

/// What belongs to one application on an old server: `moving.json` beside its Compose file. See docs/moving-in.md.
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
    /// Images that only the old server has: their IDs, by their names here.
    var images: [String: String] = [:]
    /// The image that is built from the Dockerfile beside it.
    package var build: String?
    package var decisions: [String] = []

    package init() {}

    /// A function of the script that reads an old server.
    package static func reading(_ function: String) -> String {
        ShellFile(PackageResources.inventory_sh).script(function)
    }

    /// Lies on the old server, and takes a function as its arguments.
    package func oldScript(of app: String, names: [String]) -> String {
        ShellFile(PackageResources.old_sh).script(
            "\"$@\"",
            values: [
                "APP": app, "NAMES": Self.list(names), "WEB": Self.list(names.isEmpty ? [] : web),
                "CONTAINERS": Self.list(containers.map { "\($0)=\($1)" }), "SLOW": Self.list(slow),
                "SERVICES": Self.list(services.map { "\($0)=\($1)" }), "ACCOUNTS": Self.list(accounts),
                "CRON": Self.list(cron),
            ]
        )
    }

    /// Runs on the estate's first host, by bash.
    package func hostScript(
        _ words: [String],
        of app: String,
        in estate: Estate,
        old: (name: String, isRoot: Bool),
        isBack: Bool,
        timeout: Int
    ) -> String {
        ShellFile(PackageResources.move_sh).script(
            words[0],
            Array(words.dropFirst()),
            values: [
                "APP": app, "OLD": old.name, "SUDO": old.isRoot ? "" : "sudo -n", "FROM": isBack ? "here" : "there",
                "TO": isBack ? "there" : "here",
                "EDGE": "\(estate.edge.port)", "SOCKET": DatabaseNames.socket, "TIMEOUT": "\(timeout)",
                "NAMES": Self.list(estate.stack(named: app)?.routes.map(\.hostName) ?? []),
                "FOLDERS": Self.list(folders.map { "\($0.volume) \($0.isDatabase ? "-c" : "-t") \($0.path)" }),
                "DATABASES": Self.list(databases), "NO_HOLES": SparseFiles.provesNoHoles,
                "HAND_OVER": CopiedFiles.handOver, "IMAGES": Self.list(images.map { "\($1) \($0)" }),
            ]
        )
    }

    private static func list(_ entries: [String]) -> String { entries.sorted().joined(separator: "\n") }
}
