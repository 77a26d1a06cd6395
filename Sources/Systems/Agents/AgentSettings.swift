package import Estate

/// What an agent is told: `/etc/trivet/agent.json`, written by `trivet apply`.
package struct AgentSettings: Sendable, Equatable, Codable {
    package struct Peer: Sendable, Equatable, Codable {
        package var name: String
        /// Private IPv4 address, on which its agent listens.
        package var address: String

        package init(name: String, address: String) {
            self.name = name
            self.address = address
        }

        /// What its agent's certificate is for: no other service of the host has one with this name.
        package var certifiedName: String { "\(AgentsSystem.name).\(name)" }
    }

    package var estate: String
    /// This host's name in the estate.
    package var host: String
    package var address: String
    /// Where every agent of the estate listens, with mutual TLS.
    package var port: Int
    /// The other hosts.
    package var peers: [Peer]
    /// Where Caddy serves the routes.
    package var edgePort: Int
    /// How requests from outside reach the edge; nil where they do not.
    package var wayIn: WayIn?
    /// Addresses of the Alertmanagers; nil in an estate that nobody watches.
    package var alertmanagers: [String]?
    package var prometheuses: [String]?
    /// The address at which the edge takes what is asked of Trivet itself; nil where nothing is.
    package var console: String?
    /// Where other thresholds than the standard ones are wanted; rehearsals write it, `trivet apply` does not.
    package var space: SpaceRules?
    /// When this host upgrades itself.
    package var upgradeWindow: UpgradeWindow?
    /// Whether any stack looks for new images.
    package var hasUpdates: Bool?
    /// The estate's own registry, as images name it.
    package var registry: String?
    /// Seconds after a host's return at which tasks move back to it.
    package var rebalance: Int?
    /// The estate's `timeout_factor`, or nil when it is 1.
    package var timeoutFactor: Int?
    /// The ports other than 22 on which this host's SSH server listens, or nil when there are none.
    package var otherSSHPorts: [Int]?

    package init(
        estate: String,
        host: String,
        address: String,
        port: Int = 9740,
        peers: [Peer],
        edgePort: Int,
        wayIn: WayIn? = nil,
        alertmanagers: [String]? = nil,
        prometheuses: [String]? = nil,
        console: String? = nil,
        upgradeWindow: UpgradeWindow? = nil
    ) {
        self.estate = estate
        self.host = host
        self.address = address
        self.port = port
        self.peers = peers
        self.edgePort = edgePort
        self.wayIn = wayIn
        self.alertmanagers = alertmanagers
        self.prometheuses = prometheuses
        self.console = console
        self.upgradeWindow = upgradeWindow
    }
}
