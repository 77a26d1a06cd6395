import FoundationEssentials
import Systems
import TestSupport
import Testing

@testable import Agent

struct MaintenancePageTests {
    private let routes = ["a.example", "a.example/api", "b.example"]

    private func request(_ route: String, _ message: String?) -> MaintenanceRequest {
        MaintenanceRequest(routes: [route], message: message, who: "operator")
    }

    @Test func `a name's page covers its paths, is escaped, and survives a restart`() async throws {
        let scratch = try ScratchDirectory()
        let page = "pages/\(EdgePages.maintenanceFile(route: "a.example/api")).html"
        let first = PageStore(path: scratch["state"], directory: scratch["pages"])
        await first.apply(request("a.example", "<b>{{title}}"), now: Date())
        await first.write(routes: routes, template: nil)
        let second = PageStore(path: scratch["state"], directory: scratch["pages"])
        await second.write(routes: routes, template: "{{status}} {{message}}")
        let closed = await second.closed.keys.sorted()
        #expect(closed == ["a.example", "a.example/api"])
        #expect(scratch.text(page) == "503 &lt;b&gt;{{title}}")
        await second.apply(request("a.example", nil), now: Date())
        await second.write(routes: routes, template: nil)
        #expect(!scratch.has(page))
        #expect(scratch.has("pages/error-404.txt"))
    }

    @Test func `a host that missed the end does not bring the page back, even if its clock is ahead`() {
        var stale = MaintenanceState()
        stale.apply(request("a.example/api", "Soon"), now: Date(timeIntervalSince1970: 900))
        var current = stale
        current.apply(request("a.example", nil), now: Date(timeIntervalSince1970: 100))
        current.merge(stale)
        stale.merge(current)
        #expect(current.notices.isEmpty)
        #expect(stale == current)
    }

    @Test(arguments: [
        ("a.example", false), ("b.example", false), ("removed.example", false),
        ("a.example/api", true), ("b.example/page", true), ("c.example", true),
    ])
    func `ending maintenance is refused if the route is unknown or would stay closed`(route: String, isRefused: Bool) {
        var state = MaintenanceState()
        for name in ["a.example", "removed.example"] { state.apply(request(name, "Soon"), now: Date()) }
        let hasRefusal = state.refusal(of: request(route, nil), among: routes) != nil
        #expect(hasRefusal == isRefused)
    }
}
