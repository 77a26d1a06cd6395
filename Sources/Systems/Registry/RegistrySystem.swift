package import Estate
package import Planning

/// The estate's own image registry, which all hosts trust. With CephFS, every host runs and uses its own instance on
/// shared storage, so images survive the loss of any host. Otherwise it runs on the first host.
/// See docs/internals/files.md, "The registry".
package enum RegistrySystem: System {
    package static let name = SystemName("registry")
    package static let held = ["docker-registry"]
    static let directory = "/etc/trivet/registry"
    static let service = "docker-registry.service"
    private static let dropIn = "/etc/systemd/system/docker-registry.service.d/trivet.conf"

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard let registry = design.estate.registry else { return [] }
        let trust = Resource.file(
            File("/etc/docker/certs.d/\(registry.server)/ca.crt", SealedText(design.certificates.authority))
        )
        guard runs(on: host, of: design.estate) else { return [trust] }
        return [trust] + engine(registry, on: host, in: design)
    }

    package static func runs(on host: Host, of estate: Estate) -> Bool {
        estate.registry != nil && (isShared(by: estate) || host.name == estate.hosts.first?.name)
    }

    /// The address at which hosts reach the registry. With CephFS it is the service address, which is local to each
    /// host.
    package static func address(in estate: Estate) -> String? {
        isShared(by: estate) ? estate.network.service : estate.hosts.first?.address
    }

    private static func isShared(by estate: Estate) -> Bool { estate.storage.engine == .ceph }

    private static func engine(_ registry: OwnRegistry, on host: Host, in design: Design) -> [Resource] {
        let settings = "\(directory)/config.yml"
        let isShared = isShared(by: design.estate)
        var resources: [Resource] = [
            .directory(Directory(directory)),
            .file(
                File(
                    settings,
                    SealedText(configuration(registry, on: host, isShared: isShared) + notifications(design))
                )
            ),
            .file(File(dropIn, SealedText(unit(settings) + (isShared ? SharedRegistry.unit : "")))),
        ]
        if isShared { resources += SharedRegistry.files(in: design) }
        resources.append(.packages(Packages("registry", ["docker-registry"], held: held)))
        resources += certificate(on: host, in: design)
        let watches = [settings, dropIn, "\(directory)/cert.pem"] + (isShared ? SharedRegistry.watches : [])
        resources.append(.unit(Unit(service, watches: watches)))
        guard isShared, host.name == design.estate.hosts.first?.name else { return resources }
        return resources + RegistryCopy.resources(for: host)
    }

    /// Requests a server certificate for the registry's host name. The registry needs no client certificate.
    package static func certificate(for host: Host, in estate: Estate) -> CertificateRequest? {
        guard let registry = estate.registry, runs(on: host, of: estate) else { return nil }
        return CertificateRequest(
            names: [registry.name],
            isClient: false,
            path: "\(directory)/cert.pem",
            keyPath: "\(directory)/key.pem",
            group: "docker-registry"
        )
    }

    /// Returns the registry's `config.yml`. Caching is off, because an instance would still list what another has
    /// deleted. The registry itself purges abandoned uploads after a week.
    ///
    /// It supports only one listener. A shared registry binds all addresses, so that a host that missed an apply and
    /// has an old `/etc/hosts` still reaches it at the first host's address.
    static func configuration(_ registry: OwnRegistry, on host: Host, isShared: Bool) -> String {
        let hasBuilders = registry.takesFromContainers || !registry.builders.isEmpty
        return """
            version: 0.1
            log:
              level: warn
              accesslog: { disabled: true }
            storage:
              filesystem: { rootdirectory: \(isShared ? SharedRegistry.root : RegistryCopy.old) }
              delete: { enabled: true }
            http:
              addr: \(isShared || hasBuilders ? "0.0.0.0" : host.address):\(registry.port)
              headers: { X-Content-Type-Options: [nosniff] }
              tls:
                certificate: \(directory)/cert.pem
                key: \(directory)/key.pem
                minimumtls: tls1.2

            """
    }

    /// Configures the webhook that reports pushes for automatic updates. It goes through the local host's edge.
    private static func notifications(_ design: Design) -> String {
        guard design.estate.hasUpdates else { return "" }
        return """
            notifications:
              endpoints:
                - name: updates
                  url: http://\(design.estate.network.service):\(design.estate.edge.port)\(EdgeSystem.hooks(ImageUpdatesSystem.token(in: design)).registry)
                  timeout: 3s
                  threshold: 3
                  backoff: 5s
                  ignore: { mediatypes: [application/octet-stream], actions: [pull, mount, delete] }

            """
    }

    private static func unit(_ settings: String) -> String {
        """
        [Unit]
        StartLimitIntervalSec=0

        [Service]
        ExecStart=
        ExecStart=/usr/bin/docker-registry serve \(settings)
        Restart=always
        RestartSec=2

        """
    }
}
