package import EngineTypes
package import Estate
package import Planning

/// One engine that Trivet runs on hosts. Each has a folder of this shape: its part of the blueprint, and beside it
/// its cluster steps and whatever its configuration needs to be rendered.
package protocol System: Sendable {
    /// As `--only` and `--skip` take it.
    static var name: SystemName { get }
    /// Its packages on APT's hold: nothing but `trivet host upgrade` brings newer ones.
    static var held: [String] { get }
    /// What it adds to a host, in the order in which it must be made. Pure.
    static func resources(for host: Host, in design: Design) -> [Resource]
    /// What needs several hosts at once, after its own stage's resources.
    static func clusterStep(in design: Design) -> (any ClusterStep)?
    /// The system whose cluster step must have succeeded before one of its resources can be had.
    static func need(of resource: Resource) -> SystemName?
    /// Why a step of it would do harm on that host; nothing is begun then.
    static func obstacle(to step: Plan.Step, on host: Host, in design: Design) -> Failure?
    /// Whether the deployment of one stack brings it to the hosts too.
    static func isOfStacks(_ resource: Resource) -> Bool
    /// The certificate by which it shows on a host what it is; nil where it needs none.
    static func certificate(for host: Host, in estate: Estate) -> CertificateRequest?
    /// What Prometheus reads of it, in an estate with monitoring.
    static func scrapeTargets(in estate: Estate) -> [ScrapeTarget]
}

extension System {
    package static var held: [String] { [] }
    package static func clusterStep(in design: Design) -> (any ClusterStep)? { nil }
    package static func need(of resource: Resource) -> SystemName? { nil }
    package static func obstacle(to step: Plan.Step, on host: Host, in design: Design) -> Failure? { nil }
    package static func isOfStacks(_ resource: Resource) -> Bool { false }
    package static func certificate(for host: Host, in estate: Estate) -> CertificateRequest? { nil }
    package static func scrapeTargets(in estate: Estate) -> [ScrapeTarget] { [] }

    /// Its certificate with the key, as a part of its resources.
    package static func certificate(on host: Host, in design: Design) -> [Resource] {
        guard let request = certificate(for: host, in: design.estate),
            let issued = design.certificates.hosts[host.name]?[name]
        else { return [] }
        return [
            .certificate(
                Certificate(
                    path: request.path,
                    keyPath: request.keyPath,
                    note: issued.note,
                    until: issued.until,
                    chain: issued.chain,
                    key: issued.key,
                    group: request.group
                )
            )
        ]
    }
}

/// All that a blueprint is derived from.
package struct Design: Sendable {
    package var estate: Estate
    /// By host; a host that could not be seen is absent.
    package var facts: [String: Facts]
    package var stacks: [Stack]
    package var certificates: Certificates
    /// Docker's `config.json` for the registries that want a login.
    package var logins: SealedText?
    /// What the hosts know of volumes already, by host: of a deployment of one stack, which leaves the others' as they are.
    package var configs: [String: VolumeConfig]?
    /// Of users of databases and of those who are told of alerts, by the names of their secrets.
    package var passwords: [String: Secret]
    /// What the estate file names and hosts get, by its path there.
    package var files: [String: String]
    /// The operator's directory as backups keep it: texts by their paths there. Empty without backups.
    package var directory: [String: String]
    /// The estate's account there; nil without one.
    package var cloudflare: (any Cloudflare.AccountAPI)?
    /// Whether names that lead elsewhere today may lead here.
    package var takesOver: Bool
    package var selection: Selection
    /// Runs a script on a host, with a directory of the operator's as a tar archive on its input.
    package var send: (@Sendable (_ directory: String, _ script: String, Host) async throws -> CommandResult)?
    /// The passwords that the database routers accept now, by host and then by user. A host without a router is absent.
    package var routerPasswords: [String: [String: [Secret]]] = [:]
    /// What the systems let Prometheus read; the blueprint asks each for it.
    package var scrapeTargets: [ScrapeTarget] = []

    package init(
        estate: Estate,
        facts: [String: Facts] = [:],
        stacks: [Stack],
        certificates: Certificates,
        logins: SealedText? = nil,
        configs: [String: VolumeConfig]? = nil,
        passwords: [String: Secret] = [:],
        files: [String: String] = [:],
        directory: [String: String] = [:],
        cloudflare: (any Cloudflare.AccountAPI)? = nil,
        takesOver: Bool = false,
        selection: Selection = Selection()
    ) {
        self.estate = estate
        self.facts = facts
        self.stacks = stacks
        self.certificates = certificates
        self.logins = logins
        self.configs = configs
        self.passwords = passwords
        self.files = files
        self.directory = directory
        self.cloudflare = cloudflare
        self.takesOver = takesOver
        self.selection = selection
    }

    /// Whether it is made for `trivet deploy`.
    package var isOfOneStack: Bool { configs != nil }
}
