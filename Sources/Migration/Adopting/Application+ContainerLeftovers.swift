import EngineTypes
import Escaping
import Estate

/// Lists the things around an application's containers that a stack does not carry over.
extension Application {
    /// Containers write here at runtime, and do not expect the files to last.
    private static let disposablePaths = [
        "/tmp", "/run", "/dev", "/var/tmp", "/var/run", "/var/lock", "/var/cache", "/var/log", "/var/lib/nginx",
        "/sbin/docker-init", "/usr/sbin/docker-init",
    ]
    private static let disposableNames: Set = ["__pycache__", ".cache", ".bash_history", ".ash_history"]
    private static let maximumListedDirectories = 10

    /// Asks about the files that the containers wrote outside their volumes, because the image does not have them.
    mutating func accountForUnsavedFiles(of service: OldService, _ old: OldServer) {
        let changed = service.containers.keys.flatMap { old.lines("changed", $0) }
        let parents = Set(changed.map(Paths.directory))
        let ignored = Self.disposablePaths + service.mounts.map(\.target)
        let unsaved = changed.filter { path in
            !parents.contains(path) && !ignored.contains { Paths.isWithin(path, $0) || Paths.isWithin($0, path) }
                && Self.disposableNames.isDisjoint(with: Paths.components(of: path))
        }
        let directories = Set(unsaved.map(Paths.directory)).sorted()
        guard !directories.isEmpty else { return }
        let list = directories.prefix(Self.maximumListedDirectories).joined(separator: ", ")
        let more = directories.count > Self.maximumListedDirectories ? " and more" : ""
        decide(
            "unsaved-\(service.name)",
            "\(service.name) has written files outside its volumes, in \(list)\(more). They stay on the old server. "
                + "List them with `docker diff`, and put those that matter in a volume before you adopt it"
        )
    }

    /// Asks about the systemd units that would start the old containers again.
    mutating func accountForUnits(starting services: [OldService], _ old: OldServer) {
        let directories = services.flatMap(\.composeFiles).map(Paths.directory).filter { $0.count > 1 }
        let containers = Set(services.flatMap(\.containers.keys))
        for (unit, text) in (old.found["docker-unit"] ?? [:]).sorted(by: <) {
            let isRelated = text.splitBytes(atAnyOf: " \t\n=\"';").contains { word in
                containers.contains(word) || directories.contains { Paths.isWithin(word, $0) }
            }
            guard isRelated else { continue }
            decide(
                "unit-\(unit.bytes(before: ".service"))",
                "\(unit) can start the old containers again, for example after a reboot. "
                    + "Run `systemctl disable \(unit)` on the old server"
            )
        }
    }

    /// Asks for routes if visitors may come through a tunnel, whose ingress rules are usually stored at Cloudflare.
    mutating func accountForTunnel(to services: [OldService], _ old: OldServer) {
        guard spec.routes.isEmpty, plan.web.isEmpty, !services.allSatisfy(\.isDatabase) else { return }
        let programs = old.lines("host", "ports") + OldService.all(of: old).map(\.image)
        guard programs.contains(where: { $0.containsBytes("cloudflared") }) else { return }
        decide(
            "tunnel",
            "the old server has a Cloudflare tunnel, whose host names Trivet does not read. "
                + "If any of them lead to \(name), add them to the stack's `routes` before the move"
        )
    }
}
