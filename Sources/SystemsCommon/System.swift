package import Estate
package import Planning

/// One component that Trivet sets up on hosts, such as the firewall or the database. Each has a folder with its
/// resources, its cluster steps and the code that renders its configuration.
package protocol System: Sendable {
    /// The name by which `--only` and `--skip` select the system.
    static var name: SystemName { get }
    /// The system's packages that are pinned with `apt-mark hold`. Only `trivet host upgrade` and the agent's automatic
    /// upgrades override the pin.
    static var held: [String] { get }
    /// Returns the system's resources for a host, in the order in which they are applied. It must be a pure function.
    static func resources(for host: Host, in design: Design) -> [Resource]
    /// Returns the system's work that spans several hosts. It runs after the resources of the system's stage.
    static func clusterStep(in design: Design) -> (any ClusterStep)?
    /// Returns the system whose cluster-wide setup must succeed before `resource` can be applied, if any.
    static func need(of resource: Resource) -> SystemName?
    /// Returns an error if the step would harm the host. No part of the plan is applied then.
    static func obstacle(to step: Plan.Step, on host: Host, in design: Design) -> Failure?
    /// Whether `trivet deploy` also applies this resource when it deploys a single stack.
    static func isAppliedByDeploy(_ resource: Resource) -> Bool
    /// Returns the certificate that identifies the system on a host, or nil if it needs none.
    static func certificate(for host: Host, in estate: Estate) -> CertificateRequest?
    /// Returns the system's Prometheus targets, for an estate with monitoring.
    static func scrapeTargets(in estate: Estate) -> [ScrapeTarget]
}

extension System {
    package static var held: [String] { [] }
    package static func clusterStep(in design: Design) -> (any ClusterStep)? { nil }
    package static func need(of resource: Resource) -> SystemName? { nil }
    package static func obstacle(to step: Plan.Step, on host: Host, in design: Design) -> Failure? { nil }
    package static func isAppliedByDeploy(_ resource: Resource) -> Bool { false }
    package static func certificate(for host: Host, in estate: Estate) -> CertificateRequest? { nil }
    package static func scrapeTargets(in estate: Estate) -> [ScrapeTarget] { [] }

    /// Returns the resource that installs the system's certificate and key on a host, if it has one.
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
