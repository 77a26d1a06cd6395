package import EngineTypes
package import Estate
package import Planning

/// What an estate wants to be at Cloudflare. Pure.
/// See docs/internals/edge.md, "Cloudflare's tunnel".
package struct TunnelGoal: Sendable, Equatable {
    package var estate: String
    package var account: String
    package var zones: [String]
    /// Names of routes that the Internet reaches, in order.
    package var names: [String]
    package var protected: [ProtectedName]
    /// The private network, where laptops may reach it.
    package var network: String?
    /// Where Caddy listens on each host.
    package var port: Int
    package var hosts: [String]
    /// Names of a single stack's deployment: others are left as they are.
    package var only: Set<String>?
    /// Whether names that lead elsewhere today may lead here.
    package var takesOver: Bool
    /// Of the tunnel, in base64, the newest first: by them it is known as the estate's.
    package var secrets: [Secret]

    package init(
        estate: String,
        account: String,
        zones: [String],
        names: [String],
        protected: [ProtectedName] = [],
        network: String? = nil,
        port: Int = 80,
        hosts: [String],
        only: Set<String>? = nil,
        takesOver: Bool = false,
        secrets: [Secret]
    ) {
        self.estate = estate
        self.account = account
        self.zones = zones
        self.names = names
        self.protected = protected
        self.network = network
        self.port = port
        self.hosts = hosts
        self.only = only
        self.takesOver = takesOver
        self.secrets = secrets
    }

    /// On what Trivet made there, so that nothing else is touched.
    var mark: String { "trivet:\(estate)" }
    /// An estate without zones leaves Cloudflare.
    var isLeaving: Bool { zones.isEmpty }

    /// One rule for all names; those with a login have one that checks it on the host too.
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

/// What is at Cloudflare now, and on the hosts of it.
package struct TunnelState: Sendable {
    package var tunnel: Cloudflare.Tunnel?
    /// Which of the estate's secrets the tunnel has, 0 for the newest; nil for none of them.
    package var secretAge: Int?
    /// Their numbers.
    package var connectors: [String] = []
    /// Those that no host of the estate has.
    package var strangers: [String] = []
    package var ingress: [Cloudflare.Ingress] = []
    package var zones: [String: Cloudflare.Zone] = [:]
    /// With the estate's mark.
    package var records: [Cloudflare.Record] = []
    /// Records of wanted names that somebody else made.
    package var foreign: [String: [Cloudflare.Record]] = [:]
    package var networks: [Cloudflare.NetworkRoute] = []
    package var organization: Cloudflare.Organization?
    package var policies: [Cloudflare.AccessPolicy] = []
    package var applications: [Cloudflare.AccessApplication] = []
    /// Hosts whose connector is not as it should be.
    package var unconnected: [String] = []
    package var failures: [Failure] = []

    package init() {}

    func application(for name: ProtectedName, _ mark: String) -> Cloudflare.AccessApplication? {
        applications.first { $0.name == "\(mark) \(name.hostName)" }
    }

    func policy(for name: ProtectedName, _ mark: String) -> Cloudflare.AccessPolicy? {
        policies.first { $0.name == "\(mark) \(name.hostName)" }
    }

    /// Whether exactly these people pass.
    func isProtected(_ name: ProtectedName, _ mark: String) -> Bool {
        guard let policy = policy(for: name, mark), let application = application(for: name, mark) else { return false }
        return Set(policy.include) == Set(name.people.map(Cloudflare.AccessRule.init))
            && application.policies?.first?.id == policy.id
    }
}
