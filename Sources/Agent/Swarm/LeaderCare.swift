import EngineTypes
import Hosts
import Logging
import Planning
import Platform
import ServiceLifecycle

/// Restarts this host's Docker when it leads the Swarm in name alone, and makes hosts register again that the leader has overlooked.
///
/// A manager that loses the lead while it takes it can stop half way. Raft may make it the leader again, but then nobody hands out
/// tasks or hears of hosts until its Docker is restarted (moby issue 42314): nothing is deployed, moved or restarted any more.
struct LeaderCare: Service {
    let journal: Journal
    let host: String
    var leader: LeaderTask
    /// Those whose agents answer.
    var nodes: @Sendable () async -> [HostStatus.Node]
    var run: @Sendable (Command) async -> CommandResult? = { await Logger.agent.run($0) }
    var pause: @Sendable () async throws -> Void = { try await Beat.wait(.seconds(20)) }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            // Docker's complaints about the previous leader must not count.
            var passesAsLeader = 0
            await leader.run("checking Docker's dispatcher") {
                try await pause()
            } leading: {
                passesAsLeader += 1
                if passesAsLeader > 3 { await pass() }
                await recall()
            } following: {
                passesAsLeader = 0
                await recall()
            }
        }
    }

    /// A node that registers in the moment in which it is given up stays down for as long as its session lasts. That may pass through any manager.
    func recall() async {
        let all = await nodes()
        for node in all where all.allSatisfy({ $0.address != node.address || $0.state == .down }) {
            let end = Command("ss", ["--kill", "-Htn", "dst", node.address, "sport", ":2377"], timeout: 5)
            guard await run(end)?.lines.isEmpty == false else { continue }
            await journal.note(
                what: "connections ended",
                subject: node.name,
                detail: "the Swarm called it down while it was connected"
            )
        }
    }

    /// Docker's own agent asks the leader every few seconds, and writes down that it is refused. One that just begins to lead
    /// refuses for a moment too.
    func pass() async {
        let complaints = Command(
            "journalctl",
            ["-u", "docker", "-o", "short-unix", "--since", "-45s", "-g", "dispatcher is stopped", "--no-pager", "-q"],
            timeout: 5
        )
        guard let lines = await run(complaints)?.lines else { return }
        let times = lines.compactMap { $0.split(separator: " ").first.flatMap { Double($0) } }
        guard let first = times.first, let last = times.last, times.count > 2, last - first > 25 else { return }
        // It would not end by itself, and systemd starts it again at once; containers hardly notice.
        let end = Command("systemctl", ["kill", "--kill-whom=main", "--signal=KILL", "docker"], timeout: 20)
        guard await run(end)?.succeeded == true else { return }
        await journal.note(
            what: "docker restarted",
            subject: host,
            detail: "it led the Swarm, but handed out no tasks"
        )
    }
}
