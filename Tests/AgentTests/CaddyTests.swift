import Estate
import Foundation
import Testing

@testable import Systems

struct CaddyTests {
    static let table = RoutingTable(routes: [
        .init(
            host: "weather.example",
            stack: "site",
            service: "site_web",
            upstreams: [
                .init(address: "10.0.0.1", port: 32768, task: "t1", node: "kestrel"),
                .init(address: "10.0.0.2", port: 32770, task: "t2", node: "merlin"),
            ]
        ),
        .init(host: "forum.example", stack: "forum", service: "forum_app", metrics: "/numbers", upstreams: []),
    ])

    @Test func `a certificate is dropped when no route uses it`() {
        func certificates(_ groups: [String]...) -> EdgeCertificates {
            let pairs = groups.map { EdgeCertificates.Pair(names: $0, chain: "chain", key: Secret("key"), until: 1) }
            return EdgeCertificates(pairs: pairs, source: .here)
        }
        let before = certificates(["*.a.test", "x.a.test"], ["b.test"])
        #expect(before.limited(to: ["*.a.test", "c.test"]) == certificates(["*.a.test"]))
    }

    /// The folder's file holds what must come out; `RECORD=1` rewrites it.
    @Test(arguments: [("routes", table), ("empty", RoutingTable())])
    func `Caddy's route configuration matches the golden file`(name: String, table: RoutingTable) throws {
        try Self.check(try CaddyConfiguration.render(table, port: 8080, resolverPort: 9741), "caddy-\(name).json")
    }

    private static func check(_ text: String, _ file: String) throws {
        let path = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Golden/\(file)")
        if ProcessInfo.processInfo.environment["RECORD"] != nil {
            try text.write(to: path, atomically: true, encoding: .utf8)
        }
        #expect(try String(contentsOf: path, encoding: .utf8) == text)
    }

    static let pairs = [
        EdgeCertificates.Pair(names: ["weather.example"], chain: "CHAIN", key: Secret("KEY"), until: 9),
        EdgeCertificates.Pair(names: ["forum.example"], chain: "OWN CHAIN", key: Secret("OWN KEY"), until: 9),
    ]
    static let acme = IngressSettings(
        acme: .init(
            email: "ops@weather.example",
            directory: "https://ca.example/dir",
            root: "/etc/trivet/acme-root.pem"
        ),
        internalNames: ["forum.example"],
        inside: "10.0.0.0/24",
        consoleName: "console.weather.example"
    )

    /// With the certificates of its first day on the host that orders, on another, and behind a tunnel.
    @Test(arguments: [
        ("ordering", acme, EdgeCertificates(pairs: pairs, source: .here)),
        ("following", acme, EdgeCertificates(pairs: pairs, source: .host("10.0.0.2"))),
        (
            "tunnel", IngressSettings(hasTunnel: true, protectedNames: ["forum.example"], inside: "10.0.0.0/24"),
            EdgeCertificates()
        ),
    ])
    func `Caddy's ingress configuration matches the golden file`(
        name: String,
        wayIn: IngressSettings,
        certificates: EdgeCertificates
    ) throws {
        let text = try CaddyConfiguration.render(
            Self.table,
            port: 80,
            resolverPort: 9741,
            wayIn: wayIn,
            certificates: certificates,
            console: "10.77.255.1"
        )
        try Self.check(text, "caddy-\(name).json")
    }

    @Test func `visitors of a paused service are answered at once, and wait for no task`() throws {
        var paused = Self.table
        paused.routes = [paused.routes[0]]
        paused.routes[0].isPaused = true
        let text = try CaddyConfiguration.render(paused, port: 80, resolverPort: 9741)
        #expect(text.contains("weather.example") && !text.contains("dynamic_upstreams"))
        #expect(!text.contains("try_duration"))
    }

    @Test func `a change of tasks does not change Caddy's configuration`() throws {
        var other = Self.table
        other.routes[0].upstreams.removeLast()
        let before = try CaddyConfiguration.render(Self.table, port: 80, resolverPort: 9741)
        #expect(try CaddyConfiguration.render(other, port: 80, resolverPort: 9741) == before)
    }
}

struct EdgeResolverTests {
    static let service: UInt16 = 33
    static let address: UInt16 = 1

    static func query(_ name: String, _ type: UInt16) -> [UInt8] {
        [7, 9, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0]
            + name.split(separator: ".").flatMap { [UInt8($0.utf8.count)] + Array($0.utf8) } + [
                0, 0, UInt8(type), 0, 1,
            ]
    }

    @Test func `a route's tasks come as records with their ports`() throws {
        let query = Self.query("Weather.Example.route.trivet", Self.service)
        let answer = try #require(EdgeResolver.answer(query, from: CaddyTests.table))
        #expect(Array(answer[0..<8]) == [7, 9, 0x85, 0x80, 0, 1, 0, 2])
        let first = Array(answer[query.count...].dropFirst(12).prefix(8))
        #expect(first == [0, 0, 0, 0, 0x80, 0, 8] + Array("1".utf8))
    }

    @Test func `a route without a task resolves to a closed port`() throws {
        let query = Self.query("forum.example.route.trivet", Self.service)
        let answer = try #require(EdgeResolver.answer(query, from: CaddyTests.table))
        #expect(answer[7] == 1)
        #expect(Array(answer[query.count...].dropFirst(16).prefix(2)) == [0, 1])
    }

    @Test func `the name of a host is its address`() throws {
        let query = Self.query("10-0-0-2.host.trivet", Self.address)
        let answer = try #require(EdgeResolver.answer(query, from: RoutingTable()))
        #expect(answer.suffix(6) == [0, 4, 10, 0, 0, 2])
    }

    @Test(arguments: ["nowhere.example.route.trivet", "example.org", "300-0-0-1.host.trivet"])
    func `other names do not exist`(name: String) throws {
        let answer = try #require(EdgeResolver.answer(Self.query(name, Self.address), from: CaddyTests.table))
        #expect(answer[3] & 15 == 3)
        #expect(answer[7] == 0)
    }

    @Test(arguments: [
        [], [UInt8](repeating: 0, count: 12), [7, 9, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 63, 65],
        [UInt8](repeating: 255, count: 60),
    ])
    func `a malformed DNS query gets no response`(query: [UInt8]) {
        #expect(EdgeResolver.answer(query, from: CaddyTests.table) == nil)
    }
}
