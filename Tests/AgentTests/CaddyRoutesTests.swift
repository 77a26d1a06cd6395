import Hosts
import Planning
import TestSupport
import Testing

@testable import Estate
@testable import Systems

/// The Caddy programs of this machine's Debian release and of the other supported one.
enum DebianCaddy {
    static let programs: [String] = ["usr", "other/usr"].map { "\(Project.root)/.build/tools/\($0)/bin/caddy" }
    static var isFetched: Bool { programs.allSatisfy { HostFile.exists($0) } }
}

extension RoutingTable {
    fileprivate mutating func add(
        _ key: String,
        hasService: Bool = true,
        _ change: (inout RouteOptions) -> Void = { _ in }
    ) {
        var options = RouteOptions()
        change(&options)
        if options != RouteOptions() { rules.routes[key] = options }
        guard hasService, options.needsService else { return }
        var route = Route(host: key, stack: "site", service: "web", metrics: "/numbers", upstreams: [])
        route.isPaused = key == "paused.example"
        routes.append(route)
    }
}

@Suite(.patientTimeouts) struct CaddyRoutesTests {
    private static var table: RoutingTable {
        var table = RoutingTable()
        table.add("*.try.example") { $0.headers = ["X-Route": "wildcard"] }
        for key in [
            "site.example", "one.try.example/only", "closed.example", "paused.example", "login.example/restored",
            "part.example", "second.example/hooks", "private.example", "protected.example",
        ] { table.add(key) }
        table.add("site.example/api") { $0.headers = ["X-Route": "api"] }
        table.add("site.example/api/maps") { $0.stripsPath = true }
        table.add("site.example/api/admin", hasService: false) { $0.login = [] }
        table.add("part.example/admin") { $0.allow = ["198.51.100.0/24"] }
        table.add("second.example/files") { $0.stripsPath = true }
        table.add("slow.example") { $0.timeoutSeconds = 15 }
        table.add("www.example") { $0.redirect = .init(target: "site.example") }
        table.add("www.example/old") { $0.redirect = .init(target: "https://new.example/New", isTemporary: true) }
        table.add("www.example/.well-known/carddav") {
            $0.redirect = .init(target: "site.example/remote.php/dav")
            $0.redirect?.endsInSlash = true
        }
        table.add("allow.example") { $0.allow = ["198.51.100.0/24", "2001:db8::/32", "127.0.0.8/32"] }
        table.add("login.example") {
            $0.login = ["ann"]
            $0.openPaths = ["/hooks"]
        }
        table.add("login.example/hooks/admin", hasService: false) { $0.login = [] }
        table.add("git.example") {
            $0.login = ["ann"]
            $0.openPaths = ["/*/*/info/refs", "/*/*.git"]
        }
        table.add("options.example") {
            $0.headers = ["X-Route": #"{env.HOME} \{a\}"#]
            $0.removedHeaders = ["Server"]
            $0.hstsSeconds = 60
            $0.uploadBytes = 4
            $0.compresses = true
        }
        table.add("station.example") { $0.servesHTTP = true }
        table.add("station.example/admin", hasService: false) { $0.login = [] }
        table.add("site.example/upload.php") { $0.servesHTTP = true }
        addOtherProtocols(to: &table)
        return table
    }

    private static func addOtherProtocols(to table: inout RoutingTable) {
        table.add("grpc.example") { $0.scheme = .h2c }
        let trusts: [String: RouteOptions.Trust] = [
            "tls.example": .roots(certificates: ["ROOT"], name: "nas.lan"), "nas.example": .any,
            "untrusted.example": .roots(certificates: ["ROOT"], name: "other.lan"),
        ]
        for (key, trust) in trusts {
            table.add(key) {
                $0.scheme = .https
                $0.trust = trust
                if key != "tls.example" { $0.outside = .init(host: "outside.invalid", port: 18083) }
            }
        }
    }

    private static func render(_ table: RoutingTable) throws -> String {
        var wayIn = IngressSettings(hasTunnel: true, consoleName: "console.try.example")
        wayIn.inside = "127.0.0.7/32"
        wayIn.internalNames = ["private.example"]
        wayIn.protectedNames = (1...100).map { "n\($0).example" } + ["protected.example"]
        wayIn.admin = ["192.0.2.0/24", "0.0.0.0/0"]
        return try CaddyConfiguration.render(table, port: 80, resolverPort: 1, wayIn: wayIn, forwardedStacks: ["site"])
    }

    /// The requests and their responses are in Tests/Doubles/edge/cases.txt.
    @Test(.enabled(if: DebianCaddy.isFetched, "scripts/test fetches caddy"), arguments: DebianCaddy.programs)
    func `Caddy gives every request the response that its route demands`(caddy: String) async throws {
        let missing = EdgePages.errorFile(status: 404)
        let closed = EdgePages.maintenanceFile(route: "closed.example")
        let directory = try ScratchDirectory([
            "\(missing).html": "<p>Missing {env.HOME}", "\(missing).txt": "Missing",
            "\(closed).html": "<p>Back at ten", "\(closed).txt": "Back at ten",
        ])
        let script = "\(Project.root)/Tests/Doubles/edge/check"
        let text = try Self.render(Self.table)
        let result = try await Shell.run(
            Command(script, [caddy, directory.path, "\(closed).html"], input: text, timeout: 1800)
        )
        #expect(result.succeeded, "\(result.output)\(result.errors)")
        withExtendedLifetime(directory) {}
    }

    @Test func `people, groups and the page template change without a reload`() throws {
        var table = Self.table
        let before = try Self.render(table)
        table.rules.routes["login.example"]?.login = ["trustees"]
        table.rules.groups = ["trustees": ["bob"]]
        table.rules.page = "<p>{{message}}"
        #expect(try Self.render(table) == before)
    }
}
