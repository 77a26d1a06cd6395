import Escaping
import Estate
import Testing

@testable import Agent
@testable import Systems

@Suite struct `An operator's link` {
    private static func access(at now: Int = 0, key: String = "key") -> OperatorAccess {
        OperatorAccess(seal: TokenSigner(key: Secret(key)), now: now)
    }

    private let links: [OperatorLink]

    init() {
        let routes = ["blog.example", "blog.example/api", "open.example", "*.pages.example"]
        var table = RoutingTable(
            routes: routes.map { .init(host: $0, stack: "blog", service: "blog_web", upstreams: []) }
        )
        for route in routes where route != "open.example" {
            table.rules.routes[route, default: .init()].isUnpublished = true
        }
        links = Self.access().links(in: table)
    }

    private func key(_ index: Int) -> String { links[index].url.bytes(after: "key=") ?? "" }

    @Test func `opens only its own name, for an hour, and with the estate's key`() throws {
        #expect(links.count == 2 && links[1].url.hasPrefix("https://blog.example/.trivet/open?key="))
        let pass = try #require(Self.access(at: 3599).pass(for: "blog.example", key: key(1)))
        #expect(Self.access(at: 86400).admits(pass, to: "blog.example"))
        #expect(!Self.access(at: 8 * 86400).admits(pass, to: "blog.example"))
        #expect(!Self.access().admits(pass, to: "shop.example") && !Self.access().admits(key(1), to: "blog.example"))
        #expect(Self.access(at: 3600).pass(for: "blog.example", key: key(1)) == nil)
        #expect(Self.access(key: "another").pass(for: "blog.example", key: key(1)) == nil)
        #expect(Self.access().pass(for: "shop.example", key: key(1)) == nil)
    }

    @Test func `to a wildcard route opens each of its names`() {
        #expect(Self.access().pass(for: "ann.pages.example", key: key(0)) != nil)
        #expect(Self.access().pass(for: "blog.example", key: key(0)) == nil)
    }
}
