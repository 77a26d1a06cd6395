import EngineTypes
import Foundation
import Planning
import Platform
import Systems
import Testing

struct VerdictTests {
    struct Case: Sendable, CustomTestStringConvertible {
        var testDescription: String
        var hosts: [HostStatus]
        var services: [ServiceStatus] = []
        var routes: [RouteStatus] = []
        var storage: StorageStatus?
        var line: String
        var problems: [String] = []
    }

    static let electing = estate(3).map { host in
        var host = host
        host.swarm = .init(role: .manager, reachable: false, problem: "it is electing a leader")
        return host
    }

    @Test func `the most complete of several status views is chosen`() {
        func view(_ hosts: [HostStatus]) -> EstateStatus {
            EstateStatus(estate: "home", at: .init(timeIntervalSince1970: 0), hosts: hosts, services: [], routes: [])
        }
        let cutOff = view(Self.estate(3, silent: ["h2", "h3"]))
        let others = view(Self.estate(3, silent: ["h1"]))
        #expect(cutOff.isPartial)
        #expect(!others.isPartial)
        #expect(EstateStatus.best(of: [cutOff, others]) == others)
    }

    static let full = {
        var host = estate(3)[0]
        let volume = FullVolume("site_pages", size: 990 << 10, quota: 1 << 20)
        host.health = [VolumesSystem.name: SystemHealth(problems: [volume?.problem].compactMap(\.self))]
        return host
    }()

    static let cases = [
        Case(
            testDescription: "three managers",
            hosts: estate(3),
            line: "all is well; the estate can survive the loss of any one host"
        ),
        Case(
            testDescription: "one host",
            hosts: estate(1),
            line: "all is well; not fault-tolerant: there is only one host"
        ),
        Case(
            testDescription: "two managers",
            hosts: estate(2),
            line: "all is well; not fault-tolerant: both Swarm managers are needed for a quorum"
        ),
        Case(
            testDescription: "five managers",
            hosts: estate(5),
            line: "all is well; the estate can survive the loss of any one host"
        ),
        Case(
            testDescription: "one of three is silent",
            hosts: estate(3, silent: ["h2"]),
            line: "not healthy (1 problem); not fault-tolerant: 2 of 3 Swarm managers are reachable",
            problems: ["h2 does not respond"]
        ),
        Case(
            testDescription: "one manager and two workers",
            hosts: estate(3, managers: 1),
            line: "all is well; not fault-tolerant: h1 is the only Swarm manager"
        ),
        Case(
            testDescription: "two of three are silent",
            hosts: estate(3, silent: ["h2", "h3"]),
            line: "not healthy (2 problems, with 1 consequence); the Swarm has lost its quorum",
            problems: [
                "h2 does not respond", "h3 does not respond",
                "the Swarm has lost its quorum: it cannot start or move tasks, but does not stop running ones",
            ]
        ),
        Case(
            testDescription: "an election",
            hosts: electing,
            line: "not healthy (1 problem); not fault-tolerant: the Swarm is electing a leader",
            problems: ["the Swarm is electing a leader: containers keep running, and scheduling resumes shortly"]
        ),
        Case(
            testDescription: "a volume at its quota",
            hosts: [full] + estate(3).dropFirst(),
            line: "not healthy (1 problem); the estate can survive the loss of any one host",
            problems: ["the volume site_pages is full: 990 KiB of 1 MiB; raise its `quota` in the estate file"]
        ),
        Case(
            testDescription: "a service below its replicas",
            hosts: estate(3),
            services: [service(running: 1, desired: 2)],
            line: "not healthy (1 problem); the estate can survive the loss of any one host",
            problems: ["site_web runs 1 of 2 replicas"]
        ),
        Case(
            testDescription: "a service that is being updated",
            hosts: estate(3),
            services: [service(running: 1, desired: 2, update: "updating")],
            line: "all is well; the estate can survive the loss of any one host"
        ),
        Case(
            testDescription: "an update that was rolled back and serves as before",
            hosts: estate(3),
            services: [service(running: 2, desired: 2, update: "rollback_completed")],
            line: "all is well; the estate can survive the loss of any one host"
        ),
        Case(
            testDescription: "a long error, which stands in full below",
            hosts: estate(3),
            routes: [
                RouteStatus(
                    host: "a.example",
                    service: "site_web",
                    upstreams: 1,
                    problem: String(repeating: "solving challenges ", count: 9)
                )
            ],
            line: "not healthy (1 problem); the estate can survive the loss of any one host",
            problems: ["a.example: \(String(repeating: "solving challenges ", count: 9))"]
        ),
        Case(
            testDescription: "a route without a task",
            hosts: estate(3),
            routes: [RouteStatus(host: "a.example", service: "site_web", upstreams: 0)],
            line: "not healthy (1 problem); the estate can survive the loss of any one host",
            problems: ["a.example has no healthy task behind it"]
        ),
        Case(
            testDescription: "a route whose task refuses connections",
            hosts: estate(3),
            routes: [RouteStatus(host: "a.example", service: "site_web", upstreams: 1, problem: "it refuses")],
            line: "not healthy (1 problem); the estate can survive the loss of any one host",
            problems: ["a.example: it refuses"]
        ),
        Case(
            testDescription: "Ceph with all its copies",
            hosts: estate(3),
            storage: ceph(),
            line: "all is well; the estate can survive the loss of any one host"
        ),
        Case(
            testDescription: "Ceph that answers slowly",
            hosts: estate(3),
            storage: StorageStatus(engine: "ceph", silence: "no response within 3 s", doubt: .slow),
            line: "not healthy (1 problem); fault tolerance is unknown: Ceph responds slowly",
            problems: ["Ceph responds slowly: no response within 3 s"]
        ),
        Case(
            testDescription: "Ceph that lacks copies",
            hosts: estate(3),
            storage: ceph(thin: 5),
            line: "not healthy (1 problem); not fault-tolerant: some data in Ceph has too few replicas",
            problems: ["5 % of the data in Ceph has too few replicas"]
        ),
        Case(
            testDescription: "Ceph with one monitor less, and as many managers of the Swarm",
            hosts: estate(3, silent: ["h2"]),
            storage: ceph(monitors: 2),
            line:
                "not healthy (1 problem, with 1 consequence); not fault-tolerant: 2 of 3 Swarm managers are reachable",
            problems: ["h2 does not respond", "2 of 3 Ceph monitors are up"]
        ),
        Case(
            testDescription: "a host whose files do not answer",
            hosts: estate(3, files: ["h2": .init(.hung)]),
            storage: ceph(),
            line: "not healthy (1 problem); not fault-tolerant: shared storage is unavailable on h2",
            problems: ["CephFS on h2 is not responding"]
        ),
        Case(
            testDescription: "a host that is gone, and files that do not answer without it",
            hosts: estate(3, silent: ["h2"], files: ["h1": .init(.hung)]),
            storage: ceph(),
            line:
                "not healthy (1 problem, with 1 consequence); not fault-tolerant: 2 of 3 Swarm managers are reachable",
            problems: ["h2 does not respond", "CephFS on h1 is not responding"]
        ),
        Case(
            testDescription: "a directory on each host",
            hosts: estate(3),
            storage: StorageStatus(engine: "directory"),
            line: "all is well; the estate can survive the loss of any one host"
        ),
        Case(
            testDescription: "Docker stopped by hand",
            hosts: estate(3, stopped: "h3"),
            line: "not healthy (2 problems); not fault-tolerant: 2 of 3 Swarm managers are reachable",
            problems: ["Docker on h3 does not respond", "the Swarm sees h3 as down"]
        ),
    ]

    @Test(arguments: [("Docker does not respond", 1), ("Docker refused the connection", 2)])
    func `the error of a silent Docker is listed only if it says more`(error: String, lines: Int) {
        var hosts = Self.estate(3, stopped: "h3")
        hosts[2].problem = error
        let status = EstateStatus(estate: "home", at: .now, hosts: hosts, services: [], routes: [])
        #expect(status.verdict.problems.count { $0.contains("Docker") } == lines)
    }

    @Test(arguments: cases) func `the first line summarizes the problems and the fault tolerance`(_ example: Case) {
        let verdict = Verdict.judge(
            hosts: example.hosts,
            services: example.services,
            routes: example.routes,
            storage: example.storage
        )
        #expect(verdict.line == example.line)
        #expect(verdict.problems == example.problems)
    }

    @Test(arguments: [(0.5, true), (0.91, false)])
    func `a nearly full disk is reported`(share: Double, isWell: Bool) {
        var hosts = Self.estate(3)
        let disk = DiskStatus(path: "/", space: .init(used: Int(share * 1000), total: 1000))
        hosts[1].health[SystemName("space")] = SpaceStatus(disks: [disk]).health(of: hosts[1].name)
        #expect(Verdict.judge(hosts: hosts, services: [], routes: []).well == isWell)
    }

    @Test func `a drained host is reported, and the estate stays fault-tolerant`() {
        var hosts = Self.estate(3)
        for index in hosts.indices { hosts[index].swarm?.nodes[2].availability = .drain }
        let verdict = Verdict.judge(hosts: hosts, services: [], routes: [])
        #expect(verdict.problems == ["h3 is drained; run `trivet host resume h3` to use it again"])
        #expect(verdict.mayLoseAHost)
    }

    static func ceph(monitors: Int = 3, thin: Int = 0) -> StorageStatus {
        var status = StorageStatus(engine: "ceph")
        status.monitors = .init(all: 3, working: monitors)
        status.disks = .init(all: 3, working: 3)
        status.server = "h1"
        status.serverIsReady = true
        status.standbys = 2
        status.copies.thin = thin
        status.copies.parts = 100
        return status
    }

    static func estate(
        _ count: Int,
        managers: Int? = nil,
        silent: Set<String> = [],
        stopped: String? = nil,
        files: [String: CephMountStatus] = [:]
    ) -> [HostStatus] {
        let names = (1...count).map { "h\($0)" }
        let managers = Set(names.prefix(managers ?? count))
        let nodes = names.map { name in
            HostStatus.Node(
                id: name,
                name: name,
                address: "10.0.0.1",
                manager: managers.contains(name),
                leader: name == "h1",
                reachable: !silent.contains(name) && stopped != name,
                state: silent.contains(name) || stopped == name ? .down : .ready,
                availability: .active
            )
        }
        return names.map { name in
            if silent.contains(name) { return .silent(name: name, address: "10.0.0.1", problem: "no answer") }
            var host = HostStatus(name: name, address: "10.0.0.1", answered: true, docker: "26.1.5")
            host.swarm =
                managers.contains(name)
                ? .init(role: .manager, leader: name == "h1", nodes: nodes) : .init(role: .worker)
            host.files = files[name]
            if stopped == name {
                host.docker = nil
                host.swarm = nil
            }
            return host
        }
    }

    static func service(running: Int, desired: Int, update: String? = nil) -> ServiceStatus {
        ServiceStatus(
            id: "s",
            stack: "site",
            service: "web",
            image: "web:1",
            running: running,
            desired: desired,
            update: update.map(Docker.UpdateState.init(name:))
        )
    }
}
