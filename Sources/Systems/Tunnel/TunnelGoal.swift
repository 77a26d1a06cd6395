package import EngineTypes
package import Estate
package import Planning

/// The estate's desired Cloudflare configuration.
/// See docs/internals/edge.md, "Cloudflare's tunnel".
package struct TunnelGoal: Sendable, Equatable {
    package var estate: String
    package var account: String
    package var zones: [String]
    /// The host names of the public routes, in order.
    package var names: [String]
    package var protected: [ProtectedName] = []
    /// The private network range to expose to devices with Cloudflare's client, or nil to expose none.
    package var network: String?
    /// The range that holds only the service address, or nil if the estate has no private ports.
    package var privatePortsNetwork: String?
    /// The port on which Caddy listens on each host.
    package var port = 80
    package var hosts: [String]
    /// Limits DNS changes to these host names when a single stack is deployed.
    package var only: Set<String>?
    /// Whether to replace existing DNS records that point elsewhere.
    package var takesOver = false
    /// The host names of each stack that was adopted from an old server.
    package var adoptedNames: [String: [String]] = [:]
    /// The estate's tunnel secrets in base64, newest first. A tunnel belongs to the estate if it has one of them.
    package var secrets: [Secret]

    /// The tag on the Cloudflare resources that Trivet creates, so that it leaves all others alone.
    var mark: String { "trivet:\(estate)" }
    /// Whether the estate's Cloudflare resources should be removed, because it lists no zones.
    var isLeaving: Bool { zones.isEmpty }

    /// Returns the tunnel's ingress rules: a catch-all, preceded by one rule for each host name behind Cloudflare
    /// Access, which makes cloudflared verify the login too.
    func ingress(_ state: TunnelState) -> [Cloudflare.Ingress] {
        let service = "http://127.0.0.1:\(port)"
        let checked = protected.map { name in
            Cloudflare.Ingress(
                hostname: name.hostName,
                service: service,
                team: state.organization?.team,
                audience: state.application(for: name, mark)?.audience
            )
        }
        return checked + [Cloudflare.Ingress(service: service)]
    }

    func isOurs(_ name: String) -> Bool { only?.contains(name) ?? true }
}

/// The current state of the tunnel, at Cloudflare and on the hosts.
package struct TunnelState: Sendable {
    package var tunnel: Cloudflare.Tunnel?
    /// The index of the tunnel's secret among the estate's secrets, with 0 for the newest. It is nil if none matches.
    package var secretAge: Int?
    /// The IDs of the connected connectors.
    package var connectors: [String] = []
    /// The IDs of the connectors that belong to no host of the estate.
    package var strangers: [String] = []
    package var ingress: [Cloudflare.Ingress] = []
    package var zones: [String: Cloudflare.Zone] = [:]
    /// The DNS records that Trivet created for this estate.
    package var records: [Cloudflare.Record] = []
    /// Conflicting DNS records that this estate did not create, keyed by host name.
    package var foreign: [String: [Cloudflare.Record]] = [:]
    /// The host names of adopted stacks that do not run in the estate yet. They must still lead to the old server.
    package var unmovedNames: Set<String> = []
    package var networks: [Cloudflare.NetworkRoute] = []
    package var organization: Cloudflare.Organization?
    /// The organization's login methods, or nil if no host name requires a login.
    package var loginMethods: Result<[Cloudflare.LoginMethod], Failure>?
    package var policies: [Cloudflare.AccessPolicy] = []
    package var applications: [Cloudflare.AccessApplication] = []
    /// The hosts whose connector is missing or out of date.
    package var unconnected: [String] = []
    package var failures: [Failure] = []

    package init() {}

    func application(for name: ProtectedName, _ mark: String) -> Cloudflare.AccessApplication? {
        applications.first { $0.name == "\(mark) \(name.hostName)" }
    }

    func policy(for name: ProtectedName, _ mark: String) -> Cloudflare.AccessPolicy? {
        policies.first { $0.name == "\(mark) \(name.hostName)" }
    }

    /// Whether Cloudflare Access admits exactly the configured users to this host name.
    func isProtected(_ name: ProtectedName, _ mark: String) -> Bool {
        guard let policy = policy(for: name, mark), let application = application(for: name, mark) else { return false }
        return Set(policy.include) == Set(name.people.map(Cloudflare.AccessRule.init))
            && application.policies?.first?.id == policy.id
    }
}
