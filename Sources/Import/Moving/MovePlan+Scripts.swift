package import Estate
import Planning
import Systems

extension MovePlan {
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

    /// The old server's host name, and whether Trivet logs in there as root.
    package struct OldHost: Sendable {
        package var name: String
        package var isRoot: Bool

        package init(name: String, isRoot: Bool) {
            self.name = name
            self.isRoot = isRoot
        }
    }

    /// Runs on the estate's first host, by bash.
    package func hostScript(
        _ words: [String],
        of app: String,
        in estate: Estate,
        old: OldHost,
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
                "NAMES": Self.list(estate.stack(named: app)?.exactHostNames ?? []),
                "PAGES": Self.list(estate.comparablePages(of: app)),
                "FOLDERS": Self.list(folders.map { "\($0.volume) \($0.isDatabase ? "-c" : "-t") \($0.path)" }),
                "MOVING": OldServerLinks.directory, "LISTENER": OldServerLinks.listener,
                "CLIENTS": DatabaseNames.clients,
                "CERTIFICATE": Self.list(RouterSystem.certificateOptions),
                "OWNERS": Self.list(estate.database?.databases.map { "\($0.name) \($0.owner.name)" } ?? []),
                "DATABASES": Self.list(databases), "NO_HOLES": SparseFiles.provesNoHoles,
                "HAND_OVER": CopiedFiles.handOver, "IMAGES": Self.list(images.map { "\($1) \($0)" }),
            ]
        )
    }

    private static func list(_ entries: [String]) -> String { entries.sorted().joined(separator: "\n") }
}

extension Estate {
    /// The routes of a stack that should respond as on the old server. A guard would respond in the application's place.
    fileprivate func comparablePages(of app: String) -> [String] {
        let rules = edgeRules
        let keys: [RouteKey] = stack(named: app)?.routes.map(\.key) ?? []
        return keys.filter { !$0.isWildcard && !rules.options(of: $0.description).isGuarded }.map(\.description)
    }
}
