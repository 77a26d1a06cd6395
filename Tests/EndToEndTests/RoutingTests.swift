import FoundationEssentials
import Hosts
import Planning
import Testing

extension EndToEnd.Routing {
    @Test func `every host serves a path, a redirect, an international name and an outside server`() async throws {
        let lab = try await Labs.shared.weather()
        let directory = "/var/lib/trivet/lab/\(lab.name)/outside"
        try HostFile.makeDirectory(directory)
        try lab.write("../outside/note.txt", "served outside the estate\n")
        let server = BackgroundProcess(name: "outside-\(lab.name)")
        try await server.start(["python3", "-m", "http.server", "-b", lab.internet, "-d", directory, "8471"])
        do {
            try await lab.restoring {
                try Self.addRoutes(to: lab, outside: "http://\(lab.internet):8471")
                try await lab.trivet("plan", "--exit-code").expect(3).says("closes the open WebSockets of all routes")
                try await lab.trivet("apply", "--yes").expect(0)
                try await Self.expectAddedRoutes(on: lab)
                try await lab.trivet("apply", "--yes").expect(0).says("Nothing to do").doesNotSay("WebSockets")
            }
        } catch {
            try? await server.stop()
            throw error
        }
        try await server.stop()
    }

    @Test func `a maintenance page comes and goes on every host without a reload of Caddy`() async throws {
        let lab = try await Labs.shared.weather()
        let root = try await lab.publicRoot()
        // A certificate that arrives reloads Caddy too.
        for (name, path) in TestLab.pages { try await lab.waitForStatus(200, of: "https://\(name)\(path)", root: root) }
        try await lab.waitForStatus(308, of: "https://www.weather.example/", root: root)
        try await lab.waitForStatus(401, of: "https://console.weather.example/", root: root)
        let before = try await Self.caddyLoads(on: lab)
        do {
            try await lab.trivet("maintenance", "on", "weather.example", "--message", "Back at ten.").expect(0)
            try await Self.expectMaintenance(on: lab, root: root)
        } catch {
            Issue.record(error)
        }
        try await lab.trivet("maintenance", "off", "weather.example").expect(0)
        try await lab.expectToServe()
        let after = try await Self.caddyLoads(on: lab)
        #expect(after == before)
    }

    private static func addRoutes(to lab: TestLab, outside: String) throws {
        let ofStack = """
                  almanac.weather.example: app:80
                  weather.example/sun: { to: app:80, strip: true }
                  wetter-münchen.example: app:80
            """
        try lab.edit("trivet.yaml", "      almanac.weather.example: app:80", ofStack)
        let ofEdge = """
                weather.example/old: { redirect: almanac.weather.example, temporary: true }
                archive.weather.example: { to: "\(outside)" }
            """
        try lab.edit("trivet.yaml", "\n  routes:\n", "\n  routes:\n\(ofEdge)\n")
    }

    private static func expectAddedRoutes(on lab: TestLab) async throws {
        let root = try await lab.publicRoot()
        let pages: [(url: String, status: Int, text: String)] = [
            ("weather.example/sun", 200, "\"sunrise\""),
            // The almanac reports its health only if it receives exactly `/healthz`.
            ("weather.example/sun/healthz", 200, "{\"healthy\":true}"),
            ("weather.example/", 200, "The weather on the roof"),
            ("weather.example/old/a?b=c", 307, "location: https://almanac.weather.example/a?b=c"),
            ("xn--wetter-mnchen-3ob.example/", 200, "\"sunrise\""),
            ("archive.weather.example/note.txt", 200, "served outside the estate"),
        ]
        for page in pages {
            try await lab.waitForStatus(page.status, of: "https://\(page.url)", root: root, containing: page.text)
        }
    }

    private static func expectMaintenance(on lab: TestLab, root: String) async throws {
        for host in lab.hosts {
            for path in ["/", "/api/healthz"] {
                let closed = try await lab.ask("weather.example", path: path, edge: host.host)
                #expect(closed.code == 503, "\(path) on \(host.host)")
                #expect(closed.body.contains("Back at ten."), "\(path) on \(host.host)")
            }
            #expect(try await lab.ask("almanac.weather.example", edge: host.host).code == 200)
            // This machine's address is in `network.admin`.
            let admin = try await lab.visit("https://weather.example/", at: host.outside, root: root)
            #expect(admin.code == 200, "\(host.host): \(admin)")
        }
        try await lab.trivet("maintenance", "list").expect(0).says("weather.example")
    }

    /// Returns each agent's counter of the configurations that it has loaded into Caddy.
    private static func caddyLoads(on lab: TestLab) async throws -> [String] {
        let metrics = "curl -s --unix-socket /run/trivet/agent.sock http://agent/metrics"
        let script = "\(metrics) | grep ^trivet_agent_edge_loads_total"
        var counters: [String] = []
        for host in lab.names { counters.append(try await lab.on(host, script).expect(0).output) }
        return counters
    }
}

extension TestLab {
    /// Waits until every host gives a visitor this status, with the text in the headers or the body.
    func waitForStatus(_ status: Int, of url: String, root: String, containing text: String? = nil) async throws {
        for host in hosts {
            var response = ""
            try await eventually("\(url) gives \(status) \(text ?? "") on \(host.host)", within: .seconds(90)) {
                let page = try await visit(url, at: host.outside, root: root)
                response = "\(page.headers)\n\(page.body)\n\(page.problem)"
                if let text, !response.contains(text) { return false }
                return page.code == status
            } orSaying: {
                response
            }
        }
    }
}
