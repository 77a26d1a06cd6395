import Planning
import Platform
import Testing

@testable import Systems

@Suite struct `A slow database` {
    private static let alter = SlowStatement("ALTER TABLE big MODIFY n BIGINT", database: "stats", seconds: 26)
    private static let goal = DatabaseGoal(cluster: GaleraWorld.goal, databases: [], accounts: [])

    private static func joining(idleSeconds: Int? = 0, cluster: String = GaleraWorld.cluster) -> GaleraWorld {
        var member = HostDatabase.lonely()
        member.live?.state = 1
        member.live?.position = .init(cluster, 40)
        member.idleSeconds = idleSeconds
        return GaleraWorld(hosts: ["a": .synced(), "b": .synced(), "c": member])
    }

    private static func status(_ world: GaleraWorld) -> DatabaseStatus {
        DatabaseStatus(GaleraWorld.goal, hosts: world.hosts)
    }

    @Test(arguments: [GaleraWorld.cluster, ""])
    func `neither the agents nor apply touch a member that is catching up`(cluster: String) {
        let world = Self.joining(cluster: cluster)
        #expect(world.agents() == .wait("c to be synced with the others"))
        #expect(world.apply() == .wait("c to be synced with the others"))
    }

    @Test(arguments: [(0, true), (600, false)])
    func `apply waits for as long as the member makes progress`(idleSeconds: Int, waits: Bool) {
        let seen = ObservedDatabases(members: Self.joining(idleSeconds: idleSeconds).seen, contents: nil)
        #expect(DatabaseFormation(goal: Self.goal).decision(seen).isMoving == waits)
    }

    @Test func `a joining member is left alone while its donor is busy`() {
        var world = Self.joining(idleSeconds: 600)
        world.hosts["b"]?.statement = Self.alter
        #expect(world.agents() == .wait("c to be synced with the others"))
    }

    @Test func `no member is removed while another waits at the same change`() {
        var world = GaleraWorld(hosts: [
            "a": .synced(400), "b": .synced(100, queue: 300), "c": .synced(100, queue: 300),
        ])
        world.hosts["b"]?.holdsUp = true
        world.hosts["b"]?.idleSeconds = 60
        #expect(world.agents() == .act([]))
        world.hosts["c"] = .synced(400)
        #expect(world.agents() == .act([.leave(host: "b", reason: "it is frozen and blocks the other members")]))
    }

    @Test func `a member that holds up the others is no donor even while it makes progress`() {
        var world = GaleraWorld(hosts: ["a": .synced(), "b": .down(100), "c": .synced()], writer: "a")
        world.hosts["c"]?.holdsUp = true
        world.hosts["c"]?.idleSeconds = 0
        #expect(world.agents() == .act([.join(host: "b", donors: ["a"])]))
    }

    @Test func `a joining member is stopped once it makes no progress beside a frozen one`() {
        var world = GaleraWorld(hosts: ["a": .synced(400), "b": .synced(100), "c": HostDatabase(unit: .starting)])
        world.hosts["b"]?.holdsUp = true
        world.hosts["b"]?.idleSeconds = 60
        world.hosts["c"]?.idleSeconds = 0
        #expect(world.agents() == .wait("c to be synced with the others"))
        world.hosts["c"]?.idleSeconds = 60
        let reason = "it may be waiting for data from b, which is frozen"
        #expect(world.agents() == .act([.stop(host: "c", reason: reason)]))
    }

    @Test func `after an outage the others wait for a long crash recovery`() {
        let world = GaleraWorld(hosts: ["a": .down(90), "b": .down(90), "c": .recovering(forks: [])], leaderless: 3600)
        #expect(world.agents() == .wait("c to recover from a crash"))
    }

    @Test func `the status says that a member is catching up`() {
        #expect(Self.status(Self.joining()).problems == ["MariaDB on c is catching up"])
    }

    @Test func `the status says when catching up has stalled`() {
        let problems = Self.status(Self.joining(idleSeconds: 150)).problems
        #expect(problems == ["MariaDB on c is catching up, but has made no progress for 2 min"])
    }

    @Test func `the status names the statement that holds up writes once`() {
        var world = GaleraWorld(hosts: ["a": .synced(), "b": .synced(), "c": .synced()])
        for name in GaleraWorld.names { world.hosts[name]?.statement = Self.alter }
        let expected =
            #"database writes are waiting for "ALTER TABLE big MODIFY n BIGINT" on the table stats.big (26 s so far), which runs on a, b, c"#
        #expect(Self.status(world).problems == [expected])
    }

    @Test(arguments: [
        ("UPDATE IGNORE log SET a = ?", "log"), ("INSERT INTO `my log`(a) SELECT a FROM b", "my log"),
        ("CREATE UNIQUE INDEX i ON shop.sale(a)", "shop.sale"), ("DROP TABLE IF EXISTS old", "old"),
        ("TRUNCATE log", "log"),
    ])
    func `a statement's table is found`(text: String, table: String) {
        #expect(SlowStatement(text, seconds: 9).table == table)
    }

    @Test(arguments: [HostReboot.Step.reboot, .upgrade], ["b", "c"])
    func `the hosts of a joining member and of its donor wait with a reboot or an upgrade`(
        step: HostReboot.Step,
        host: String
    ) {
        let work = Self.status(Self.joining()).awaitedWork(beforeStopping: host)
        #expect(step.deferred(for: work) == .wait("MariaDB on c to catch up"))
    }

    @Test func `a host without a member does not wait for the database`() {
        #expect(Self.status(Self.joining()).awaitedWork(beforeStopping: "d") == nil)
    }

    private static func keyless(rows: Int, counter: String = "null") throws -> [KeylessTable] {
        let line =
            #"{"database": "stats", "table": "log", "rows": \#(rows), "autoIncrement": \#(counter), "columns": ["at", "a`b"]}"#
        return try KeylessTable.parse(CommandResult(status: 0, output: line + "\n"))
    }

    @Test func `only a large table without a primary key is a warning`() throws {
        #expect(KeylessTable.warning(about: try Self.keyless(rows: 50)) == nil)
        let warning = KeylessTable.warning(about: try Self.keyless(rows: 30_000))
        #expect(warning?.hasPrefix("The large table stats.log has no primary key") == true)
    }

    @Test func `a new key numbers the rows in the same order on all members`() throws {
        #expect(try Self.keyless(rows: 1).first?.remedy.contains("ORDER BY `at`, `a``b`;") == true)
    }

    @Test func `an existing auto-increment column is suggested as the primary key`() throws {
        let tables = try Self.keyless(rows: 1, counter: #""at""#)
        #expect(tables.first?.remedy == "ALTER TABLE `stats`.`log` ADD PRIMARY KEY (`at`);")
    }
}
