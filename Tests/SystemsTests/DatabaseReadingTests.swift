import Estate
import Planning
import Platform
import RouterProtocol
import Testing

@testable import Systems

@Suite struct `What a server holds` {
    static let output = """
        database\tforum_1
        database\told
        database\tmysql
        account\tforum\t%\tmysql_native_password\t*2470C0C06DEE42FD1618BB99005ADCA2EC9D1E19\t/CN=router\t0
        account\treader\t%\tmysql_native_password\t*00\t\ttrue
        account\tgone\t%\tmysql_native_password\t*00\t\t0
        account\troot\tlocalhost\tunix_socket\t\t\t0
        done
        grant\tGRANT PROXY ON ``@`%` TO `forum`@`%` WITH GRANT OPTION
        grant\tGRANT USAGE ON *.* TO `forum`@`%` IDENTIFIED BY PASSWORD '*2470C0C06DEE42FD1618BB99005ADCA2EC9D1E19' REQUIRE SUBJECT '/CN=router'
        grant\tGRANT ALL PRIVILEGES ON `forum\\_1`.* TO `forum`@`%`
        grant\tGRANT USAGE ON *.* TO `reader`@`%` IDENTIFIED BY PASSWORD '*00'
        grant\tGRANT SHOW VIEW, SELECT, INSERT ON `forum\\_1`.* TO `reader`@`%` WITH GRANT OPTION
        """

    static let goal = DatabaseGoal(
        cluster: GaleraWorld.goal,
        databases: ["forum_1"],
        accounts: [
            .init("forum", at: "%", login: .password(Secret("password")), grants: [.init("forum_1", mayWrite: true)]),
            .init("reader", at: "%", login: .password(Secret("x")), grants: [.init("forum_1", mayWrite: false)]),
        ]
    )

    @Test func `only an account that differs from the goal is changed, with the reasons`() throws {
        let contents = try #require(DatabaseObservation.contents(CommandResult(status: 0, output: Self.output)))
        let actions = contents.actions(for: Self.goal)
        #expect(
            actions == [
                .grant(
                    Self.goal.accounts[1],
                    reasons: [
                        "its password differs", "it may log in without a router's certificate", "it is locked",
                        "it lacks SELECT, SHOW VIEW ON `forum\\_1`.*",
                        "it has INSERT, SELECT, SHOW VIEW ON `forum\\_1`.* WITH GRANT OPTION",
                    ],
                    resetsRights: true
                )
            ]
        )
    }

    @Test func `an existing account is not made to require a certificate while a host is away`() throws {
        var goal = Self.goal
        let contents = try #require(DatabaseObservation.contents(CommandResult(status: 0, output: Self.output)))
        goal.accounts.removeFirst()
        let actions = contents.actions(for: goal, isWhole: false)
        guard case .grant(let account, let reasons, _) = try #require(actions.first) else { return }
        #expect(account.takesAnyCertificate)
        #expect(!reasons.contains { $0.contains("certificate") })
        #expect(DatabaseStatements.make(actions[0]).reveal().contains("REQUIRE X509"))
        #expect(
            DatabaseContents().actions(for: goal, isWhole: false).last
                == .grant(goal.accounts[0], reasons: [], resetsRights: false)
        )
    }

    @Test func `an apply does not unlock the users of a database whose tables are half swapped`() throws {
        let record = #"["aside", "trivet is swapping tables/forum_1/copy/in"]"#
        let locked = Self.output.replacing("/CN=router\t0", with: "/CN=router\t1")
        let before = try #require(DatabaseObservation.contents(CommandResult(status: 0, output: locked)))
        let during = try #require(
            DatabaseObservation.contents(CommandResult(status: 0, output: "\(record)\n\(locked)"))
        )
        #expect(before.actions(for: Self.goal).contains { $0.change.details == ["it is locked"] })
        #expect(before.refusals(for: Self.goal).isEmpty)
        #expect(during.actions(for: Self.goal).isEmpty)
        #expect(during.refusals(for: Self.goal).map(\.next) == ["trivet db replace forum_1 copy"])
    }

    @Test(arguments: [("old", "copy"), ("aside", "old")])
    func `a database of an unfinished swap is not offered for dropping`(aside: String, other: String) throws {
        let record = #"["\#(aside)", "trivet is swapping tables/forum_1/\#(other)/out"]"#
        let result = CommandResult(status: 0, output: "\(record)\n\(Self.output)")
        let contents = try #require(DatabaseObservation.contents(result))
        #expect(contents.extra(beside: Self.goal).databases.isEmpty)
        #expect(contents.swap(using: "old")?.command == "trivet db replace forum_1 \(other)")
    }

    @Test func `undeclared databases and accounts are listed`() throws {
        let contents = try #require(DatabaseObservation.contents(CommandResult(status: 0, output: Self.output)))
        let extra = contents.extra(beside: Self.goal)
        #expect(extra.databases == ["old"])
        #expect(extra.accounts == ["gone@%"])
    }

    @Test(arguments: [CommandResult(status: 1, output: output), CommandResult(status: 0, output: "database\tforum")])
    func `failed or incomplete output is rejected`(result: CommandResult) {
        #expect(DatabaseObservation.contents(result) == nil)
    }

    @Test func `an empty server gets everything`() {
        let actions = DatabaseContents().actions(for: Self.goal)
        #expect(actions.count == 3)
        #expect(actions.first == .make(database: "forum_1"))
    }

    @Test func `names and passwords cannot leave their quotes`() {
        let account = DatabaseGoal.Account(
            "o'b\\x",
            at: "%",
            login: .password(Secret("p")),
            grants: [.init("a`b", mayWrite: true)]
        )
        let text = DatabaseStatements.make(.grant(account, reasons: [], resetsRights: false)).reveal()
        #expect(
            text.contains("CREATE USER IF NOT EXISTS 'o''b\\\\x'@'%' IDENTIFIED VIA mysql_native_password USING '*")
        )
        #expect(text.contains("GRANT ALL PRIVILEGES ON `a``b`.* TO 'o''b\\\\x'@'%';"))
        #expect(!text.contains("REVOKE"))
    }
}

@Suite struct `Votes for a start` {
    static let claim = DatabaseVoteRequest(host: "a", position: .init(GaleraWorld.cluster, 9))

    @Test(arguments: [HostDatabase.down(9), .down(8), .down(nil), .lonely(9)])
    func `a member votes for a candidate whose data is at least as new`(own: HostDatabase) {
        var votes = VoteTracker()
        #expect(votes.answer(Self.claim, own: own, now: 0).refusal == nil)
    }

    static let refusing: [HostDatabase?] = [
        nil, .down(10), .lonely(10), .synced(9), HostDatabase(unit: .starting), HostDatabase(unit: .stopping),
    ]

    @Test(arguments: refusing)
    func `a member refuses its vote while it accepts writes, is starting or has newer data`(own: HostDatabase?) {
        var votes = VoteTracker()
        #expect(votes.answer(Self.claim, own: own, now: 0).refusal != nil)
    }

    @Test func `a member votes for one candidate at a time`() {
        var votes = VoteTracker()
        let other = DatabaseVoteRequest(host: "b", position: Self.claim.position)
        #expect(votes.answer(Self.claim, own: .down(9), now: 0).refusal == nil)
        #expect(votes.answer(other, own: .down(9), now: 59).refusal == "it already voted for a")
        #expect(votes.answer(Self.claim, own: .down(9), now: 59).refusal == nil)
        #expect(votes.answer(other, own: .down(9), now: 119).refusal == nil)
        votes.release("b")
        #expect(votes.answer(Self.claim, own: .down(9), now: 119).refusal == nil)
    }
}

@Suite struct `What apply does about databases` {
    static let formation = DatabaseFormation(
        goal: DatabaseGoal(cluster: GaleraWorld.goal, databases: ["forum"], accounts: [])
    )

    static func step(_ path: String, on host: String) -> Plan.Step {
        let id = ResourceID(kind: File.kind, name: path)
        return Plan.Step(
            host: host,
            system: SystemName("database"),
            resource: id,
            change: Change(.change, "change"),
            stage: 0
        )
    }

    @Test func `settings that the same plan changes restart the members that read them`() {
        let world = GaleraWorld(hosts: ["a": .synced(), "b": .synced(), "c": .synced()])
        var seen = ObservedDatabases(members: world.seen, contents: DatabaseContents(databases: ["forum"]))
        seen.expect([Self.step("/etc/mysql/mariadb.conf.d/90-trivet.cnf", on: "b"), Self.step("/etc/other", on: "c")])
        let expected = GaleraFormation.Action.restart(host: "b", files: ["/etc/mysql/mariadb.conf.d/90-trivet.cnf"])
        #expect(Self.formation.decision(seen).actions == [.member(expected)])
    }

    @Test func `while quorum is lost the plan says what is waited for`() {
        let world = GaleraWorld(hosts: ["a": HostDatabase(unit: .starting), "b": .down(9), "c": .down(9)])
        let decision = Self.formation.decision(ObservedDatabases(members: world.seen, contents: nil))
        #expect(decision.actions.isEmpty)
        #expect(decision.refusals.first?.next == "trivet db status")
    }

    @Test func `a healthy cluster that does not list its databases is not taken for finished`() {
        let world = GaleraWorld(hosts: ["a": .synced(), "b": .synced(), "c": .synced()])
        let decision = Self.formation.decision(ObservedDatabases(members: world.seen, contents: nil))
        #expect(decision.waiting == "MariaDB to list its databases and accounts")
        #expect(decision.refusals.map(\.kind) == [.unreachable])
    }

    @Test func `a single server that is still starting is waited for, and the plan does not fail`() {
        var goal = Self.formation.goal
        goal.cluster.engine = .mariadb
        let seen = ObservedDatabases(members: GaleraState(hosts: ["a": HostDatabase(unit: .starting)]), contents: nil)
        let decision = DatabaseFormation(goal: goal).decision(seen)
        #expect(decision.waiting == "MariaDB to list its databases and accounts")
        #expect(decision.refusals.isEmpty)
    }

    @Test func `a cluster that is to be bootstrapped gets its databases in the same plan`() {
        let world = GaleraWorld(hosts: ["a": .down(nil), "b": .down(nil), "c": .down(nil)])
        let actions = Self.formation.decision(ObservedDatabases(members: world.seen, contents: nil)).actions
        #expect(actions.first == .member(.bootstrap(host: "a")))
        #expect(actions.last == .content(.make(database: "forum")))
    }
}

@Suite struct `Quorum in the databases' status` {
    @Test func `a non-primary member proves a lost quorum, but unresponsive members do not`() {
        func problems(_ hosts: [String: HostDatabase]) -> [String] {
            DatabaseStatus(GaleraWorld.goal, hosts: hosts).problems
        }
        let late = HostDatabase(unit: .running)
        #expect(
            problems(["a": late, "b": late]) == ["MariaDB on a does not respond", "MariaDB on b does not respond"]
        )
        #expect(problems(["a": late, "b": .lonely()]).contains { $0.hasPrefix("quorum lost") })
    }
}

@Suite struct `The writer in the databases' status` {
    static func status(_ writers: [String: String?]) -> DatabaseStatus {
        let cluster = GaleraWorld.goal
        let routers = writers.mapValues {
            RouterReport(writer: $0, assignment: .init(writer: "a", epoch: 3), members: [])
        }
        return DatabaseStatus(cluster, hosts: [:], routers: routers)
    }

    @Test func `routers with the same writer agree, and a router without one is ignored`() {
        let status = Self.status(["a": "b", "b": "b", "c": nil])
        #expect(status.writer == "b")
        #expect(status.epoch == 3)
        #expect(!status.problems.contains { $0.contains("disagree") })
    }

    @Test func `routers with different writers are a problem`() {
        let status = Self.status(["a": "b", "b": "b", "c": "c"])
        #expect(status.writer == nil)
        #expect(
            status.problems.contains("the routers disagree about the writer: writes go to b from a and b, to c from c")
        )
    }
}
