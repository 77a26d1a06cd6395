import Engines
import Foundation
import Planning
import TestSupport
import Testing

@testable import Agent
@testable import Systems

@Suite(.testClock, .recordedCommands) struct CephMonitorWatchdogTests {
    private struct Monitor: CephMonitorProbe {
        let isPresent = true
        let statusJSON: String
        let operationsJSON: String

        func status() -> Ceph.Monitor? { try? JSONDecoder().decode(Ceph.Monitor.self, from: Data(statusJSON.utf8)) }
        func operations() -> Ceph.Operations? {
            try? JSONDecoder().decode(Ceph.Operations.self, from: Data(operationsJSON.utf8))
        }
        func callElection() { Issue.record("the watchdog called an election") }
    }

    @Test(arguments: [
        (
            description: "osd_failure(failed timeout osd.0 for 9sec e28 v28)", age: 130.0, quorum: 3, minute: 0,
            isRestarted: true
        ),
        ("osd_failure(failed timeout osd.0 for 9sec e28 v28)", 20, 3, 0, false),
        ("osd_failure(failed timeout osd.0 for 9sec e28 v28)", 130, 2, 0, false),
        ("osd_failure(failed timeout osd.0 for 9sec e28 v28)", 130, 3, 1, false),
        ("mon_command({})", 130, 3, 0, false),
    ])
    func `a monitor with a stuck failure report is restarted only with a full quorum and in its time slot`(
        _ trial: (description: String, age: Double, quorum: Int, minute: Int, isRestarted: Bool)
    ) async throws {
        let gates = try CephGateTests.Fixture()
        defer { gates.end() }
        let answer = #"{"ops":[{"description":"\#(trial.description)","age":\#(trial.age)}],"num_ops":1}"#
        let status = #"{"quorum":\#(Array(0..<trial.quorum)),"monmap":{"mons":[{"rank":0},{"rank":1},{"rank":2}]}}"#
        let care = CephMonitorWatchdog(
            settings: AgentSettings(
                estate: "home",
                host: "h1",
                address: "10.78.0.1",
                peers: [.init(name: "h2", address: "10.78.0.2"), .init(name: "h3", address: "10.78.0.3")],
                edgePort: 80
            ),
            journal: gates.journal,
            monitor: Monitor(statusJSON: status, operationsJSON: answer)
        )
        TestClock.current.setDate(unixTime: trial.minute * 60)
        await care.pass()
        let restarts = RecordedCommands.current.all.map(\.arguments)
        #expect(restarts == (trial.isRestarted ? [["restart", "ceph-mon@h1"]] : []))
    }
}
