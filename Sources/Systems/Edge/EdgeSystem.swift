package import Estate
package import Planning

/// Installs Caddy on every host. Its routes come from the agent over the admin socket, never from a file.
package enum EdgeSystem: System {
    package static let name = SystemName("edge")
    package static let held = ["caddy"]
    static let user = "caddy"
    /// The home directory of Caddy's user.
    static let home = "/var/lib/caddy"
    /// Caddy's certificate storage. The agent also writes certificates from other hosts here.
    package static let certificateStore = "\(home)/trivet"
    package static let certificates = "\(certificateStore)/certificates"
    package static let internalCertificate = "/etc/trivet/edge/internal.pem"
    package static let internalKey = "/etc/trivet/edge/internal.key"
    /// The root certificate that Caddy trusts when it connects to a private ACME server.
    static let authorityRoot = "/etc/trivet/acme-root.pem"
    private static let settings = "/etc/trivet/caddy.json"
    private static let dropIn = "/etc/systemd/system/caddy.service.d/trivet.conf"
    /// The unit does not watch this file, because tuning is not worth a restart, which closes visitors' connections.
    private static let tuningDropIn = "/etc/systemd/system/caddy.service.d/20-trivet-tuning.conf"

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        [
            .file(File(settings, SealedText(empty))),
            .file(File(dropIn, SealedText(unit))),
            .file(File(tuningDropIn, SealedText(tuning))),
            .packages(Packages("edge", ["caddy"], held: held)),
        ] + acmeResources(in: design) + certificate(on: host, in: design) + [
            .unit(Unit("caddy.service", watches: [settings, dropIn]))
        ] + RequestLog.resources(of: design.estate) + PortRelay.resources(of: design.estate)
    }

    package static func clusterStep(in design: Design) -> (any ClusterStep)? { OldServerLinks(design) }

    /// Requests a certificate for the private host names from the estate's certificate authority.
    package static func certificate(for host: Host, in estate: Estate) -> CertificateRequest? {
        let names = estate.edge.privatelySignedNames
        guard !names.isEmpty else { return nil }
        return CertificateRequest(names: names, isClient: false, path: internalCertificate, keyPath: internalKey)
    }

    private static func acmeResources(in design: Design) -> [Resource] {
        guard let acme = design.estate.edge.acme else { return [] }
        // ``NameRecords`` needs dig.
        let tools = [.packages(Packages("dns-lookups", ["bind9-dnsutils"]))] + Lego.resources(in: design)
        guard let root = acme.root, let text = design.files[root] else { return tools }
        return [.file(File(authorityRoot, SealedText(text)))] + tools
    }

    /// The configuration for Caddy's first start. Later starts resume the configuration that the agent loaded last.
    private static let empty = """
        { "admin": { "listen": "unix/\(HostPaths.caddySocket)" } }

        """

    /// Trades memory for fewer garbage collections. See docs/internals/edge.md#request-log.
    private static let tuning = """
        [Service]
        Environment=GOGC=300

        """

    private static let unit = """
        [Unit]
        StartLimitIntervalSec=0

        [Service]
        ExecStart=
        ExecStart=/usr/bin/caddy run --environ --resume --config \(settings)
        ExecReload=
        RuntimeDirectory=caddy
        Restart=always
        RestartSec=1

        """
}
