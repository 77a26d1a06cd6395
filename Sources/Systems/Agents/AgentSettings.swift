package import EngineTypes
package import Estate

/// The agent's configuration, which `trivet apply` writes to `/etc/trivet/agent.json`.
package struct AgentSettings: Sendable, Equatable, Codable {
    package struct Peer: Sendable, Equatable, Codable {
        package var name: String
        /// The private IPv4 address on which the peer's agent listens.
        package var address: String

        package init(name: String, address: String) {
            self.name = name
            self.address = address
        }

        /// The name in the TLS certificate of the peer's agent. No other service has a certificate with this name.
        package var certifiedName: String { "\(AgentsSystem.name).\(name)" }
    }

    package var estate: String
    /// This host's name in the estate.
    package var host: String
    package var address: String
    /// The port on which every agent listens, with mutual TLS.
    package var port = 9740
    /// The other hosts.
    package var peers: [Peer]
    /// The HTTP port on which Caddy serves the routes.
    package var edgePort: Int
    /// The ingress settings, or nil if the estate has neither HTTPS nor a tunnel.
    package var wayIn: IngressSettings?
    /// The addresses of the Alertmanagers, or nil if monitoring is off.
    package var alertmanagers: [String]?
    package var prometheuses: [String]?
    /// The metric watches that the console plots, or nil if there are none.
    package var plottedWatches: [MetricWatch]?
    /// The address at which Caddy accepts requests for Trivet itself, or nil if no feature needs it.
    package var console: String?
    /// Overrides the default disk space thresholds. Only tests set this; `trivet apply` does not.
    package var space: SpaceRules?
    /// The time window in which this host upgrades itself automatically.
    package var upgradeWindow: UpgradeWindow?
    /// Whether any stack has image updates enabled.
    package var hasUpdates: Bool?
    /// Whether any stack has `update: token`.
    package var takesReleases: Bool?
    /// The server name of the estate's registry, as it appears in image references.
    package var registry: String?
    /// The delay in seconds before tasks move back to a host that has recovered.
    package var rebalance: Int?
    /// The estate's `timeout_factor`, or nil when it is 1.
    package var timeoutFactor: Int?
    /// The ports other than 22 on which this host's SSH server listens, or nil when there are none.
    package var otherSSHPorts: [Int]?
    /// Whether the hosts are connected by Trivet's WireGuard mesh.
    package var hasMesh: Bool?
    /// The DNS records that follow the hosts, or nil if Trivet keeps none.
    package var hostRecords: HostRecords?
}

extension AgentSettings {
    /// The private address of each host of the estate, by its name.
    private var addresses: [String: String] { peers.reduce(into: [host: address]) { $0[$1.name] = $1.address } }
    package var roster: Docker.Roster { Docker.Roster(addresses: addresses) }

    package func address(of name: String) -> String? {
        name == host ? address : peers.first { $0.name == name }?.address
    }
}
