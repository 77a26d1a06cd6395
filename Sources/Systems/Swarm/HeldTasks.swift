/// Detects tasks that Swarm holds in the ready state while it waits for a predecessor that never ran.
///
/// When an update fails, Swarm creates another task of the failed version before it starts the rollback. With a fixed
/// port, only one of the two versions can be scheduled. If that is the previous version, it waits a minute for the
/// other task to stop.
/// See docs/internals/swarm.md, "Rolling updates and rollbacks".
package struct HeldTasks: Sendable {
    package struct Task: Sendable, Equatable {
        package var id: String
        package var service: String
        /// The delay that the service is configured to wait between two tasks.
        package var delay: Duration

        package init(id: String, service: String, delay: Duration) {
            self.id = id
            self.service = service
            self.delay = delay
        }
    }

    /// A task of the same service.
    package struct Sibling: Sendable, Equatable {
        package var id: String
        /// The task's slot number, or its host for a global service.
        package var place: String
        /// Whether the task is assigned to a host and has not ended.
        package var isAlive: Bool

        package init(id: String, place: String, isAlive: Bool) {
            self.id = id
            self.place = place
            self.isAlive = isAlive
        }
    }

    /// The wait before a held task is inspected. It exceeds Swarm's normal gap between stopping one task and starting
    /// the next.
    private static let gracePeriod = Duration.seconds(3)

    /// The time at which each task was first seen held back or was last inspected.
    private var since: [String: Duration] = [:]

    package init() {}

    /// Returns the held tasks that have waited long enough to be inspected.
    ///
    /// - Parameters:
    ///   - isLeader: whether this host is the Swarm leader.
    ///   - now: a monotonic time.
    package mutating func next(_ held: [Task], isLeader: Bool, now: Duration) -> [Task] {
        let held = isLeader ? held : []
        since = held.reduce(into: [:]) { $0[$1.id] = since[$1.id] ?? now }
        let due = held.filter { now - (since[$0.id] ?? now) >= Self.gracePeriod + $0.delay }
        for task in due { since[task.id] = now }
        return due
    }

    /// Whether the task is waiting in vain, because its slot has no other live task.
    package static func isForgotten(_ task: String, among all: [Sibling]) -> Bool {
        guard let own = all.first(where: { $0.id == task }), own.isAlive else { return false }
        return !all.contains { $0.id != task && $0.place == own.place && $0.isAlive }
    }
}
