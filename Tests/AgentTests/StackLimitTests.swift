import EngineTypes
import Foundation
import Planning
import Platform
import Systems
import Testing

/// How a limit is stored and replicated, and what it still allows after the estate has changed.
@Suite struct StackLimitTests {
    /// The record as an agent of `323c537a` reads and rewrites it.
    private struct OlderUsers: Codable {
        var devices: [String: ConsoleUsers.Device]
        var guests: [String: ConsoleUsers.Device]?
        var rounds: [String: Int]
        var answered: [String: Int]
    }

    private let phone = ConsoleUsers.Device(
        person: "eve",
        role: .guest,
        key: "k",
        link: ConsoleUsers.limitedLinkPrefix + "1",
        added: 1
    )
    private let scope = StackScope(
        LimitedEstate.limit("site"),
        services: LimitedEstate.services,
        routes: LimitedEstate.routes
    )

    private func users(_ limit: StackLimit, now: Int = 10) -> ConsoleUsers {
        var users = ConsoleUsers()
        users.setLimit(limit, of: "eve", now: now)
        users.add(phone, id: "phone")
        return users
    }

    @Test func `an older agent takes a limited user for a guest, and its rewritten record widens nothing`() throws {
        let stored: ConsoleUsers = users(LimitedEstate.limit("site"))
        let older = try JSONDecoder().decode(OlderUsers.self, from: JSONEncoder().encode(stored))
        #expect(older.devices.isEmpty)
        #expect(older.guests?["phone"]?.role == .guest)
        var rewritten = try JSONDecoder().decode(ConsoleUsers.self, from: JSONEncoder().encode(older))
        #expect(rewritten.limit(of: phone) == nil)
        rewritten.merge(stored)
        #expect(rewritten == stored)
    }

    @Test func `the newer limit wins, and two of the same moment allow only what both allow`() {
        let wide: ConsoleUsers = users(LimitedEstate.limit("site", "forum"))
        var newer = wide
        newer.setLimit(LimitedEstate.limit("forum"), of: "eve", now: 5)
        newer.merge(wide)
        #expect(newer.limit(of: phone)?.summary(among: nil) == "forum")
        var tied: ConsoleUsers = users(LimitedEstate.limit("site", "site-2", isReadOnly: true))
        tied.merge(wide)
        #expect(tied.limit(of: phone)?.summary(among: nil) == "site")
        #expect(tied.limit(of: phone)?.role == .view)
    }

    @Test func `nobody is invited both with and without a limit, until they are removed`() {
        var all: ConsoleUsers = users(LimitedEstate.limit("site"))
        all.add(ConsoleUsers.Device(person: "ann", role: .view, key: "k", link: "2", added: 1), id: "laptop")
        #expect(all.rounds["eve"] == 1, "the first limit revokes earlier invitations")
        #expect(all.obstacle(toInviting: "eve", withLimit: true) == nil)
        #expect(all.obstacle(toInviting: "eve", withLimit: false) != nil)
        #expect(all.obstacle(toInviting: "ann", withLimit: true) != nil)
        all.remove("eve")
        #expect(all.obstacle(toInviting: "eve", withLimit: false) == nil)
        let guest = ConsoleUsers.Device(person: "eve", role: .guest, key: "k", link: "3", added: 2)
        #expect(all.limit(of: guest) == nil)
    }

    @Test func `a stack that takes the name of a removed one is not granted`() {
        let successor = ServiceStatus(id: "new", stack: "site", service: "web", image: "x", running: 1, desired: 1)
        let limit: StackLimit = LimitedEstate.limit("site")
        let after = StackScope(limit, services: [successor], routes: LimitedEstate.routes)
        #expect(after.limited(LimitedEstate.status).services.isEmpty)
        #expect(
            !after.allows(ConsoleCommandRequest(session: "", words: ["service", "pause", "--", "site_web"]), jobs: [])
        )
        #expect(limit.summary(among: [successor]) == "site (removed)")
    }

    @Test func `only deployed stacks can be granted, and all unknown names are reported`() throws {
        let json = """
            [{"ID": "a", "CreatedAt": "1970-01-01T00:16:40.5Z",
              "Spec": {"Name": "site_web", "Labels": {"com.docker.stack.namespace": "site"}}}]
            """
        let services = try JSONDecoder().decode([Docker.Service].self, from: Data(json.utf8))
        let limit = try StackLimit.granting(["site", "site"], isReadOnly: false, among: services)
        #expect(limit.stacks == ["site": StackLimit.Grant(services: ["a"], since: 1000)])
        let failure = #expect(throws: Planning.Failure.self) {
            try StackLimit.granting(["site", "blog", "wiki"], isReadOnly: false, among: services)
        }
        let message: String = failure?.what ?? ""
        #expect(message.contains("blog") && message.contains("wiki"))
    }

    @Test(arguments: [
        "waits for forum.", "site_b_web.1.abc failed", "the volume `site-2_data`", "https://forum.example/x: 500",
        "www.example/taboo is down",
    ])
    func `a message that names another stack is withheld`(message: String) {
        #expect(scope.screened(message) == StackScope.withheld)
    }

    @Test(arguments: ["site_b.1.abc exited", "www.example/ responded with 500", "the volume site_pages is full"])
    func `a message about the user's own stack stays`(message: String) {
        #expect(scope.screened(message) == message)
    }

    @Test func `the only queries that run plot the traffic of the user's own routes`() {
        func query(_ route: String) -> String { RouteTraffic.queries(route: route, seconds: 3600)[0] }
        #expect(scope.trafficQuery(for: query(""), seconds: 3600) == query("www.example"))
        #expect(scope.trafficQuery(for: query("www.example"), seconds: 3600) == query("www.example"))
        for other in [query("forum.example"), query("www.example") + " or up", "up", ""] {
            #expect(scope.trafficQuery(for: other, seconds: 3600) == nil)
        }
    }
}
