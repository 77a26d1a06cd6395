/// Detects pending tasks that Swarm's scheduler has forgotten. The scheduler drops an unschedulable task if its service
/// is updated at that moment outside the task template, for example in a label (moby issue 53722).
///
/// A task that the scheduler still tracks immediately gets either a node or an error message.
package struct StuckTasks: Sendable {
    package struct Task: Sendable, Equatable {
        package var id: String
        package var service: String
        /// The scheduler's explanation of why the task is pending.
        package var words: String?

        package init(id: String, service: String, words: String?) {
            self.id = id
            self.service = service
            self.words = words
        }
    }

    /// The wait before a pending task counts as stuck. Scheduling takes far less time, even on a busy machine.
    private static let gracePeriod = Duration.seconds(10)

    /// The time since which each task has been pending without a scheduler message.
    private var since: [String: Duration] = [:]
    private var freed: Set<String> = []

    package init() {}

    /// Returns the services that must be restarted because they have a stuck task.
    ///
    /// - Parameters:
    ///   - isLeader: whether this host is the Swarm leader, which runs the scheduler.
    ///   - now: a monotonic time.
    package mutating func next(_ waiting: [Task], isLeader: Bool, now: Duration) -> [String] {
        let mute = isLeader ? waiting.filter { ($0.words ?? "").isEmpty } : []
        since = Dictionary(mute.map { ($0.id, since[$0.id] ?? now) }) { first, _ in first }
        freed.formIntersection(since.keys)
        let stuck = mute.filter { task in
            since[task.id].map { now - $0 >= Self.gracePeriod } == true && freed.insert(task.id).inserted
        }
        return Set(stuck.map(\.service)).sorted()
    }
}
