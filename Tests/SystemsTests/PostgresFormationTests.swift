import Estate
import Planning
import TestSupport
import Testing

@testable import Systems

@Suite struct PostgresFormationTests {
    private static let names = ["h2", "h3", "h4"]

    private static func goal(_ keys: String = "", release: String = "trixie", memory: Int = 8 << 30) throws
        -> PostgresGoal
    {
        let text =
            threeHosts + "postgres: { \(keys)databases: { forum: { password: !secret f, extensions: [vector] } } }"
        let estate = try #require(EstateReader.read(text, file: "f").value)
        let facts = names.map { ($0, Facts(hostname: $0, release: release, memoryBytes: memory)) }
        return PostgresGoal(estate, try #require(estate.postgres), facts: Dictionary(uniqueKeysWithValues: facts))
    }

    /// The state after a successful apply.
    private static func formed(_ goal: PostgresGoal) -> ObservedPostgres {
        var seen = ObservedPostgres()
        for name in names { seen.hosts[name] = ObservedPostgres.Host() }
        for member in goal.cluster.members {
            var server = PostgresServer(state: "running")
            (server.isPrimary, server.isStreaming) = (member.host == "h2", member.host != "h2")
            server.synchronousStandbys = server.isPrimary ? Array(goal.cluster.hosts.dropFirst()) : []
            let version = goal.version(on: member.host)
            var host = ObservedPostgres.Host(
                dataVersion: version,
                programsVersion: version,
                hasEtcdData: true,
                isEtcdRunning: true
            )
            (host.isPatroniRunning, host.server, host.limits) = (true, server, goal.limits(on: member.host))
            host.etcd = EtcdClient.Identity(cluster: "1", member: "id-\(member.host)")
            seen.hosts[member.host] = host
        }
        seen.etcdMembers = goal.cluster.members.map {
            EtcdClient.Member(id: "id-\($0.host)", name: $0.host, peerURLs: [EtcdSystem.peerURL(of: $0.address)])
        }
        seen.settings = goal.settings.shared(isStrict: goal.cluster.isReplicated)
        seen.contents = PostgresContents(
            databases: [PostgresContents.Database(name: "forum", owner: "forum")],
            roles: PostgresContents.roles(for: goal.spec),
            extensions: ["forum": ["vector"]]
        )
        return seen
    }

    private func decide(_ goal: PostgresGoal, _ seen: ObservedPostgres) -> Decision<PostgresAction> {
        PostgresFormation(goal: goal, seen: seen).decision()
    }

    private var empty: ObservedPostgres {
        ObservedPostgres(hosts: Dictionary(uniqueKeysWithValues: Self.names.map { ($0, ObservedPostgres.Host()) }))
    }

    @Test func `new hosts form a cluster that waits for standbys before it gets its databases`() throws {
        let goal = try Self.goal()
        let formation = [
            "found h2", "join h3", "join h4", "configure", "start h2", "start h3", "configure strict", "start h4",
        ]
        let contents = [
            "role trivet_router", "role trivet_restored", "role forum", "database forum", "extension vector forum",
        ]
        #expect(decide(goal, empty).actions.map(\.id) == formation + contents)
        #expect(decide(goal, Self.formed(goal)) == Decision())
    }

    @Test func `one member grows to three without a restart`() throws {
        let actions = decide(try Self.goal(), Self.formed(try Self.goal("members: 1, "))).actions
        #expect(actions.map(\.id) == ["join h3", "join h4", "configure", "start h3", "configure strict", "start h4"])
    }

    @Test func `no cluster is founded while a silent host may have the data`() throws {
        var seen = empty
        seen.hosts["h4"] = nil
        let decision = decide(try Self.goal(), seen)
        #expect(decision.actions.isEmpty && decision.failure?.what.contains("h4 may have its data") == true)
    }

    @Test func `without etcd's data, the cluster is founded only on the one host with PostgreSQL's data`() throws {
        var seen = empty
        seen.hosts["h3"]?.dataVersion = 17
        #expect(decide(try Self.goal(), seen).actions.first == .found("h3"))
        seen.hosts["h2"]?.dataVersion = 17
        #expect(decide(try Self.goal(), seen).failure?.what.contains("cannot choose") == true)
    }

    @Test func `no cluster is founded beside data on a host that is no member`() throws {
        var seen = empty
        seen.hosts["h3"]?.dataVersion = 17
        let decision = decide(try Self.goal("members: 1, "), seen)
        #expect(decision.actions.isEmpty && decision.failure?.what.contains("cannot choose") == true)
    }

    @Test func `nothing changes while etcd has two clusters or no quorum`() throws {
        let goal = try Self.goal()
        var split = Self.formed(goal)
        split.hosts["h3"]?.etcd = EtcdClient.Identity(cluster: "2", member: "id-h3")
        #expect(decide(goal, split).failure?.what == "the hosts run two different clusters of etcd")
        var silent = Self.formed(goal)
        silent.etcdMembers = nil
        let decision = decide(goal, silent)
        #expect(decision.actions.isEmpty && decision.waiting == "etcd to have a quorum")
    }

    @Test func `a member of three that may not become the primary founds no new cluster`() throws {
        let goal = try Self.goal()
        var seen = Self.formed(goal)
        (seen.witness, seen.candidates) = ("h2", ["h3"])
        #expect(decide(goal, seen).actions.isEmpty)
    }

    @Test func `a replaced host leaves etcd, joins again and copies the data`() throws {
        let goal = try Self.goal()
        var seen = Self.formed(goal)
        seen.hosts["h4"] = ObservedPostgres.Host()
        #expect(
            decide(goal, seen).actions == [.expel(id: "id-h4", name: "h4"), .join("h4"), .start("h4", hasData: false)]
        )
    }

    @Test func `a missing host is left alone, and nothing restarts without it`() throws {
        var seen = Self.formed(try Self.goal())
        seen.hosts["h4"] = nil
        seen.hosts["h3"]?.isEtcdStale = true
        let decision = decide(try Self.goal("memory: 2G, "), seen)
        #expect(decision.actions.isEmpty && decision.warnings.count == 1)
    }

    @Test func `the primary restarts last, unless it gets fewer connections`() throws {
        let seen = Self.formed(try Self.goal())
        let more = decide(try Self.goal("connections: 300, "), seen).actions
        #expect(more.map(\.id) == ["configure strict", "restart h3", "restart h4", "restart h2"])
        #expect(more.last == .restart("h2", .handover))
        #expect(decide(try Self.goal("connections: 50, "), seen).actions[1] == .restart("h2", .primary))
    }

    @Test func `three members do not shrink to one`() throws {
        let decision = decide(try Self.goal("members: 1, "), Self.formed(try Self.goal()))
        #expect(
            decision.actions.isEmpty && decision.obstacles.first?.what.contains("h3 and h4 would no longer") == true
        )
    }

    /// The goal after a fourth host has taken the place of a member, which stays in the estate.
    private static func goal(replacing former: String) throws -> PostgresGoal {
        var estate = try goal().estate
        let index = try #require(names.firstIndex(of: former))
        estate.hosts.append(estate.hosts[index])
        (estate.hosts[index].name, estate.hosts[index].address) = ("h5", "10.0.0.5")
        return PostgresGoal(estate, try #require(estate.postgres))
    }

    @Test func `a member leaves only as a standby, and while the other two work`() throws {
        var seen = Self.formed(try Self.goal())
        seen.hosts["h5"] = ObservedPostgres.Host()
        #expect(decide(try Self.goal(replacing: "h3"), seen).actions.first == .expel(id: "id-h3", name: "h3"))
        #expect(decide(try Self.goal(replacing: "h2"), seen).obstacles.first?.next?.contains("host drain h2") == true)
        seen.hosts["h4"] = nil
        #expect(decide(try Self.goal(replacing: "h3"), seen).obstacles.first?.what.contains("its quorum") == true)
    }

    @Test func `no empty cluster replaces one whose only member has left the estate`() throws {
        var seen = empty
        seen.hosts["h3"]?.knownMembers = ["h1"]
        let goal = try Self.goal("members: 1, ")
        #expect(decide(goal, seen).obstacles.first?.what.contains("data is on h1") == true)
        seen.hosts["h3"]?.knownMembers = ["h2"]
        #expect(decide(goal, seen).warnings.first?.contains("trivet restore --all") == true)
    }

    @Test func `a single member gets a new etcd after a rename, and advice after the loss of its data`() throws {
        let goal = try Self.goal("members: 1, ")
        var seen = Self.formed(goal)
        (seen.witness, seen.candidates) = ("h2", ["former"])
        #expect(decide(goal, seen).actions == [.found("h2")])
        seen.hosts["h2"]?.dataVersion = nil
        #expect(decide(goal, seen).failure?.what.contains("data is gone") == true)
    }

    @Test func `an apply is not finished while commits wait for no standby`() throws {
        let goal = try Self.goal()
        var seen = Self.formed(goal)
        seen.settings = goal.settings.shared(isStrict: false)
        seen.hosts["h2"]?.server?.synchronousStandbys = []
        #expect(decide(goal, seen).waiting?.contains("a standby") == true)
    }

    @Test func `a user who loses access to a database loses it to the copies too`() throws {
        let goal = try Self.goal()
        var seen = Self.formed(goal)
        seen.contents?.databases.append(PostgresContents.Database(name: "copy", owner: "forum", clients: ["reporter"]))
        #expect(decide(goal, seen).actions.isEmpty)
        seen.contents?.databases[0].clients = ["reporter"]
        #expect(decide(goal, seen).actions.map(\.id) == ["database copy", "database forum"])
    }

    @Test func `the data follows its host from Debian 12 to 13`() throws {
        let seen = Self.formed(try Self.goal("members: 1, ", release: "bookworm"))
        #expect(decide(try Self.goal("members: 1, "), seen).actions == [.upgrade("h2", from: 15, to: 17)])
    }

    @Test func `passwords that a client would rewrite are told from those that it sends unchanged`() {
        for password in ["a\u{A0}b", "e\u{301}", "\u{2168}", "a\u{AD}b"] {
            #expect(password.unicodeScalars.contains(where: PostgresPasswords.isRewritten))
        }
        #expect(!"one two a@b:/#%$ §€ Größe Ärger 雨".unicodeScalars.contains(where: PostgresPasswords.isRewritten))
    }

    @Test func `Debian 12 and too little memory stop the plan`() throws {
        let old = decide(try Self.goal(release: "bookworm"), empty).obstacles.map(\.what)
        #expect(
            old.count == 2 && old[0].contains("three members of PostgreSQL need Debian 13") && old[1].contains("vector")
        )
        let small = decide(try Self.goal("memory: 2G, ", memory: 4 << 30), empty).obstacles
        #expect(small.map(\.host) == Self.names && small[0].next?.contains("postgres.memory") == true)
    }
}

@Suite struct PostgresStatusTests {
    private static func report(
        primaryWith standbys: [String]? = nil,
        hasQuorum: Bool = true,
        candidates: [String]? = nil
    ) -> HostPostgres {
        var server = PostgresServer(state: "running")
        (server.isPrimary, server.isStreaming) = (standbys != nil, standbys == nil && candidates == nil)
        server.synchronousStandbys = standbys ?? []
        var report = HostPostgres(members: ["a", "b", "c"])
        report.server = server
        report.hasQuorum = hasQuorum
        report.candidates = candidates
        return report
    }

    @Test func `it survives a loss only with two standbys that commits wait for`() throws {
        var reports = ["a": Self.report(primaryWith: ["b", "c"]), "b": Self.report(), "c": Self.report()]
        #expect(PostgresStatus(reports).map { $0.problems.isEmpty && $0.refusal == nil } == true)
        reports["a"] = Self.report(primaryWith: ["b"])
        let status = try #require(PostgresStatus(reports))
        #expect(status.problems == ["PostgreSQL on c is catching up"] && status.isWritable && !status.isReady("c"))
        #expect(status.refusal == "2 of 3 members of PostgreSQL are ready")
    }

    @Test func `an outage says what PostgreSQL is waiting for`() {
        func awaited(_ reports: [String: HostPostgres]) -> String? { PostgresStatus(reports)?.problems.first }
        #expect(
            awaited(["a": Self.report(hasQuorum: false, candidates: [])])?.hasSuffix("two members: b or c must return")
                == true
        )
        #expect(
            awaited(["a": Self.report(primaryWith: []), "b": Self.report()])?.hasSuffix("waits for a standby") == true
        )
        let stranded = Self.report(candidates: ["a"])
        #expect(awaited(["b": stranded, "c": stranded])?.contains("waits for a, because no other member") == true)
    }

    @Test func `a member is stuck only if it shows no new state beside a healthy primary`() {
        var judge = StuckMember()
        func isStuck(at seconds: Int, _ activity: String, hasPrimary: Bool = true) -> Bool {
            judge.isStuck(
                PostgresServer(state: "starting"),
                activity: [activity],
                hasPrimary: hasPrimary,
                now: .seconds(seconds)
            )
        }
        let replay = "postgres: pg: startup recovering "
        let early = [
            isStuck(at: 0, replay + "01"), isStuck(at: 100, replay + "02"), isStuck(at: 200, replay + "03"),
            isStuck(at: 400, "pg_rewind"), isStuck(at: 900, "pg_rewind"),
            isStuck(at: 1000, replay + "04", hasPrimary: false),
            isStuck(at: 1200, replay + "04"), isStuck(at: 1210, replay + "05"), isStuck(at: 1300, replay + "04"),
        ]
        let whileSilent = judge.isStuck(nil, activity: [], hasPrimary: false, now: .seconds(1329))
        let late = isStuck(at: 1330, replay + "05")
        #expect(!early.contains(true) && !whileSilent && late)
    }

    @Test(arguments: [true, false])
    func `a member that streams or copies the data is never stuck`(isStreaming: Bool) {
        var server = PostgresServer(state: isStreaming ? "running" : "creating replica")
        server.isStreaming = isStreaming
        var judge = StuckMember()
        let first = judge.isStuck(server, activity: [], hasPrimary: true, now: .zero)
        let later = judge.isStuck(server, activity: [], hasPrimary: true, now: .seconds(3600))
        #expect(!first && !later)
    }
}
