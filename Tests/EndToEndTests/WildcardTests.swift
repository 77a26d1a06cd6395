import FoundationEssentials
import Planning
import Testing

extension EndToEnd.FromOutside {
    @Test func `every host serves a wildcard, and another host orders it when the first is lost`() async throws {
        let lab = try await Labs.shared.weather()
        let site = WildcardSite(lab: lab, cloud: try await Cloud.start(beside: lab), root: try await lab.publicRoot())
        do {
            try await lab.restoring {
                try await site.prepare()
                try await site.deploy()
                let first = try await site.sharedSerial(on: lab.names, otherThan: "")
                #expect(try await site.cloud.state().records.isEmpty)
                try await lab.lab("kill", "kestrel")
                // A missing certificate causes the same order as one that is due for renewal.
                try await lab.on("merlin", "rm -r \(WildcardSite.stored)").expect(0)
                _ = try await site.sharedSerial(on: ["merlin", "osprey"], otherThan: first)
            }
        } catch {
            try? await site.stopServers()
            throw error
        }
        try await site.stopServers()
        try await site.resetHosts()
    }
}

/// A wildcard route whose challenges go to Cloudflare's double.
private struct WildcardSite {
    static let stored = "/var/lib/caddy/trivet/certificates/*/wildcard_.delegated.weather.example"
    static let dropIns = "/etc/systemd/system/trivet-agent.service.d"

    let lab: TestLab
    let cloud: Cloud
    let root: String
    var nameServer: BackgroundProcess { BackgroundProcess(name: "name-server-\(lab.name)") }

    func prepare() async throws {
        let state = "/var/lib/trivet/lab/\(lab.name)/cloudflare/state.json"
        try await nameServer.start(["\(UnderTest.project)/Tests/Doubles/dns/name-server", cloud.address, state])
        try await lab.onAll(
            """
            set -e
            rm -rf \(Self.stored) /var/lib/trivet/lego
            echo '\(cloud.address) ns.weather.example' >> /etc/hosts
            mkdir -p \(Self.dropIns)
            echo '[Service]
            Environment=TRIVET_CLOUDFLARE=http://\(cloud.address):8080 TRIVET_ACME_TAKEOVER=20' > \(Self.dropIns)/dns.conf
            sync \(Self.dropIns)/dns.conf \(Self.dropIns)
            systemctl daemon-reload
            """
        )
    }

    func deploy() async throws {
        let route = "      almanac.weather.example: app:80\n"
        try lab.edit("trivet.yaml", route, route + "      \"*.delegated.weather.example\": app:80\n")
        try lab.edit(
            "trivet.yaml",
            "acme: { ",
            "acme: { dns: { cloudflare: !secret dns, resolver: \(cloud.address) }, "
        )
        try await lab.trivet("secret", "set", "dns", input: "test-token").expect(0)
        try await lab.trivet("apply", "--yes").expect(0)
    }

    /// Waits until the hosts serve the site with the same new certificate, and returns its serial number.
    func sharedSerial(on hosts: [String], otherThan old: String) async throws -> String {
        var serials: Set<String> = []
        try await eventually("\(hosts) serve a new wildcard", within: .seconds(240), every: .seconds(2)) {
            serials = []
            for host in hosts { serials.insert(try await serial(on: host) ?? old) }
            return serials.count == 1 && !serials.contains(old)
        } orSaying: {
            (try? await lab.on(hosts[0], "journalctl -u trivet-agent -o cat | grep certificate | tail").words) ?? ""
        }
        return serials.first ?? old
    }

    private func serial(on host: String) async throws -> String? {
        let address = try lab.host(host).outside
        let options = ["-w", "\n%{certs}\n%{http_code}"]
        let visit = try await lab.visit("https://any.delegated.weather.example/", at: address, root: root, options)
        guard visit.code == 200 else { return nil }
        return visit.body.split(separator: "\n").first { $0.hasPrefix("Serial Number:") }.map { String($0) }
    }

    func stopServers() async throws {
        try await nameServer.stop()
        try await cloud.stop()
    }

    /// Undoes ``prepare()``. The estate must be restored first, or its agents would contact the real Cloudflare.
    func resetHosts() async throws {
        try await lab.onAll(
            """
            rm -rf \(Self.stored) \(Self.dropIns)/dns.conf
            sed -i /ns.weather.example/d /etc/hosts
            systemctl daemon-reload && systemctl restart trivet-agent
            """
        )
        try await lab.becomesWell(within: .seconds(120))
    }
}
