import Engines
import Platform
import Systems

/// Decides which containers a followed log has to read, and from which time.
actor FollowedContainers {
    struct Turn: Sendable {
        var container: ContainerStatus
        /// The time of the newest line that has been sent.
        var last: LogTime?
    }

    private struct Progress {
        var last: LogTime?
        var isBeingRead = false
        /// Whether the container had already stopped when it was last opened.
        var isComplete = false
        var problem: String?
    }

    /// A host can have hundreds of stopped containers, and each open log holds a connection to Docker.
    private static let stoppedPerRound = 16

    private let delivered: [String: LogTime]
    private var known: [String: Progress] = [:]

    /// - Parameter delivered: what the reader has from an earlier stream, as in ``LogQuery/delivered``.
    init(delivered: [String: LogTime] = [:]) { self.delivered = delivered }

    var isIdle: Bool { !known.values.contains { $0.isBeingRead } }

    /// Returns the containers to open now. A container is read once more after it has stopped, because Docker can end
    /// a followed log before its last lines.
    func begin(among containers: [ContainerStatus]) -> [Turn] {
        let present = Set(containers.map { $0.id })
        known = known.filter { present.contains($0.key) || $0.value.isBeingRead }
        var turns: [Turn] = []
        var stopped = 0
        for container in containers where container.state != .created {
            var progress = known[container.id] ?? Progress(last: delivered[LogQuery.key(ofContainer: container.id)])
            let states: [Docker.ContainerState] = [.running, .paused, .restarting]
            let isUp = states.contains(container.state)
            guard !progress.isBeingRead, isUp || (!progress.isComplete && stopped < Self.stoppedPerRound) else {
                continue
            }
            if !isUp { stopped += 1 }
            progress.isBeingRead = true
            progress.isComplete = !isUp
            known[container.id] = progress
            turns.append(Turn(container: container, last: progress.last))
        }
        return turns
    }

    /// Records the end of a turn, and returns its problem unless that has been reported before.
    func end(_ id: String, last: LogTime?, problem: String?) -> String? {
        guard var progress = known[id] else { return problem }
        let isRepeated: Bool = progress.problem == problem
        progress.last = last ?? progress.last
        progress.isBeingRead = false
        progress.problem = problem
        known[id] = progress
        return isRepeated ? nil : problem
    }
}
