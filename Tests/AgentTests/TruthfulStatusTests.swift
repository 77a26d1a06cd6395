import EngineTypes
import Engines
import Foundation
import Planning
import Platform
import TestSupport
import Testing

@testable import Agent
@testable import Systems

@Suite struct `The status as a visitor would see it` {
    private func route(_ name: String, works: Bool?) -> RouteStatus {
        var route = RouteStatus(host: name, service: "site_web", upstreams: 1)
        route.works = works
        route.failure = works == false ? "\(name)/ responded with 500" : nil
        return route
    }

    @Test func `a failing front page is a problem`() {
        let verdict = Verdict.judge(hosts: VerdictTests.estate(3), services: [], routes: [route("a", works: false)])
        #expect(verdict.problems == ["a/ responded with 500"])
        #expect(verdict.line.hasPrefix("not healthy (1 problem)"))
    }

    @Test(
        arguments: [
            (true, "all 2 sites work"), (false, "1 of 2 sites is down"), (nil, "1 of 2 sites work, and 1 did not"),
        ] as [(Bool?, String)]
    )
    func `after a host is lost the verdict begins with the sites`(works: Bool?, start: String) {
        let routes = [route("a", works: true), route("b", works: works)]
        let verdict = Verdict.judge(hosts: VerdictTests.estate(3, silent: ["h2"]), services: [], routes: routes)
        #expect(verdict.line.hasPrefix(start))
        #expect(verdict.problems.first == "h2 does not respond")
        #expect(verdict.consequences == (works == false ? ["b/ responded with 500"] : nil))
    }

    @Test(arguments: [[], ["h2"]]) func `the first line names a site that does not respond in time`(silent: [String]) {
        var late = route("a", works: nil)
        late.isLate = true
        let verdict = Verdict.judge(hosts: VerdictTests.estate(3, silent: .init(silent)), services: [], routes: [late])
        #expect(verdict.line.contains("a did not respond in time"))
        #expect(verdict.line.hasPrefix("all is well") == silent.isEmpty)
    }

    @Test func `a boot is named as the cause, and only while something is wrong`() {
        var hosts = VerdictTests.estate(3)
        for index in hosts.indices { hosts[index].hasJustBooted = true }
        let services = (1...27).map {
            ServiceStatus(id: "", stack: "s", service: "\($0)", image: "", running: 0, desired: 1)
        }
        let verdict = Verdict.judge(hosts: hosts, services: services, routes: [])
        #expect(verdict.line.hasPrefix("not healthy (1 problem, with 27 consequences)"))
        #expect(verdict.problems.first?.hasPrefix("h1, h2, h3 have just booted") == true)
        #expect(Verdict.judge(hosts: hosts, services: [], routes: []).well)
    }

    @Test func `timeouts make the Swarm and PostgreSQL unknown, and not lost`() {
        var hosts = VerdictTests.electing
        for index in hosts.indices {
            hosts[index].swarm?.isSlow = true
            hosts[index].postgres = HostPostgres(members: hosts.map(\.name))
            hosts[index].postgres?.isSlow = true
        }
        let problems = Verdict.judge(hosts: hosts, services: [], routes: []).problems
        #expect(problems.count == 2 && problems.allSatisfy { $0.contains("unknown") })
    }

    @Test func `critical alerts are problems and warnings are listed, unless the status checks them itself`() {
        let alerts = [
            ("RaidDegraded", "critical"), ("RouteErrors", "warning"), ("HostDown", "critical"), ("Updates", "news"),
        ].map {
            Alertmanager.Alert(
                labels: ["alertname": $0, "severity": $1],
                annotations: ["summary": $0],
                startsAt: Date(),
                endsAt: Date()
            )
        }
        #expect(AlertController.health(alerts) == SystemHealth(problems: ["RaidDegraded"], notes: ["RouteErrors"]))
    }

    @Test func `a power cut is told from a shutdown, and both from a restart of the agent`() throws {
        let files = try ScratchDirectory([:])
        func start(_ boot: String) -> String? { BootRecord(path: files["boot"], id: boot).noteStart(of: "h1")?.what }
        #expect([start("a"), start("a")] == [nil, nil])
        #expect(!BootRecord(path: files["boot"], id: "a").isRecent)
        #expect(start("b") == JournalEntry.What.unexpectedBoot)
        BootRecord(path: files["boot"], id: "b").noteStop()
        #expect(start("c") == JournalEntry.What.restart)
        #expect(BootRecord(path: files["boot"], id: "c").isRecent)
    }

    @Test func `a stack's events include its services, its routes and the losses of hosts`() {
        let filter = EventFilter(until: Date(timeIntervalSince1970: 10), names: ["site", "a.example"])
        func admits(_ what: String, _ subject: String, at time: Double = 5) -> Bool {
            filter.admits(
                JournalEntry(time: Date(timeIntervalSince1970: time), host: "h1", what: what, subject: subject)
            )
        }
        #expect(admits("release of", "site") && admits("container died", "site_web") && admits("host down", "h2"))
        #expect(admits("alert", "5% of the requests to a.example fail"))
        #expect(!admits("container died", "site2_web") && !admits("release of", "site", at: 11))
    }
}
