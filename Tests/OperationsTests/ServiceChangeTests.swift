import FoundationEssentials
import Hosts
import Planning
import Synchronization
import TestSupport
import Testing

@testable import Operations
@testable import Systems

/// Changes of one service, from the operator's end to the scripts that hosts run.
@Suite(.patientTimeouts) struct `Following a service` {
    /// Its new task finds no host.
    private static let stuck = FakeHosts(
        ["a"],
        agent: {
            SwarmSample(
                services: [SwarmSample.service("site_web", update: "updating")],
                tasks: [SwarmSample.task("2", "pending", host: "", error: "no suitable node")]
            ).answer($0.path)
        }
    )

    private static func restart(stopping: Bool = false) async throws -> (Failure?, said: [String]) {
        let rollOut = RollOut(.restart, of: "site_web")
        let time = ExecutionTests.stopwatch()
        let follower = await RollOutFollower.begin(rollOut, on: "a", of: stuck, time: time)
        let said = Mutex<[String]>([])
        let failure = await follower.follow(timeout: .seconds(300), stopping: { stopping }) { line in
            said.withLock { $0.append(line) }
        }
        return (failure, said.withLock { $0 })
    }

    @Test func `a restart that cannot be completed ends after its timeout, with the reason of its task`() async throws {
        let (failure, said) = try await Self.restart()
        let missing = "waiting for site_web 0 of 1 (no suitable node)"
        #expect(said == [missing])
        #expect(failure?.kind == .timeout)
        #expect(failure?.what == "the change to site_web is not complete: \(missing)")
    }

    @Test func `a restart that nobody watches any more goes on, and the operator is told`() async throws {
        let (failure, _) = try await Self.restart(stopping: true)
        #expect(failure?.kind == .interrupted)
        #expect(failure?.what == "you stopped watching site_web; Swarm continues the update")
    }

    @Test func `a failed version is reported when the one before serves again`() async throws {
        let looks = Mutex(0)
        // First the new version fails, then the version before is held back for two looks.
        let hosts = FakeHosts(
            ["a"],
            agent: { request in
                let look = looks.withLock { looks in
                    if request.path.hasPrefix("/tasks") { looks += 1 }
                    return looks
                }
                let state = look < 5 ? "ready" : "running"
                return SwarmSample(
                    services: [SwarmSample.service("site_web", update: "rollback_started")],
                    tasks: [SwarmSample.task("\(look)", state, desired: state)]
                ).answer(request.path)
            }
        )
        let time = ExecutionTests.stopwatch()
        let follower = await RollOutFollower.begin(RollOut(stack: "site"), on: "a", of: hosts, time: time)
        let said = Mutex<[String]>([])
        let failure = await follower.follow(timeout: .seconds(300), stopping: { false }) { line in
            said.withLock { $0.append(line) }
        }
        #expect(failure?.what == "the service site_web failed to start; its previous version is running again")
        #expect(
            said.withLock { $0 } == [
                "web failed to start: Swarm is rolling it back", "waiting for the previous version: web 0 of 1",
            ]
        )
    }

    @Test func `a move's placement constraint is removed when the session ends`() async throws {
        let directory = "/tmp/trivet-move-\(UUID().uuidString)"
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        // A service with as many constraints as it was given.
        let docker = """
            #!/bin/sh
            cd '\(directory)'
            case "$*" in
            'node inspect '*) echo 'ready active' ;;
            'service inspect '*) cat placement 2> /dev/null ;;
            *--constraint-add*) echo '[node.id==n2]' > placement ;;
            *--constraint-rm*) rm placement && touch released ;;
            esac
            """
        try Data(docker.utf8).write(to: URL(filePath: "\(directory)/docker"))
        try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: "\(directory)/docker")
        let service = ServiceChange.Service(name: "site_station", replicas: 1)
        let nodes = [SwarmNode(id: "n2", name: "merlin", manager: true)]
        let move = try #require(try ServiceChange.move(to: "merlin").command(for: service, among: nodes))
        // The outer shell stands for the session.
        let script = "PATH=\(directory):$PATH; \(move); cat \(directory)/placement"
        let session = try await Shell.run(Command("sh", ["-c", script]))
        #expect(session.output == "[node.id==n2]\n")
        let waiting = "until [ -e \(directory)/released ]; do sleep 0.02; done"
        #expect(try await Shell.run(Command("sh", ["-c", waiting], timeout: 20)).succeeded)
    }
}
