import Escaping
package import Planning
import Systems

/// The facts about a server that could prevent installing Trivet: its existing software and data, and its free disk
/// space.
package struct ServerInventory: Sendable, Equatable {
    /// A program that listens on a TCP port.
    package struct Listener: Sendable, Equatable {
        package var port: Int
        package var program: String
    }

    /// The `ID` in `/etc/os-release`, such as `debian`.
    package var system = ""
    /// The operating system's display name, such as `Ubuntu 24.04 LTS`.
    package var systemName = ""
    /// The installed packages of a Docker that is not Debian's.
    package var otherDocker: [String] = []
    /// The free space of `/usr` or `/var/lib`, whichever is smaller.
    package var freeBytes: Int?
    package var listeners: [Listener] = []
    /// The user databases of an existing MariaDB or MySQL server that Trivet did not set up. System databases are
    /// excluded.
    package var databases: [String] = []
    /// Another firewall that drops incoming connections by default: `ufw`, `firewalld`, `iptables` or an nftables
    /// table.
    package var firewall: String?
    /// The installed packages that APT would remove in order to install the ones that Trivet needs.
    package var removals: [String] = []

    /// Docker packages that conflict with Debian's. They are checked by name, because APT's simulation finds conflicts
    /// only after the package lists have been downloaded.
    private static let otherDockerPackages = [
        "docker-ce", "docker-ce-cli", "containerd.io", "moby-engine", "podman-docker",
    ]

    package static let command = ShellFile(PackageResources.inventory_sh).call(
        "inventory",
        otherDockerPackages,
        shell: ["sh"]
    )

    /// Parses the output of the commands that inspect a server.
    ///
    /// - Parameters:
    ///   - listing: the result of ``command``.
    ///   - simulation: the result of ``Apt/simulate(_:)``, or nil if the plan installs nothing.
    package init(_ listing: CommandResult, simulation: CommandResult? = nil) {
        let topics = Dictionary(grouping: listing.lines) { line in String(line.prefix { $0 != " " }) }
        func values(_ topic: String) -> [String] {
            (topics[topic] ?? []).map { line in String(line.dropFirst(topic.count).drop(while: \.isWhitespace)) }
        }
        system = values("system").first ?? ""
        systemName = values("name").first ?? ""
        otherDocker = values("package").sorted()
        freeBytes = values("free").compactMap { Int($0) }.min()
        listeners = values("listener").compactMap(Self.listener)
        databases = values("database").filter(Self.isUserDatabase).sorted()
        firewall =
            values("firewall").first ?? Self.closedTable(in: values("nft"))
            ?? (values("iptables").contains(where: Self.closesInput) ? "iptables" : nil)
        removals = simulation.map(Apt.removals) ?? []
    }

    /// Parses a line from `ss`, such as `LISTEN 0 511 [::]:80 [::]:* users:(("nginx",pid=7,fd=6))`.
    private static func listener(_ line: String) -> Listener? {
        let words = line.split(separator: " ")
        guard words.count > 3, let port = words[3].split(separator: ":").last.flatMap({ Int($0) }) else { return nil }
        let program = line.splitBytes(at: "\"").dropFirst().first ?? "another program"
        return Listener(port: port, program: String(program))
    }

    private static func isUserDatabase(_ directory: String) -> Bool {
        !DatabaseNames.ownDatabases.contains(directory) && directory != "lost+found" && !directory.hasPrefix("#")
            && !directory.hasPrefix(".")
    }

    /// Finds an nftables table whose input chain drops packets by default. Tables that block single addresses, such as
    /// fail2ban's, are harmless.
    private static func closedTable(in ruleset: [String]) -> String? {
        var table = ""
        var isInput = false
        for line in ruleset {
            if line.hasPrefix("table ") { table = String(line.dropLast(" {".count)) }
            if line.hasPrefix("chain ") { isInput = false }
            if line.contains(" hook input ") { isInput = true }
            guard isInput, !table.hasPrefix("table inet trivet") else { continue }
            let words = line.split(separator: " ")
            let verdict = words.first { word in !["counter", "packets", "bytes"].contains(word) && Int(word) == nil }
            if line.hasSuffix("policy drop;") || verdict == "drop" || verdict == "reject" {
                return "the nftables \(table)"
            }
        }
        return nil
    }

    private static func closesInput(_ rule: String) -> Bool {
        [":INPUT DROP", "-A INPUT -j DROP", "-A INPUT -j REJECT"].contains { rule.hasPrefix($0) }
    }
}
