import NIOCore
import RouterProtocol
import Testing

@testable import Router

@Suite struct RoutingTests {
    private let read = Statement(kind: .read, place: .anywhere)

    @Test func `reads outside transactions leave the writer alone`() {
        #expect(Route.decide(read, state: SessionState().routing, policy: .split).route == .reader)
        #expect(Route.decide(Statement(), state: SessionState().routing, policy: .split).route == .main)
        #expect(
            Route.decide(Statement(kind: .beginReadOnly), state: SessionState().routing, policy: .split).route
                == .reader
        )
    }

    static let held: [(StatusFlags, UntrackedState, Route.Reason)] = [
        ([.autocommit, .inTransaction], [], .transaction), ([], [], .noAutocommit),
        ([.autocommit], .temporaryTables, .left), ([.autocommit], .locks, .left),
    ]

    @Test(arguments: held)
    func `session state that exists only on the writer keeps reads there`(
        status: StatusFlags,
        untrackedState: UntrackedState,
        reason: Route.Reason
    ) {
        var state = SessionState()
        state.status = status
        state.untrackedState = untrackedState
        let decided = Route.decide(read, state: state.routing, policy: .split)
        #expect(decided.route == .main)
        #expect(decided.reason == reason)
    }

    @Test(arguments: [RouterSettings.Policy.writer, .local])
    func `the writer and local policies send reads over the main connection`(policy: RouterSettings.Policy) {
        #expect(Route.decide(read, state: SessionState().routing, policy: policy).route == .main)
    }

    @Test func `session state is replayed from the changes that members reported`() {
        var state = SessionState()
        var answer = OKPacket()
        answer.changes = [
            .variable(name: "sql_mode", value: "ANSI_QUOTES"), .variable(name: "max_statement_time", value: "5.500000"),
            .variable(name: "session_track_schema", value: "ON"), .schema("board"),
            .variable(name: "character_set_results", value: ""), .variable(name: "lc_time_names", value: "x'y\\"),
        ]
        state.apply(answer)
        let text =
            "SET sql_mode='ANSI_QUOTES',max_statement_time=5.500000,character_set_results=NULL,lc_time_names='x''y\\\\'"
        #expect(state.replay(since: 0) == text)
        #expect(state.replay(since: 2) == "SET character_set_results=NULL,lc_time_names='x''y\\\\'")
        #expect(state.replay(since: state.version) == nil)
        #expect(state.schema == "board")
    }

    @Test func `an explicit collation is replayed after its character set`() {
        var state = SessionState()
        var answer = OKPacket()
        answer.changes = [.variable(name: "character_set_connection", value: "utf8mb4")]
        #expect(answer.setsCharacters)
        state.apply(answer)
        state.collate("utf8mb4_bin")
        #expect(
            state.replay(since: 0) == "SET character_set_connection='utf8mb4',collation_connection='utf8mb4_bin'"
        )
    }

    @Test(arguments: [
        ("sql_auto_is_null", "ON", "OFF"), ("profiling", "ON", "OFF"),
        ("tx_isolation", "READ-UNCOMMITTED", "REPEATABLE-READ"),
    ])
    func `variables that depend on the writer's state keep reads there while they are set`(
        name: String,
        on: String,
        off: String
    ) {
        var state = SessionState()
        var answer = OKPacket()
        for (value, route) in [(on, Route.main), (off, .reader)] {
            answer.changes = [.variable(name: name, value: value)]
            state.apply(answer)
            #expect(Route.decide(read, state: state.routing, policy: .split).route == route)
        }
    }

    @Test func `a character set that can hide quotes is detected from the login's collation`() {
        var state = SessionState(collation: 13)
        #expect(state.hidesQuotes)
        var answer = OKPacket()
        answer.changes = [.variable(name: "character_set_client", value: "utf8mb4")]
        state.apply(answer)
        #expect(!state.hidesQuotes)
        state.reset()
        #expect(state.hidesQuotes)
    }

    @Test func `a member that requests flow control without committing is eventually reported as stalled`() {
        func report(_ committed: Int, waits: Bool = true) -> MemberReport {
            MemberReport(values: ["wsrep_flow_control_requested": "\(waits)", "wsrep_last_committed": "\(committed)"])
        }
        var standstill = FlowControlStallDetector()
        let start = ContinuousClock.now
        let told = [(0, 7, true), (9, 7, true), (10, 8, true), (20, 8, true), (21, 8, false)].map {
            second,
            committed,
            waits in
            standstill.note(report(committed, waits: waits), now: start + .seconds(second))
        }
        #expect(told == [false, false, false, true, false])
    }

    @Test func `concurrent logins are limited per address`() {
        let registry = SessionRegistry()
        #expect([1, 2, 3].map { _ in registry.reserveLoginSlot("10.0.0.1", most: 2) } == [true, true, false])
        #expect(registry.reserveLoginSlot("10.0.0.2", most: 2))
        registry.releaseLoginSlot("10.0.0.1")
        #expect(registry.reserveLoginSlot("10.0.0.1", most: 2))
    }

    @Test func `queued logins are limited per address`() {
        let registry = SessionRegistry()
        #expect([1, 2, 3].map { _ in registry.waits("10.0.0.1", most: 2) } == [true, true, false])
        #expect(registry.waits("10.0.0.2", most: 2))
        #expect(registry.reserveLoginSlot("10.0.0.1", most: 1))
        registry.waited("10.0.0.1")
        #expect(registry.waits("10.0.0.1", most: 2))
    }

    @Test func `the last insert ID is replayed with the session state`() {
        var state = SessionState()
        var answer = OKPacket()
        answer.insertID = 41
        state.apply(answer)
        #expect(state.replay(since: 0, withInsertID: true) == "SET last_insert_id=41")
        #expect(state.isMovable)
        state.untrackedState = .userVariables
        #expect(!state.isMovable)
    }

    @Test func `session state changes are parsed from an OK packet`() {
        let bytes: [UInt8] =
            [0, 0, 0, 3, 0x40, 0, 0, 0, 32, 5, 9, 8] + Array("T_______".utf8) + [4, 0x13, 0x12]
            + Array("START TRANSACTION;".utf8)
        let answer = OKPacket(payload: ByteBuffer(bytes: bytes))
        #expect(answer?.changes == [.transaction("T_______"), .characteristics("START TRANSACTION;")])
        #expect(answer?.status.contains(.inTransaction) == true)
    }

    // MARK: Writes that must be seen

    @Test func `a replication check covers only the writes made before it began`() {
        var watermark = ReplicationWatermark()
        let first = watermark.wrote()
        #expect(!watermark.hasReached(1, first))
        let isAsked = watermark.begin(1, now: .uptimeNanoseconds(1))
        let second = watermark.wrote()
        let isAskedTwice = watermark.begin(1, now: .uptimeNanoseconds(2))
        #expect(isAsked)
        #expect(!isAskedTwice)
        watermark.end(1, isReached: true)
        #expect(watermark.hasReached(1, first))
        #expect(!watermark.hasReached(1, second))
        #expect(!watermark.hasReached(2, first))
    }

    @Test func `a failed replication check confirms nothing, and is retried after a pause`() {
        var watermark = ReplicationWatermark()
        let mark = watermark.wrote()
        let isAsked = watermark.begin(1, now: .uptimeNanoseconds(0))
        watermark.end(1, isReached: false)
        #expect(!watermark.hasReached(1, mark))
        let isAskedAtOnce = watermark.begin(1, now: .uptimeNanoseconds(1))
        let isAskedLater = watermark.begin(1, now: .uptimeNanoseconds(0) + ReplicationWatermark.pace)
        #expect(isAsked)
        #expect(!isAskedAtOnce)
        #expect(isAskedLater)
    }

    // MARK: The writer

    private func choose(_ choice: inout WriterChoice, _ members: [(String, Bool?)], _ expected: String?) {
        let chosen = choice.choose(members.map { WriterChoice.Candidate(name: $0.0, isUsable: $0.1) })
        #expect(chosen == expected)
    }

    private func report(view: Int, size: Int) -> MemberReport {
        MemberReport(values: [
            "wsrep_on": "ON", "wsrep_cluster_status": "Primary", "wsrep_cluster_conf_id": "\(view)",
            "wsrep_cluster_size": "\(size)",
        ])
    }

    @Test func `responding members form the whole cluster only if their view and its size match`() {
        #expect(!MemberReport.formWholeCluster([]))
        #expect(!MemberReport.formWholeCluster([report(view: 7, size: 3), report(view: 7, size: 3)]))
        #expect(!MemberReport.formWholeCluster([report(view: 7, size: 3), report(view: 8, size: 2)]))
        #expect(MemberReport.formWholeCluster([report(view: 8, size: 2), report(view: 8, size: 2)]))
        #expect(!MemberReport.formWholeCluster([MemberReport(values: ["wsrep_on": "OFF"])]))
    }

    @Test func `the writer stays while it is usable, and then the next member in order takes over`() {
        var choice = WriterChoice()
        choose(&choice, [("a", nil), ("b", true)], nil)
        choose(&choice, [("a", false), ("b", true), ("c", true)], "b")
        choose(&choice, [("a", true), ("b", true), ("c", true)], "b")
        choose(&choice, [("a", true), ("b", false), ("c", true)], "c")
        choose(&choice, [("a", true), ("b", true), ("c", false)], "a")
        choose(&choice, [("a", false), ("b", false), ("c", false)], nil)
        choose(&choice, [("a", true), ("b", true), ("c", true)], "a")
    }

    @Test func `an assignment with a repeated or older epoch is ignored`() {
        var choice = WriterChoice()
        let isNews = choice.hear(.init(writer: "c", epoch: 4))
        #expect(isNews)
        choose(&choice, [("a", true), ("b", true), ("c", true)], "c")
        let isNewsAgain = choice.hear(.init(writer: "a", epoch: 4))
        let isOldNews = choice.hear(.init(writer: "b", epoch: 3))
        #expect(!isNewsAgain)
        #expect(!isOldNews)
        choose(&choice, [("a", true), ("b", true), ("c", true)], "c")
    }

    @Test func `no writer is chosen until the assigned member has been checked`() {
        var choice = WriterChoice()
        choose(&choice, [("a", true), ("b", nil)], "a")
        _ = choice.hear(.init(writer: "b", epoch: 1))
        choose(&choice, [("a", true), ("b", nil)], nil)
        choose(&choice, [("a", true), ("b", false)], "a")
    }

    @Test(arguments: [
        (
            ["wsrep_on": "ON", "wsrep_cluster_status": "Primary", "wsrep_ready": "ON", "wsrep_local_state": "4"],
            MemberCondition.usable
        ),
        (["wsrep_on": "ON", "wsrep_cluster_status": "non-Primary"], .unusable("is not in the primary component")),
        (
            [
                "wsrep_on": "ON", "wsrep_cluster_status": "Primary", "wsrep_ready": "ON", "wsrep_local_state": "2",
            ], .readable("is a donor")
        ),
        (
            [
                "wsrep_on": "ON", "wsrep_cluster_status": "Primary", "wsrep_ready": "ON", "wsrep_local_state": "2",
                MajorityExemption.variable: MajorityExemption.value,
            ], .usable
        ),
        (
            [
                "wsrep_on": "ON", "wsrep_cluster_status": "Primary", "wsrep_ready": "ON", "wsrep_local_state": "1",
                "wsrep_local_state_comment": "Joining",
            ], .unusable("is Joining")
        ),
        (["wsrep_on": "OFF", "read_only": "0"], .usable), (["read_only": "1"], .readable("is read-only")),
        ([:], .unusable("reported no status")),
    ])
    func `a member's status variables determine its condition`(values: [String: String], condition: MemberCondition) {
        #expect(MemberReport(values: values).condition == condition)
    }
}
