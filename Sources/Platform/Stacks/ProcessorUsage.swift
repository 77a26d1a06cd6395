package import FoundationEssentials
package import Systems

/// Computes the containers' CPU usage from consecutive readings of their CPU time.
package struct ProcessorUsage: Sendable {
    private struct Sample {
        var at: Date
        var times: [String: Int]
    }

    private var last: Sample?
    private var shares: [String: Double] = [:]

    package init() {}

    /// Returns each container's share of a core. Values update every three seconds at most, to keep them from jumping.
    package mutating func next(_ containers: [ContainerStatus], at now: Date) -> [String: Double] {
        let seconds = last.map { now.timeIntervalSince($0.at) } ?? 0
        guard last == nil || seconds >= (shares.isEmpty ? 0.25 : 3) else { return shares }
        let times = containers.reduce(into: [:]) { $0[$1.id] = $1.processorTime }
        if let last {
            shares = times.reduce(into: [:]) { shares, time in
                if let before = last.times[time.key] {
                    shares[time.key] = max(0, Double(time.value - before)) / 1e9 / seconds
                }
            }
        }
        last = Sample(at: now, times: times)
        return shares
    }
}
