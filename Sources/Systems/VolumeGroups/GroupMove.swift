import EngineTypes
import Estate
package import Planning

/// A move of a ``VolumeGroup`` that the operator requested. It labels the target node, and ``GroupPlacement`` completes
/// the move.
package struct GroupMove: Sendable {
    package let group: VolumeGroup
    private let target: Docker.Node
    private let earlierTasks: Set<String>

    /// The failed tasks allowed per service. A new task may fail because it starts before a service that it needs.
    private static let toleratedFailures = 2

    /// Prepares to move a group of services that share volumes to another host.
    ///
    /// - Throws: a ``Failure`` if the group cannot move to that host now.
    package init(_ group: VolumeGroup, to host: String, in swarm: SwarmSnapshot) throws {
        func refusal(_ reason: String, next: String) -> Failure {
            Failure(.refused, "\(group.title) cannot move to \(host): \(reason)", next: next)
        }
        guard let target = swarm.nodes.first(where: { $0.name == host && group.mayStart(on: $0) }) else {
            throw refusal(
                "the host is unavailable, or does not meet their placement constraints",
                next: "check `trivet status`, and `deploy.placement` in their Compose file"
            )
        }
        guard swarm.hasRoom(for: group, on: target) else {
            throw refusal("other services there have the ports or resources that they need", next: "trivet ps \(host)")
        }
        if let obstacle = group.obstacleToMoving {
            throw refusal(obstacle, next: "set `restart: always` in its Compose file, or pause it for the move")
        }
        let ready = Set(swarm.nodes.filter { $0.isReady && $0.id != target.id }.map(\.id))
        let users = swarm.tasks(mounting: group.volumes).filter { $0.hasContainer && ready.contains($0.node ?? "") }
        let outsiders = Set(users.compactMap(\.service)).subtracting(group.members.map(\.id))
        if let job = swarm.services.first(where: { outsiders.contains($0.id) }) {
            throw refusal("\(job.spec.name) is using their volume", next: "try again when it has ended: `trivet jobs`")
        }
        self.group = group
        self.target = target
        earlierTasks = Set(swarm.tasks.map(\.id))
    }

    /// The command that starts the move on a manager. Nil if the group is on the target already.
    package var command: Command? {
        guard !group.has(.current, on: target) else { return nil }
        let labels = group.volumes.map { "--label-add=\(VolumeLabel.key(of: $0))=\(VolumeLabel.next.rawValue)" }
        return Command("docker", ["node", "update"] + labels + [target.id])
    }

    /// Returns what the move is waiting for, or nil when all members run on the target.
    ///
    /// - Throws: a ``Failure`` if the move will not succeed.
    package func remainder(in swarm: SwarmSnapshot) throws -> String? {
        let node = swarm.nodes.first { $0.id == target.id }
        if let node, group.has(.next, on: node) { return "\(group.title) to stop on the previous host" }
        guard let node, group.has(.current, on: node) else {
            throw failure(.failed, "The host became unavailable, or cannot mount volumes.", next: "trivet status")
        }
        let missing = try group.members.filter { try !hasArrived($0, in: swarm) }.map(\.spec.name)
        return missing.isEmpty ? nil : "\(missing.joined(separator: ", ")) to start on \(target.name)"
    }

    /// Returns the error to show when Trivet stops waiting for a move that is still in progress.
    package func unfinished(_ kind: Failure.Kind, waitingFor remainder: String) -> Failure {
        failure(kind, "The move continues, and is waiting for \(remainder).", next: "trivet ps --all")
    }

    private func hasArrived(_ service: Docker.Service, in swarm: SwarmSnapshot) throws -> Bool {
        let tasks = swarm.tasks.filter { $0.service == service.id && $0.node == target.id }
        let running = tasks.count { $0.isWanted && $0.status?.state == .running }
        if running + service.finished(among: swarm.tasks).count >= service.wantedReplicas { return true }
        let failed = tasks.filter { !earlierTasks.contains($0.id) && [.failed, .rejected].contains($0.status?.state) }
        guard failed.count > Self.toleratedFailures else { return false }
        let name = service.spec.name
        throw failure(.failed, "\(name): \(failed[0].status?.error ?? "its tasks fail")", next: "trivet logs \(name)")
    }

    private func failure(_ kind: Failure.Kind, _ cause: String, next: String) -> Failure {
        Failure(kind, "the move of \(group.title) to \(target.name) has not completed", words: cause, next: next)
    }
}
