import FoundationEssentials
import Testing

@testable import Estate
@testable import Systems

@Suite struct IngressSettingsTests {
    static let hosts = ["osprey", "kestrel", "merlin"]

    @Test func `the first host by name orders certificates until it has been silent for ten minutes`() {
        var selector = ACMEHostSelector()
        #expect(selector.next(hosts: Self.hosts, silent: [], now: .zero) == "kestrel")
        #expect(selector.next(hosts: Self.hosts, silent: ["kestrel"], now: .seconds(5)) == "kestrel")
        #expect(selector.next(hosts: Self.hosts, silent: ["kestrel"], now: .seconds(604)) == "kestrel")
        #expect(selector.next(hosts: Self.hosts, silent: ["kestrel"], now: .seconds(605)) == "merlin")
        #expect(selector.next(hosts: Self.hosts, silent: [], now: .seconds(700)) == "kestrel")
    }

    @Test func `a response from the ordering host resets its timeout`() {
        var selector = ACMEHostSelector()
        _ = selector.next(hosts: Self.hosts, silent: ["kestrel"], now: .zero)
        _ = selector.next(hosts: Self.hosts, silent: [], now: .seconds(300))
        #expect(selector.next(hosts: Self.hosts, silent: ["kestrel"], now: .seconds(700)) == "kestrel")
    }

    @Test func `a single host always orders the certificates`() {
        var selector = ACMEHostSelector()
        #expect(selector.next(hosts: ["kestrel"], silent: ["kestrel"], now: .seconds(9000)) == "kestrel")
    }

    @Test(arguments: [
        ("https://acme-v02.api.letsencrypt.org/directory", "acme-v02.api.letsencrypt.org-directory"),
        ("https://198.18.1.254:14000/dir", "198.18.1.254-14000-dir"),
    ])
    func `an authority's storage directory has the name that Caddy uses`(directory: String, place: String) {
        #expect(IngressSettings.ACME(email: "", directory: directory).storeName == place)
    }

    @Test func `a connector is stopped when Caddy is silent twice, and started when it answers twice`() {
        var gate = ConnectorGate()
        let looks = [true, true, true, false, true, false, false, false, true, true]
        let actions = looks.map { gate.next(caddyAnswers: $0) }
        #expect(actions == [nil, .start, nil, nil, nil, nil, .stop, nil, nil, .start])
    }

    @Test func `a failed attempt to stop the connector is repeated`() {
        var gate = ConnectorGate()
        _ = gate.next(caddyAnswers: false)
        #expect(gate.next(caddyAnswers: false) == .stop)
        gate.failed()
        _ = gate.next(caddyAnswers: false)
        #expect(gate.next(caddyAnswers: false) == .stop)
    }
}

struct CertificateLifetimeTests {
    static let hour = 3600

    /// Caddy renews with a third left: 30 days of 90, 8 hours of 24.
    @Test(
        arguments: [
            (90 * 24, 23 * 24, nil), (90 * 24, 22 * 24, "expires in 22 days"), (24, 7, nil),
            (24, 5, "expires in 5 hours"),
            (24, 0, "has expired"), (24, -9, "has expired"),
        ] as [(Int, Int, String?)]
    )
    func `a certificate is late when less than a quarter of its own lifetime is left`(
        whole: Int,
        left: Int,
        words: String?
    ) {
        let lifetime = CertificateLifetime(from: 0, until: whole * Self.hour)
        #expect(lifetime.ending(now: (whole - left) * Self.hour) == words)
    }
}

@Suite struct RouteReportTests {
    static let host = Host(
        name: "kestrel",
        ssh: .remote(user: "root", host: "203.0.113.11", port: 22),
        address: "10.0.0.2"
    )
    static let route = RouteStatus(host: "weather.example", service: "site_web", upstreams: 2)
    static let certificate = EdgeStatus.Certificate(name: "weather.example", until: Date(timeIntervalSince1970: 9))

    private func estate(_ edge: EdgeSpec) -> Estate { Estate(name: "x", hosts: [Self.host], edge: edge) }
    private func report(_ edge: EdgeSpec, edges: [EdgeStatus] = [], look: RouteReport.ExternalProbe?) -> RouteReport {
        RouteReport(Self.route, of: estate(edge), edges: edges, look: look)
    }

    private static let acme = EdgeSpec(acme: ACMESpec(email: "ops@weather.example"))
    private static let tunnel = EdgeSpec(
        cloudflare: CloudflareSpec(account: "a", zones: ["weather.example"], token: SecretReference("cloudflare"))
    )

    @Test func `a route that works has no problem`() {
        let look = RouteReport.ExternalProbe(addresses: ["203.0.113.11"], answers: ["203.0.113.11": 200])
        let edges = [EdgeStatus(host: "kestrel", certificates: [Self.certificate])]
        let report = report(Self.acme, edges: edges, look: look)
        #expect(report.problems == [])
        #expect(report.way == .certificate)
        #expect(report.answer == 200)
        #expect(report.until == Self.certificate.until)
    }

    @Test func `a site is opened by HTTPS wherever it has a certificate`() {
        #expect(RouteReport.site("weather.example", in: Self.acme) == "https://weather.example/")
        #expect(RouteReport.site("a.internal", in: EdgeSpec(internalNames: ["a.internal"])) == "https://a.internal/")
        #expect(RouteReport.site("weather.example", in: EdgeSpec()) == "http://weather.example/")
        #expect(RouteReport.site("weather.example", in: EdgeSpec(port: 8080)) == "http://weather.example:8080/")
    }

    @Test func `a name that does not resolve is reported with the record to create`() {
        let report = report(
            Self.acme,
            edges: [EdgeStatus(host: "kestrel", certificates: [Self.certificate])],
            look: .init()
        )
        #expect(report.problems == ["the name does not resolve in DNS: create an A record that points to 203.0.113.11"])
        #expect(self.report(Self.tunnel, look: .init()).problems.first?.contains("run `trivet apply`") == true)
    }

    @Test func `a missing DNS record is reported instead of the missing certificate`() {
        let report = report(Self.acme, edges: [EdgeStatus(host: "kestrel")], look: .init())
        #expect(report.problems == ["the name does not resolve in DNS: create an A record that points to 203.0.113.11"])
    }

    @Test func `the suggested DNS record never uses a private address`() {
        var estate = estate(Self.acme)
        estate.network.privateRange = AddressRange("203.0.113.0/24")
        #expect(IngressSettings.missingRecord(to: estate.publicAddresses).hasSuffix("to the hosts' public addresses"))
    }

    @Test func `every failure between the visitor and the service is reported`() {
        let look = RouteReport.ExternalProbe(
            addresses: ["203.0.113.11", "203.0.113.12"],
            answers: ["203.0.113.11": 503],
            failures: ["203.0.113.12": "connection refused"]
        )
        let edges = [EdgeStatus(host: "kestrel"), EdgeStatus(host: "merlin", problem: "Caddy does not respond")]
        let problems = report(Self.acme, edges: edges, look: look).problems
        #expect(
            problems == [
                "203.0.113.11 responds with 503", "no response from 203.0.113.12: connection refused",
                "no certificate on kestrel: see `trivet status` for the certificate authority's error",
                "the edge on merlin: Caddy does not respond",
            ]
        )
    }

    @Test(arguments: [
        (tunnel, RouteReport.Way.tunnel), (acme, .certificate), (EdgeSpec(), .inside),
        (EdgeSpec(internalNames: ["weather.example"]), .own),
    ])
    func `a route's kind of ingress follows from the edge settings`(edge: EdgeSpec, way: RouteReport.Way) {
        #expect(RouteReport.way(of: "weather.example", in: edge) == way)
    }

    @Test func `a name of the machine itself needs neither a record nor a certificate`() {
        #expect(RouteReport.way(of: "blog.localhost", in: Self.acme) == .inside)
    }
}
