import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Platform
import Systems
import Testing

@testable import Commands

@Suite struct StatusLayoutTests {
    /// Three Swarm managers, of which those in `off` do not respond.
    private static func hosts(off: Set<String> = []) -> [HostStatus] {
        let names = ["h1", "h2", "h3"]
        let nodes = names.map { name in
            HostStatus.Node(
                id: name,
                name: name,
                address: "10.0.0.1",
                manager: true,
                leader: name == "h1",
                reachable: !off.contains(name),
                state: off.contains(name) ? .down : .ready,
                availability: .active
            )
        }
        return names.map { name -> HostStatus in
            if off.contains(name) { return HostStatus(name: name, address: "10.0.0.1", answered: false) }
            // A manager without a quorum cannot list the nodes.
            let swarm = HostStatus.Swarm(role: .manager, nodes: off.count > 1 ? [] : nodes)
            return HostStatus(name: name, address: "10.0.0.1", answered: true, docker: "26.1", swarm: swarm)
        }
    }

    private static func status(_ hosts: [HostStatus], routes: [RouteStatus] = []) -> EstateStatus {
        EstateStatus(estate: "home", at: Date(timeIntervalSince1970: 0), hosts: hosts, services: [], routes: routes)
    }

    @Test func `a healthy verdict starts with all is well`() {
        let verdict = Self.status(Self.hosts()).verdict
        #expect(verdict.line == "all is well; the estate can survive the loss of any one host")
    }

    @Test func `with two of three hosts off the lost quorum follows its causes`() {
        let hosts = Self.hosts(off: ["h2", "h3"])
        let verdict = Verdict.judge(hosts: hosts, services: [], routes: [], servicesProblem: "no leader")
        #expect(verdict.line == "not healthy (2 problems, with 1 consequence); the Swarm has lost its quorum")
        #expect(verdict.problems.last?.hasPrefix("the Swarm has lost its quorum") == true)
    }

    @Test func `problems are ordered by severity`() {
        var hosts = Self.hosts(off: ["h3"])
        hosts[0].health[SystemName("backups")] = SystemHealth(problems: ["a backup is late"])
        let route = RouteStatus(host: "a.example", service: "site_web", upstreams: 0)
        let problems = Self.status(hosts, routes: [route]).verdict.problems
        #expect(problems == ["h3 does not respond", "a.example has no healthy task behind it", "a backup is late"])
    }

    @Test func `a problem that all hosts report is printed once, right below the verdict`() {
        var hosts = Self.hosts()
        for index in hosts.indices {
            hosts[index].health[SystemName("backups")] = SystemHealth(problems: ["a backup is late"])
        }
        let lines = StatusText.render(Self.status(hosts)).split(separator: "\n").map(String.init)
        let positions = lines.indices.filter { lines[$0].contains("a backup is late") }
        #expect(positions == [1])
    }

    @Test func `a nearly full disk is not repeated as a warning`() {
        let disk = DiskStatus(path: "/", space: Amount(used: 92, total: 100))
        let health = SpaceStatus(disks: [disk]).health(of: "h1")
        #expect(health?.problems.count == 1)
        #expect(health?.notes == [])
    }
}
