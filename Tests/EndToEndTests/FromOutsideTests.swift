import FoundationEssentials
import Hosts
import Planning
import Testing

/// With certificates by ACME, as the example has it.
extension EndToEnd.FromOutside {
    @Test func `every host serves every route over HTTPS, and redirects HTTP to it`() async throws {
        let lab = try await Labs.shared.weather()
        let root = try await lab.publicRoot()
        for (name, path) in TestLab.pages {
            for host in lab.hosts {
                try await eventually("\(name) has a certificate on \(host.host)", within: .seconds(60)) {
                    try await lab.visit("https://\(name)\(path)", at: host.outside, root: root).code == 200
                } orSaying: {
                    (try? await lab.trivet("status", timeout: 30).words) ?? ""
                }
            }
        }
        try await Self.expectVisitorAddress(lab, at: lab.hosts[1].outside, root: root)
        let plain = try await lab.visit("http://weather.example/a?b=c", at: lab.hosts[1].outside, root: root)
        #expect(plain.code == 308)
        #expect(plain.headers.contains("location: https://weather.example/a?b=c"))
        for page in ["metrics", "metrics/"] {
            let metrics = try await lab.visit("https://weather.example/\(page)", at: lab.hosts[2].outside, root: root)
            #expect(metrics.code == 404)
            #expect(metrics.body.contains("private network"))
        }
        try await Self.expectRedirectPathAndLogin(lab, root: root)
        let names = Self.routeNames.map { "\(lab.hosts[0].outside) \($0)\n" }.joined()
        let routes = try await lab.withNames(names, "routes", "--root", root)
        routes.expect(0).says("weather.example", "ACME", lab.hosts[0].outside)
        try await lab.trivet("routes", "--format", "json").expect(0).says("weather.example")
        // Without more the lab's own DNS and authority are asked.
        try await lab.trivet("routes").expect(0).says("weather.example", "ACME", "+\(lab.hosts.count - 1)")
        let nowhere = try await lab.withNames("", "routes", "--root", root, "blog.weather.example")
        nowhere.expect(1).says("does not resolve in DNS", lab.hosts[0].outside)
    }

    @Test func `a local port of the lab's machine serves the sites`() async throws {
        let lab = try await Labs.shared.weather()
        let place = "http://127.0.0.1:\(8000 + lab.number)/"
        let page = try await Shell.run(Command("curl", ["-sS", "-m", "15", "-H", "Host: weather.example", place]))
        #expect(page.output.contains("The weather on the roof"), "\(page.output) \(page.errors)")
    }

    @Test func `WordPress logs in and redirects correctly behind the edge`() async throws {
        let lab = try await Labs.shared.weather()
        try await Self.logIn(lab, at: lab.hosts[1].outside, root: try await lab.publicRoot())
    }

    @Test func `status shows why a certificate was refused, and other routes are still served`() async throws {
        let lab = try await Labs.shared.weather()
        try await lab.restoring {
            try lab.edit(
                "trivet.yaml",
                "      almanac.weather.example: app:80\n",
                "      almanac.weather.example: app:80\n      refused.example: app:80\n"
            )
            try await lab.trivet("apply", "--yes").expect(0).says("refused.example has no certificate yet").doesNotSay(
                "Done."
            )
            try await eventually("status quotes the authority", within: .seconds(60)) {
                try await lab.trivet("status", timeout: 30).words.contains("no certificate for refused.example yet: ")
            } orSaying: {
                (try? await lab.on("kestrel", "journalctl -u caddy -o cat -n 20").words) ?? ""
            }
            let root = try await lab.publicRoot()
            #expect(try await lab.visit("https://weather.example/", at: lab.hosts[0].outside, root: root).code == 200)
            #expect(try await lab.visit("http://refused.example/", at: lab.hosts[0].outside, root: root).code == 308)
        }
    }

    /// The almanac's Apache logs `X-Forwarded-For`, which the edge copies from `X-Real-IP`.
    private static func expectVisitorAddress(_ lab: TestLab, at address: String, root: String) async throws {
        let path = "/?visit=\(UUID().uuidString)"
        let options = [
            "-H", "X-Real-IP: 203.0.113.66", "-H", "X-Forwarded-For: 203.0.113.66", "-w", "\n%{local_ip}\n%{http_code}",
        ]
        let visit = try await lab.visit("https://almanac.weather.example\(path)", at: address, root: root, options)
        try #require(visit.code == 200, "\(visit.headers) \(visit.problem)")
        let own = String(visit.body.split(separator: "\n").dropLast().last ?? "unknown")
        try await eventually("the almanac logs the visitor as \(own)", within: .seconds(10)) {
            let log = try await lab.trivet("logs", "almanac_app", "--tail", "50").output
            return log.contains("\(own) \"GET \(path)") && !log.contains("203.0.113.66")
        } orSaying: {
            (try? await lab.trivet("logs", "almanac_app", "--tail", "20").words) ?? ""
        }
    }

    static func logIn(_ lab: TestLab, at address: String, root: String) async throws {
        let site = "https://blog.weather.example"
        let closed = try await lab.visit("\(site)/wp-admin/", at: address, root: root)
        #expect(closed.code == 302, "\(closed.headers)")
        #expect(closed.headers.contains("location: \(site)/wp-login.php"), "\(closed.headers)")
        let form = [
            "-b", "wordpress_test_cookie=WP%20Cookie%20check", "--data-urlencode", "log=admin",
            "--data-urlencode", "pwd=blog-admin-of-the-tests",
        ]
        let open = try await lab.visit("\(site)/wp-login.php", at: address, root: root, form)
        #expect(open.code == 302, "\(open.headers)")
        #expect(open.headers.contains("location: \(site)/wp-admin/"), "\(open.headers)")
        // Sent over HTTPS alone: it knows how it was asked.
        #expect(open.headers.contains("wordpress_sec_"), "\(open.headers)")
    }
}

/// Behind Cloudflare, whose stand-in is `Tests/Doubles/cloudflare`.
extension EndToEnd.FromOutside {
    @Test func `an estate moves behind Cloudflare with no port open, and leaves it again`() async throws {
        let lab = try await Labs.shared.weather()
        let cloud = try await Cloud.start(beside: lab)
        do {
            try await lab.restoring {
                try await cloud.moveIn()
                try await eventually("visitors are served", within: .seconds(20)) { try await cloud.serves() }
                try await Self.logIn(lab, at: cloud.address, root: cloud.root)
                try await Self.expectVisitorAddress(lab, at: cloud.address, root: cloud.root)
                #expect(try await cloud.visit("https://weather.example/metrics").code == 404)
                let open = try await EndToEnd.Serving.scan(
                    lab.hosts.map(\.outside),
                    from: "198.18.\(lab.number).254",
                    over: "tl\(lab.number)-out"
                )
                #expect(open == Dictionary(uniqueKeysWithValues: lab.hosts.map { ($0.outside, ["22"]) }))
                try await Self.expectRedirectOfPlainHTTP(lab)
                try await Self.secondApply(cloud)
                try await Self.newRoute(cloud)
                try await Self.deadCaddy(cloud)
                try await Self.rotation(cloud)
                try await Self.leaving(cloud)
            }
        } catch {
            try? await cloud.stop()
            throw error
        }
        try await cloud.stop()
    }

    private static var routeNames: [String] { TestLab.pages.map { $0.0 } + ["www.weather.example"] }

    private static func expectRedirectPathAndLogin(_ lab: TestLab, root: String) async throws {
        for host in lab.hosts {
            try await eventually("www redirects over HTTPS on \(host.host)", within: .seconds(60)) {
                let visit = try await lab.visit("https://www.weather.example/a?b=c", at: host.outside, root: root)
                return visit.code == 308 && visit.headers.contains("location: https://weather.example/a?b=c")
            }
        }
        let address = lab.hosts[0].outside
        let station = try await lab.visit("https://weather.example/api/healthz", at: address, root: root)
        #expect(station.body.contains("\"healthy\""), "\(station.body)")
        let installer = try await lab.visit(
            "https://blog.weather.example/wp-admin/install.php",
            at: address,
            root: root
        )
        #expect(installer.code == 401, "\(installer.headers)")
    }

    /// Sends what the connector sends for a visitor of an `http://` address.
    private static func expectRedirectOfPlainHTTP(_ lab: TestLab) async throws {
        let curl = "curl -si --noproxy '*' -H 'Host: weather.example' -H 'X-Forwarded-Proto: http' 127.0.0.1/a"
        try await lab.on("kestrel", curl).expect(0).says("308", "Location: https://weather.example/a")
    }

    private static func secondApply(_ cloud: Cloud) async throws {
        let before = try await cloud.writes()
        try await cloud.trivet("apply", "--yes").expect(0).says("Nothing to do")
        #expect(try await cloud.writes() == before)
    }

    private static func newRoute(_ cloud: Cloud) async throws {
        try cloud.lab.edit(
            "trivet.yaml",
            "      almanac.weather.example: app:80\n",
            "      almanac.weather.example: app:80\n      sun.weather.example: app:80\n"
        )
        try await cloud.trivet("deploy", "almanac", "--yes").expect(0).says("sun.weather.example → this estate")
        try await eventually("the new name is served", within: .seconds(10)) {
            try await cloud.visit("https://sun.weather.example/").code == 200
        }
        let names =
            routeNames.map { "\(cloud.address) \($0)\n" }.joined() + "\(cloud.address) sun.weather.example\n"
        try await cloud.lab.withNames(names, "routes", "--root", cloud.root).expect(0).says("Cloudflare")
    }

    /// Its connector is connected as ever, so the agent takes it away.
    private static func deadCaddy(_ cloud: Cloud) async throws {
        try await cloud.lab.on("merlin", "systemctl stop caddy").expect(0)
        try await eventually("merlin's connector is stopped", within: .seconds(20)) {
            try await !cloud.lab.isActive("trivet-tunnel.service", on: "merlin")
        }
        for _ in 1...10 { #expect(try await cloud.serves()) }
        try await cloud.lab.trivet("status", timeout: 30).expect(1).says("merlin")
        try await cloud.lab.on("merlin", "systemctl start caddy").expect(0)
        try await eventually("it runs again", within: .seconds(20)) {
            try await cloud.lab.isActive("trivet-tunnel.service", on: "merlin")
        }
    }

    private static func rotation(_ cloud: Cloud) async throws {
        let old = try await cloud.lab.on("kestrel", "cat /etc/trivet/tunnel/token").output
        try await cloud.trivet("edge", "rotate", "--yes").expect(0)
        for host in cloud.lab.names {
            #expect(try await cloud.lab.on(host, "cat /etc/trivet/tunnel/token").output != old)
        }
        try await eventually("visitors are served", within: .seconds(20)) { try await cloud.serves() }
        try await cloud.trivet("plan", "--exit-code").expect(0)
    }

    private static func leaving(_ cloud: Cloud) async throws {
        try cloud.lab.edit("trivet.yaml", "zones: [weather.example]", "zones: []")
        // Without HTTPS nobody could log in there.
        try cloud.lab.edit("trivet.yaml", "console: { name: console.weather.example }", "")
        try cloud.lab.edit("trivet.yaml", ", login: [admin]", "")
        try await cloud.trivet("apply", "--yes").expect(0).says("delete the tunnel")
        let state = try await cloud.state()
        #expect(state.records.isEmpty)
        #expect(state.tunnels.allSatisfy { $0.deleted_at != nil })
        try await cloud.lab.onAll("! systemctl is-active trivet-tunnel.service")
    }
}

/// Cloudflare's stand-in beside a lab.
struct Cloud {
    struct State: Decodable {
        struct Record: Decodable { var name, content: String }
        struct Tunnel: Decodable { var deleted_at: String? }
        var records: [Record]
        var tunnels: [Tunnel]
    }

    private struct Control: Decodable {
        struct Write: Decodable {}
        var state: State
        var writes: [Write]
    }

    let lab: TestLab
    let address: String
    var root: String { "/var/lib/trivet/lab/\(lab.name)/cloudflare/ca.pem" }

    private static let program = "\(UnderTest.project)/Tests/Doubles/cloudflare/lab"

    static func start(beside lab: TestLab) async throws -> Cloud {
        let command = Command(program, ["start", lab.name], environment: TestLab.surroundings(lab.name), timeout: 60)
        return Cloud(lab: lab, address: try await Shell.check(command).output.filter { !$0.isNewline })
    }

    func stop() async throws {
        try await Shell.check(
            Command(Self.program, ["stop", lab.name], environment: TestLab.surroundings(lab.name), timeout: 60)
        )
    }

    /// In place of the way in that the estate has.
    func moveIn() async throws {
        let lines = try lab.read("trivet.yaml").split(separator: "\n", omittingEmptySubsequences: false)
        let edge = """
            edge:
              cloudflare:
                account: 699d98642c564d2e855e9661899b7252
                zones: [weather.example]
                token: !secret cloudflare
            """
        let rest = lines.filter { !$0.hasPrefix("  acme:") }
        try lab.write("trivet.yaml", rest.map { $0.hasPrefix("edge:") ? edge : String($0) }.joined(separator: "\n"))
        try await lab.trivet("secret", "set", "cloudflare", input: "test-token").expect(0)
        try await trivet("apply", "--yes").expect(0).says("create the tunnel", "weather.example → this estate")
    }

    func trivet(_ arguments: String...) async throws -> CommandResult {
        let environment = ["TRIVET_CLOUDFLARE": "http://\(address):8080"]
        return try await lab.run(arguments, environment: environment)
    }

    func visit(_ url: String) async throws -> Visit { try await lab.visit(url, at: address, root: root) }

    func serves() async throws -> Bool {
        for (name, path) in TestLab.pages {
            guard try await visit("https://\(name)\(path)").code == 200 else { return false }
        }
        return true
    }

    func writes() async throws -> Int { try await control().writes.count }
    func state() async throws -> State { try await control().state }

    private func control() async throws -> Control {
        let result = try await Shell.check(Command("curl", ["-s", "http://\(address):8080/control"]))
        return try JSONDecoder().decode(Control.self, from: Data(result.output.utf8))
    }
}
