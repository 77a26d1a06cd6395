import EngineTypes
import Hosts
import Logging
import Planning
import Platform

/// Restarts this host's Docker if it is the Swarm leader but dispatches no tasks. It also makes nodes register again
/// that Swarm wrongly lists as down.
///
/// A manager that loses the leadership while taking it can get stuck (moby issue 42314). If Raft elects it again, it
/// neither assigns tasks nor tracks nodes. Nothing is deployed, moved or restarted until its Docker restarts.
struct LeaderWatchdog: CancellableService {
    let journal: Journal
    let host: String
    var leader: LeaderTask
    /// Returns the Swarm nodes whose agents respond.
    var nodes: @Sendable () async -> [HostStatus.Node]
    var pause: @Sendable () async throws -> Void = { try await SharedTimer.wait(.seconds(20)) }

    func work() async {
        // Skip the first passes as leader, because Docker's log may still have errors about the previous leader.
        var passesAsLeader = 0
        await leader.run("checking Docker's dispatcher") {
            try await pause()
        } leading: {
            passesAsLeader += 1
            if passesAsLeader > 3 { await pass() }
            await reconnectDownNodes()
        } following: {
            passesAsLeader = 0
            await reconnectDownNodes()
        }
    }

    /// Closes the Swarm connections of live nodes that are listed as down. A node that registers just as Swarm gives up
    /// on it stays down until its session ends. That session may go through any manager.
    ///
    /// The leader is spared. Its own session is local, and its connections carry Raft's messages.
    func reconnectDownNodes() async {
        let all = await nodes()
        for node in all where !node.leader && all.allSatisfy({ $0.address != node.address || $0.state == .down }) {
            let end = Command("ss", ["--kill", "-Htn", "dst", node.address, "sport", ":2377"], timeout: 5)
            guard await Logger.agent.run(end)?.lines.isEmpty == false else { continue }
            await journal.note(
                what: "connections ended",
                subject: node.name,
                detail: "Swarm listed the node as down although it was connected"
            )
        }
    }

    /// Restarts Docker if it has logged "dispatcher is stopped" for more than 25 s. A stuck leader causes that error
    /// every few seconds, but gaining or losing the leadership also causes it briefly.
    func pass() async {
        let complaints = Command(
            "journalctl",
            ["-u", "docker", "-o", "short-unix", "--since", "-45s", "-g", "dispatcher is stopped", "--no-pager", "-q"],
            timeout: 5
        )
        guard let lines = await Logger.agent.run(complaints)?.lines else { return }
        let times = lines.compactMap { $0.split(separator: " ").first.flatMap { Double($0) } }
        guard let first = times.first, let last = times.last, times.count > 2, last - first > 25 else { return }
        let isContinuous = zip(times, times.dropFirst()).allSatisfy { $1 - $0 < 15 }
        guard isContinuous else { return }
        // A stuck Docker would not stop gracefully. systemd restarts it at once, and containers are barely affected.
        let end = Command("systemctl", ["kill", "--kill-whom=main", "--signal=KILL", "docker"], timeout: 20)
        guard await Logger.agent.run(end)?.succeeded == true else { return }
        await journal.note(
            what: "docker restarted",
            subject: host,
            detail: "it was the Swarm leader, but dispatched no tasks"
        )
    }
}
