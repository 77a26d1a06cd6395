import Foundation
import Hosts
import Planning
import Systems
import TestSupport
import Testing

/// `member.sh` with shell functions in the place of systemd and MariaDB.
@Suite(.patientTimeouts) struct `Starting and stopping a member` {
    /// - Returns: the lines that the command printed, after the definitions of `standIns`.
    private static func run(_ command: Command, with standIns: String) async throws -> [String] {
        try await withHostTree(["/run/trivet/seconds": ""]) { root in
            var lines = try #require(command.arguments.last).split(separator: "\n").map(String.init)
            lines.insert("cd /run/trivet\n\(standIns)", at: lines.count - 1)
            let script = lines.joined(separator: "\n").replacing("/run/", with: "\(root)/run/")
                .replacing(DatabaseNames.data, with: "\(root)/data")
            return try await Shell.check(Command("sh", ["-euc", script])).lines
        }
    }

    private static func server(_ state: String, galera: String) -> String {
        """
        systemctl() { case $1 in is-active) echo \(state) ;; restart | stop | kill) echo $1 ;; esac; }
        answer() { printf 'wsrep_on\\t\(galera)\\n'; }
        client=answer
        """
    }

    @Test(arguments: [
        ("active", "ON", false), ("active", "", false), ("activating", "", false), ("active", "OFF", true),
        ("failed", "", true),
    ])
    func `joining restarts only a server that is down or runs without Galera`(
        state: String,
        galera: String,
        restarts: Bool
    ) async throws {
        let done = try await Self.run(DatabaseCommands.join(donors: []), with: Self.server(state, galera: galera))
        #expect(done == (restarts ? ["restart"] : []))
    }

    @Test func `the data of a member that has begun to join is not set aside`() async throws {
        #expect(try await Self.run(DatabaseCommands.setAside("1"), with: Self.server("activating", galera: "")) == [])
    }

    @Test(arguments: [(1001.0, true), (1000.0, false)])
    func `a member restarts the cluster only while its votes hold`(deadline: Double, starts: Bool) async {
        let standIns = """
            for name in await_turn note_forks calm rm sed; do eval "$name() { :; }"; done
            date() { echo 1000; }
            start_cluster() { echo started; }
            """
        let command = DatabaseCommands.recover(noting: [], until: Date(timeIntervalSince1970: deadline))
        let done: [String] = (try? await Self.run(command, with: standIns)) ?? []
        #expect(done == (starts ? ["started"] : []))
    }

    @Test func `the statement that revives a member checks the time and the position of the vote`() async throws {
        let position = HostDatabase.Position("abc", 9)
        let command = DatabaseCommands.revive(noting: [], at: position, until: Date(timeIntervalSince1970: 1000))
        let standIns = "note_forks() { :; }\nanswer() { echo \"$2\"; }\nclient=answer"
        let statement: String = try await Self.run(command, with: standIns).joined(separator: " ")
        #expect(statement.contains("IF(UNIX_TIMESTAMP() < 1000 AND "))
        #expect(statement.contains("'wsrep_last_committed') = '9', 'ON', "))
    }

    /// The stop takes 60 of the script's seconds, which pass without any waiting.
    @Test(arguments: [(900, []), (10, ["kill"])])
    func `a stopping server is killed only if it makes no progress`(workPerSecond: Int, expected: [String]) async throws
    {
        let standIns = """
            sleep() { :; }
            work_done() { echo >> seconds; echo $(($(wc -l < seconds) * \(workPerSecond))); }
            systemctl() {
                case $1 in
                    stop) until [ -e killed ] || [ $(wc -l < seconds) -ge 60 ]; do :; done ;;
                    kill) echo kill; touch killed ;;
                esac
            }
            """
        #expect(try await Self.run(DatabaseCommands.stop, with: standIns) == expected)
    }
}
