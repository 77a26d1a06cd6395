/// Decides which lost hosts to report to Ceph, which is faster than Ceph's own failure detection.
///
/// Each loss is reported only once, because a live OSD shuts down if it is marked down five times in ten minutes.
package struct LostHosts: Sendable, Equatable {
    private var reported: Set<String> = []
    private var returns: [String: Int] = [:]

    package init() {}

    /// Returns the hosts to report now, given the verdict on each host whose agent does not respond.
    package mutating func next(_ absences: [String: Absence]) -> [String] {
        // Forget hosts that respond or are ready again, so that their next loss is reported too.
        reported = reported.filter { absences[$0] != nil && absences[$0] != .present }
        let due = absences.filter { $0.value == .gone && !reported.contains($0.key) }.keys.sorted()
        reported.formUnion(due)
        return due
    }

    /// Takes the number of times that each host has returned. A host that returned and was lost again between two
    /// calls of ``next(_:)`` is then reported again.
    package mutating func update(returns counts: [String: Int]) {
        reported = reported.filter { counts[$0] == returns[$0] }
        returns = counts
    }

    /// Records that reporting the host failed, so that it is retried.
    package mutating func failed(_ host: String) { reported.remove(host) }
}
