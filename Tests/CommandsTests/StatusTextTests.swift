@testable import Estate
import FoundationEssentials
import Platform
import Systems
import Testing

@testable import Commands

@Suite struct StatusTextTests {
    private static func estate(_ change: (inout HostStatus) -> Void) -> EstateStatus {
        var host = HostStatus(name: "osprey", address: "10.0.0.3", answered: true, docker: "26.1")
        change(&host)
        return EstateStatus(estate: "x", at: Date(timeIntervalSince1970: 0), hosts: [host], services: [], routes: [])
    }

    @Test func `a healthy host gets no suggested command`() {
        #expect(StatusText.next(Self.estate { _ in }).isEmpty)
    }

    @Test func `a failed component on a reachable host suggests that host's plan`() {
        let words = ["trivet plan --host osprey    shows what is missing; `trivet apply` fixes it"]
        #expect(StatusText.next(Self.estate { $0.docker = nil }) == words)
        #expect(
            StatusText.next(
                Self.estate { $0.health[EdgeSystem.name] = SystemHealth(problems: ["Caddy does not respond"]) }
            ) == words
        )
        #expect(StatusText.next(Self.estate { $0.problem = "trivet-router.service has failed" }) == words)
    }

    @Test func `a certificate problem suggests the routes command instead of the plan`() {
        let health = SystemHealth(problems: ["there is no certificate"], next: "trivet routes    what is broken")
        #expect(
            StatusText.next(Self.estate { $0.health[EdgeSystem.name] = health }) == ["trivet routes    what is broken"]
        )
    }

    @Test func `the status shows the setting to add when visitors cannot reach the routes`() {
        let note = Note(file: "trivet.yaml", text: "write `edge: acme`", keepsVisitorsOut: true)
        #expect(StatusText.render(Self.estate { _ in }, closed: [note]).contains("write `edge: acme`"))
    }

    @Test func `redirects and outside targets are listed with their destinations`() {
        var redirect = RouteOptions()
        redirect.redirect = RouteOptions.Redirect(target: "c.example")
        var outside = RouteOptions()
        outside.outside = RouteOptions.OutsideTarget(host: "2001:db8::9", port: 81)
        var table = RoutingTable()
        table.rules.routes = ["a.example": redirect, "b.example": outside, "c.example": RouteOptions()]
        var status = Self.estate { _ in }
        status.edgeRoutes = EdgeRouteStatus.all(in: table)
        #expect(status.allRouteNames == ["a.example", "b.example"])
        #expect(StatusText.render(status).contains("redirect to c.example"))
        #expect(StatusText.render(status).contains("http://[2001:db8::9]:81"))
    }

    @Test func `a problem that a container wrote reaches the terminal as text`() {
        let status = Self.estate { $0.problem = "a\u{1b}]52;c;x\u{7}" }
        #expect(!Terminal.sanitized(StatusText.render(status)).contains("\u{1b}]"))
    }

    @Test func `an unresponsive host suggests a plan to test SSH access`() {
        let next = StatusText.next(Self.estate { $0.answered = false })
        #expect(next == ["trivet plan --host osprey    tests SSH access and shows what is missing"])
    }
}
