package import Estate
package import Planning

/// Restricts the SSH tunnels that earlier versions of `trivet move` created. They exposed MariaDB's socket at both
/// ends, and every route.
package struct OldServerLinks: ClusterStep {
    package struct Action: ClusterAction {
        package var host: String?
        var servers: [String]

        package var changesCluster: Bool { true }
        package var id: String { "restrict the links of \(host ?? "")" }
        package var change: Change {
            Change(
                .change,
                "restrict the link to \(servers.joined(separator: ", ")): block database access and allow only the migrated host names",
                caution: OldServerLinks.consequences
            )
        }
    }

    /// The directory with one subdirectory for each server being migrated.
    package static let directory = "/var/lib/trivet/moving"
    /// The address at which Caddy accepts traffic forwarded by a server being migrated. The agent uses the same port
    /// number, but only for UDP, so the two do not conflict.
    package static let listener = "127.0.0.1:9741"

    package static let consequences =
        "database replication, and forwarding for stacks without `from`, pause until the next `trivet move` or `trivet db follow`; "
        + "names under `edge.internal` or `cloudflare.protect` are no longer forwarded"

    private let estate: Estate
    private let linkedHosts: [String]

    package var subject: String { "the links to old servers" }
    package var hint: String { "see `journalctl -u trivet-agent -u 'trivet-moving-*'` on the first host" }

    /// Creates the step, or returns nil if no host has an SSH tunnel to a server being migrated.
    init?(_ design: Design) {
        estate = design.estate
        linkedHosts = design.facts.filter(\.value.hasOldServerLink).keys.sorted()
        guard !linkedHosts.isEmpty else { return nil }
    }

    package static func restriction(in estate: Estate) -> Command {
        call("restrict", estate.stacks.filter { $0.from != nil }.map(\.name))
    }

    /// Returns, for each host, the old servers whose SSH tunnel is still unrestricted.
    package func observe(_ hosts: any HostAccess) async -> [String: [String]] {
        await hosts.each(linkedHosts) { try await hosts.run(Self.call("unsafe_links"), on: $0).lines }.byHost
    }

    package func decide(_ links: [String: [String]]) -> Decision<Action> {
        var decision = Decision<Action>()
        for host in linkedHosts {
            guard let servers = links[host] else {
                decision.refusals.append(
                    Failure(
                        .unreachable,
                        "\(subject) could not be read",
                        host: host,
                        next: "run the same command again"
                    )
                )
                continue
            }
            if !servers.isEmpty { decision.actions.append(Action(host: host, servers: servers)) }
        }
        return decision
    }

    package func perform(_ action: Action, _ state: [String: [String]], _ work: StepContext) async throws {
        guard let host = action.host else { return }
        try await work.hosts.run(Self.restriction(in: estate), on: host, "restricting \(subject) failed", next: hint)
    }

    private static func call(_ function: String, _ arguments: [String] = []) -> Command {
        let values: KeyValuePairs = ["UNITS": "/etc/systemd/system", "MOVING": directory, "LISTENER": listener]
        return ShellFile(PackageResources.links_sh).call(function, arguments, values: values, timeout: 120)
    }
}
