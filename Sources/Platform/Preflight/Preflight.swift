package import Estate
package import Planning
package import Systems

/// Checks that a server meets the requirements of the components that a plan installs on it.
///
/// Only components that are new on the host are checked, so a working host is never refused.
package struct Preflight: Sendable {
    static let releases = ["bookworm", "trixie"]
    private static let gigabyte = 1_000_000_000
    /// The free disk space that a new host needs. Packages take 2 GB, and logs and the first images need the rest.
    private static let freeSpace = 4 * gigabyte

    private let host: Host
    private let estate: Estate
    private let facts: Facts
    private let steps: [Plan.Step]
    private let items: [Item]
    private let allowsLowMemory: Bool

    /// Prepares the requirement checks for one host. `items` lists all resources that the host should have.
    package init?(_ host: Host, plan: Plan, items: [Item], design: Design) {
        guard let facts = design.facts[host.name] else { return nil }
        self.host = host
        self.facts = facts
        self.items = items
        estate = design.estate
        allowsLowMemory = design.selection.allowsLowMemory
        steps = plan.steps.filter { $0.host == host.name && $0.change.action != .remove }
    }

    /// Whether the plan installs anything on the host that requires checking the server first. For a working estate it
    /// usually does not.
    package var isNeeded: Bool {
        isNewHost || !packages.isEmpty || bringsFirewall || bringsDatabase || !newPorts.isEmpty
    }

    /// The Debian packages that the plan installs on this host.
    package var packages: [String] {
        items.flatMap { item -> [String] in
            guard case .packages(let set) = item.resource else { return [] }
            return steps.contains { $0.resource == item.resource.id && $0.change.action == .create } ? set.packages : []
        }
    }

    /// Returns every reason why the plan cannot be applied to this server.
    package func obstacles(_ server: ServerInventory) -> [Failure] {
        let conflicts = [otherDocker(server), removals(server), database(server), firewall(server)] + ports(server)
        let all = system(server).map { [$0] } ?? ([memory, disk(server)] + conflicts).compactMap(\.self)
        return all.map { $0.on(host.name) }
    }
}

/// The parts of the plan that are new on the host.
extension Preflight {
    /// A port that a new systemd service needs, and the programs that may already listen on it because Trivet will
    /// manage them.
    private struct NewPort {
        var number: Int
        var purpose: String
        var takesOver: Set<String>
        var alternative: String?
    }

    private var isNewHost: Bool { facts.manifest.isEmpty && !steps.isEmpty }
    private var bringsFirewall: Bool {
        steps.contains { $0.resource.kind == Firewall.kind && $0.change.action == .create }
    }
    private var bringsDatabase: Bool { brings(DatabaseNames.settings) }

    private func brings(_ name: String) -> Bool {
        steps.contains { $0.resource.name == name } && !facts.manifest.contains { $0.resource.name == name }
    }

    /// Returns `program` as an allowed user of a port if Trivet has already written files for `system` on this host. In
    /// that case an interrupted apply may have started the program.
    private func ownProgram(_ program: String, of system: SystemName) -> Set<String> {
        facts.manifest.contains { $0.system == system } ? [program] : []
    }

    private var newPorts: [NewPort] {
        var ports: [NewPort] = []
        if brings("caddy.service") {
            let own = ownProgram("caddy", of: EdgeSystem.name)
            ports.append(
                NewPort(number: estate.edge.port, purpose: "the edge", takesOver: own, alternative: "edge.port")
            )
            if let port = estate.edge.securePort {
                ports.append(NewPort(number: port, purpose: "HTTPS", takesOver: own))
            }
        }
        if brings("docker-registry.service"), let port = estate.registry?.port {
            ports.append(
                NewPort(
                    number: port,
                    purpose: "the registry",
                    takesOver: ownProgram("docker-registry", of: RegistrySystem.name),
                    alternative: "registry.port"
                )
            )
        }
        if brings("trivet-router.socket") {
            // On a database host, allow MariaDB to occupy the SQL router's port, because the apply moves MariaDB to
            // another port.
            let members = estate.database.map { DatabaseSystem.members(of: estate, $0) } ?? []
            let own: Set<String> = members.contains(host) ? ["mariadbd"] : []
            ports.append(NewPort(number: RouterSystem.port, purpose: "the database router", takesOver: own))
        }
        return ports + newPostgresPorts
    }

    private var newPostgresPorts: [NewPort] {
        let router = NewPort(number: PostgresSpec.port, purpose: "the router for PostgreSQL", takesOver: [])
        let member: [NewPort] = [PostgresSpec.serverPort, PostgresSpec.patroniPort, PostgresSpec.etcdPort].map {
            NewPort(number: $0, purpose: "PostgreSQL", takesOver: [])
        }
        return (brings(PostgresRouterSystem.socketUnit) ? [router] : []) + (brings(PostgresNames.target) ? member : [])
    }
}

/// The individual checks. Each returns a failure if the server does not pass.
extension Preflight {
    /// The advice to migrate with `trivet adopt`, appended to errors about software that already runs on the server.
    private var adopt: String {
        "To keep its applications, apply to a fresh server and bring them over with `trivet adopt`"
    }

    private func system(_ server: ServerInventory) -> Failure? {
        guard isNewHost, server.system != "debian" || !Self.releases.contains(facts.release) else { return nil }
        return Failure(
            .refused,
            "the server runs \(server.systemName.isEmpty ? "an unknown system" : server.systemName), and Trivet needs Debian 13 or 12",
            next:
                "reinstall it from the provider's image of Debian 13, or boot a rescue system and run `trivet host install \(host.name)`"
        )
    }

    /// Accepts 80 % of the required memory, because the reported total excludes what the kernel reserves, which is up to
    /// a fifth on a small server.
    static func lacksMemory(_ bytes: Int, gigabytes needed: Int) -> Bool {
        bytes > 0 && bytes < needed * gigabyte * 4 / 5
    }

    private var memory: Failure? {
        let needed = StorageSystem.memoryNeeded(by: host, of: estate)
        let isShort = Self.lacksMemory(facts.memoryBytes, gigabytes: needed)
        guard isNewHost, isShort, !allowsLowMemory else { return nil }
        return Failure(
            .refused,
            "the server has \(ByteCount.text(facts.memoryBytes)) of memory, and needs \(needed) GB\(needed == 1 ? "" : " with its Ceph disks")",
            next: "use a larger server, or add --allow-low-memory"
        )
    }

    private func disk(_ server: ServerInventory) -> Failure? {
        guard isNewHost, let free = server.freeBytes, free < Self.freeSpace else { return nil }
        return Failure(
            .refused,
            "the server has \(ByteCount.text(free)) of free disk space, and needs \(Self.freeSpace / Self.gigabyte) GB",
            next:
                "free some space or enlarge the disk. `df -h /usr /var/lib` on the host shows which file system is too full"
        )
    }

    private func otherDocker(_ server: ServerInventory) -> Failure? {
        guard packages.contains("docker.io"), !server.otherDocker.isEmpty else { return nil }
        return Failure(
            .refused,
            "the server has another Docker (\(server.otherDocker.joined(separator: ", "))), which installing Debian's would remove",
            next:
                "if you no longer need that Docker's containers, run `apt-get remove \(server.otherDocker.joined(separator: " "))` on the host. \(adopt)"
        )
    }

    private func removals(_ server: ServerInventory) -> Failure? {
        let known = steps.flatMap { $0.change.removedPackages ?? [] } + server.otherDocker
        let unplanned = server.removals.filter { !known.contains($0) }
        return unplanned.isEmpty ? nil : Apt.refusal(toRemove: unplanned, for: ["Trivet's packages"])
    }

    private func database(_ server: ServerInventory) -> Failure? {
        guard bringsDatabase, !server.databases.isEmpty else { return nil }
        return Failure(
            .refused,
            "the host has a database server with data that Trivet would take over: \(server.databases.joined(separator: ", "))",
            next:
                "dump the data for `trivet db load`, purge the database server's packages and move \(DatabaseNames.data) away. \(adopt)"
        )
    }

    private func firewall(_ server: ServerInventory) -> Failure? {
        guard bringsFirewall, let firewall = server.firewall else { return nil }
        let remedy =
            switch firewall {
            case "ufw": "run `ufw disable` on the host"
            case "firewalld": "run `systemctl disable --now firewalld` on the host"
            default:
                "remove that firewall's rules, and delete them from the files that load them at boot, such as /etc/nftables.conf or /etc/iptables"
            }
        return Failure(
            .refused,
            "the server has another firewall (\(firewall)), which would block the ports that Trivet opens",
            next: "\(remedy). Trivet's firewall replaces it, with `network.admin` and `network.open`"
        )
    }

    private func ports(_ server: ServerInventory) -> [Failure?] {
        newPorts.map { port in
            let other = server.listeners.first { $0.port == port.number && !port.takesOver.contains($0.program) }
            let alternative = port.alternative.map { ", or choose another `\($0)`" } ?? ""
            return other.map { listener in
                Failure(
                    .refused,
                    "\(listener.program) listens on port \(port.number), which \(port.purpose) needs",
                    next: "stop and disable it\(alternative). \(adopt)"
                )
            }
        }
    }
}
