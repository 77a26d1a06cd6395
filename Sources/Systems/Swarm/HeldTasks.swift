/// Tasks that Swarm holds back until another has ended, which never ran and never will. When a version fails, Swarm makes its next
/// task before it begins to roll back. With a fixed port there is room for one of the two: where that is the version before, it waits a
/// minute for the end of the other.
///
/// Pure: tasks that are ready and held back go in, those that should be looked at come out.
/// See docs/internals/swarm.md, "Rolling updates and rollbacks".
package struct HeldTasks: Sendable {
    package struct Task: Sendable, Equatable {
        package var id: String
        package var service: String
        /// What its service waits between two tasks.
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
        /// Its number within the service, or its host where one runs on each.
        package var place: String
        /// It has a host, and has not ended there.
        package var isAlive: Bool

        package init(id: String, place: String, isAlive: Bool) {
            self.id = id
            self.place = place
            self.isAlive = isAlive
        }
    }

    /// Longer than Swarm takes from the end of one task to the start of the next.
    private static let patience = Duration.seconds(3)

    /// Since when a task is held back, or was last looked at.
    private var since: [String: Duration] = [:]

    package init() {}

    /// - Parameters:
    ///   - isLeader: whether this host's Docker leads the Swarm.
    ///   - now: time since any fixed moment.
    package mutating func next(_ held: [Task], isLeader: Bool, now: Duration) -> [Task] {
        let held = isLeader ? held : []
        since = held.reduce(into: [:]) { $0[$1.id] = since[$1.id] ?? now }
        let due = held.filter { now - (since[$0.id] ?? now) >= Self.patience + $0.delay }
        for task in due { since[task.id] = now }
        return due
    }

    /// Whether nothing lives that the task could wait for.
    package static func isForgotten(_ task: String, among all: [Sibling]) -> Bool {
        guard let own = all.first(where: { $0.id == task }), own.isAlive else { return false }
        return !all.contains { $0.id != task && $0.place == own.place && $0.isAlive }
    }
}
