import Engines
import Testing

@testable import Systems

struct BalanceTests {
    static let memory: [String: Int] = ["A": 8 << 30, "B": 8 << 30, "C": 8 << 30]

    static func service(
        _ name: String,
        _ hosts: String,
        gigabytes: Int = 0,
        _ edit: (inout Balance.Service) -> Void = { _ in }
    ) -> Balance.Service {
        var service = Balance.Service(
            name: name,
            hosts: hosts.map(String.init),
            allowed: ["A", "B", "C"],
            memory: gigabytes << 30
        )
        edit(&service)
        return service
    }

    /// All moves until there are none: nothing swings back, and the order of the input does not matter.
    static func moves(_ services: [Balance.Service]) throws -> [String] {
        let plan = Balance(memory: memory, services: services).plan(isAsked: false)
        #expect(Balance(memory: memory, services: services.reversed()).plan(isAsked: false) == plan)
        var after = services
        for move in plan.moves {
            let index = try #require(after.firstIndex { $0.name == move.service })
            let place = try #require(after[index].hosts.firstIndex(of: move.from))
            after[index].hosts[place] = move.to
        }
        #expect(Balance(memory: memory, services: after).plan(isAsked: false).moves.isEmpty)
        return plan.moves.map { "\($0.service) \($0.from)\($0.to) \($0.way) \($0.outage)" }
    }

    @Test func `sites are spread too, although the hosts have equally many tasks`() {
        let sites = (1...6).map { Self.service("site\($0)", "A") { $0.sites = 1 } }
        let workers = (1...12).map { Self.service("worker\($0)", $0 <= 6 ? "B" : "C") }
        let hosts = Balance(memory: Self.memory, services: sites + workers).plan(isAsked: true).hosts ?? []
        #expect(hosts.map(\.after.sites) == [2, 2, 2])
        #expect(hosts.map(\.after.tasks) == [6, 6, 6])
    }

    /// Hosts with these numbers of tasks. Every third task causes an outage when it moves.
    static func balance(_ counts: [Int]) -> Balance {
        let hosts = counts.indices.map { "h\($0)" }
        var memory: [String: Int] = [:]
        var services: [Balance.Service] = []
        for (host, count) in zip(hosts, counts) {
            memory[host] = 8 << 30
            for number in 0..<count {
                var service = Balance.Service(name: "\(host)-\(number)", hosts: [host], allowed: Set(hosts))
                service.memory = 50 << 20
                service.startsFirst = number % 3 != 0
                services.append(service)
            }
        }
        return Balance(memory: memory, services: services)
    }

    static let spreads: [([Int], Int)] = [
        ([30, 31, 0], 20), ([21, 20, 19], 1), ([2, 1, 1], 0), ([10, 10, 0, 0, 0], 12),
    ]

    @Test(arguments: spreads)
    func `one requested plan reaches an even spread with the fewest moves`(counts: [Int], moves: Int) throws {
        let plan = Self.balance(counts).plan(isAsked: true)
        let hosts = try #require(plan.hosts)
        let after: [Int] = hosts.map(\.after.tasks).sorted()
        let difference: Int = after[after.count - 1] - after[0]
        #expect(hosts.map(\.before.tasks) == counts)
        #expect(difference <= 1)
        #expect(plan.moves.map(\.outage) == [Int](repeating: 0, count: moves))
    }

    @Test func `a small difference causes no automatic move`() {
        #expect(Self.balance([22, 20, 19]).plan(isAsked: false).moves.isEmpty)
    }

    @Test func `the outcome reports the actual spread, and any moves that are left`() {
        let plan = Self.balance([4, 0]).plan(isAsked: true)
        let even = Self.balance([2, 2]).plan(isAsked: true)
        #expect(plan.outcome(made: 2, leaving: even) == "Moves made: 2 of 2. Tasks per host: h0 2, h1 2.")
        #expect(plan.outcome(made: 0, leaving: plan).hasSuffix("run `trivet rebalance` again."))
        #expect(plan.outcome(made: 2, leaving: Balance.Plan()) == "Moves made: 2 of 2.")
    }

    @Test func `nothing moves when the services are evenly spread`() throws {
        #expect(try Self.moves((1...4).map { Self.service("s\($0)", "ABC") } + [Self.service("web", "AB")]) == [])
    }

    @Test func `a replica leaves the host that has both, for one that meets its constraints`() throws {
        let blog = Self.service("blog", "AB")
        #expect(try Self.moves([Self.service("web", "AA"), blog]) == ["web AC oneMore 0"])
        #expect(try Self.moves([Self.service("web", "AA") { $0.allowed = ["A", "B"] }, blog]) == ["web AB oneMore 0"])
    }

    @Test func `a service with an outage moves only when somebody asks, and last`() throws {
        let services =
            (10..<20).map { Self.service("s\($0)", "A") }
            + ["db", "mail"].map { Self.service($0, "A", gigabytes: 2) { $0.startsFirst = false } }
        let unasked = try Self.moves(services)
        #expect(unasked.count >= 6)
        #expect(unasked.allSatisfy { $0.hasPrefix("s") })
        let balance = Balance(memory: Self.memory, services: services)
        #expect(balance.plan(isAsked: false).stays["db"]?.hasPrefix("a move causes 4 s of downtime") == true)
        #expect(balance.plan(isAsked: true).moves.map(\.outage) == [0, 0, 0, 0, 0, 0, 0, 4])
    }

    @Test func `a memory shortage after a host failure is predicted and fixed, even if task counts get uneven`() throws
    {
        let fixed = [("big", "A", 6), ("c1", "C", 0), ("c2", "C", 0)].map {
            Self.service($0, $1, gigabytes: $2) { $0.hindrance = "fixed" }
        }
        let services = fixed + [Self.service("app", "B", gigabytes: 4) { $0.allowed = ["B", "C"] }]
        let warnings = Balance(memory: Self.memory, services: services).warnings
        #expect(warnings.count == 1 && warnings[0].hasPrefix("if A fails, B is short of 2"))
        #expect(try Self.moves(services) == ["app BC constraint 0"])
    }

    @Test func `each service that stays has its reason`() {
        let services = [
            Self.service("all", "ABC") { $0.isGlobal = true }, Self.service("mail", "A") { $0.ports = [25] },
            Self.service("relay", "BC") { $0.ports = [25] },
            Self.service("moved", "A") { $0.hasMovedToday = true },
            Self.service("ill", "A") { $0.hindrance = "not healthy" },
        ]
        let plan = Balance(memory: Self.memory, services: services).plan(isAsked: false)
        #expect(plan.moves.isEmpty)
        #expect(plan.stays.count == 5)
        #expect(Set(plan.stays.values).count == 4)
    }

    @Test func `a service with files of its host never moves`() throws {
        let one = try UpdateTests.service {
            $0["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"] = [["Type": "bind", "Source": "/data"]]
        }
        #expect(
            Balance.Service(one, among: [one], nodes: [], containers: [], peak: 0, volumes: nil).hindrance
                == "/data is stored locally on its host"
        )
    }

    @Test(arguments: [Balance.Move.Way.constraint, .oneMore]) func `ending a move restores the original service spec`(
        way: Balance.Move.Way
    ) {
        let before: JSONValue = [
            "Labels": ["a": "b"], "Mode": ["Replicated": ["Replicas": 2]],
            "TaskTemplate": ["Placement": ["Constraints": ["node.role==manager"]]],
        ]
        var spec = before
        Balance.Move(service: "web", from: "A", to: "B", way: way, outage: 0).begin(&spec, nodes: [])
        #expect(spec != before)
        Balance.Move.end(&spec)
        #expect(spec == before)
    }
}
