package import EngineTypes
package import FoundationEssentials

/// The last 24 hours of Prometheus metrics for all services and hosts. Missing samples are nil.
package struct DailyMetrics: Sendable, Equatable, Codable {
    /// One service's time series, in steps of 30 minutes.
    package struct Service: Sendable, Equatable, Codable {
        /// The availability per step: 1 if all tasks ran throughout, and 0 if any was missing.
        package var ran = [Double?](repeating: nil, count: DailyMetrics.steps)
        /// The CPU usage per step, where 1 is one full core.
        package var processor = [Double?](repeating: nil, count: DailyMetrics.steps)
        /// The memory usage per step, in bytes.
        package var memory = [Double?](repeating: nil, count: DailyMetrics.steps)

        package init() {}
    }

    package static let steps = 48
    package static let step = 1800
    /// The number of samples per host. They are ten minutes apart, because 30-minute steps would hide load spikes.
    package static let hostSteps = 144
    package static let hostStep = 600

    /// The end of the newest sampling interval, in seconds since 1970.
    package var end: Int
    /// The time series, keyed by Swarm service name.
    package var services: [String: Service] = [:]
    /// Each host's utilisation from 0 to 1. The inner keys are `processor`, `memory`, `disks` (I/O time) and mount
    /// paths (used space).
    package var hosts: [String: [String: [Double?]]] = [:]

    /// Creates empty time series for the 24 hours up to `now`.
    ///
    /// - Parameter now: the current time. It is rounded down to five minutes, so that all callers get the same steps.
    package init(now: Date) {
        end = Int(now.timeIntervalSince1970) / 300 * 300
    }

    package var begin: Int { end - (Self.steps - 1) * Self.step }
    package var hostBegin: Int { end - (Self.hostSteps - 1) * Self.hostStep }

    package struct ServiceMetricQuery {
        package var query: String
        package var place: WritableKeyPath<Service, [Double?]>
    }

    /// The PromQL queries for services, each with the property that stores its result.
    package static var questions: [ServiceMetricQuery] {
        let running = "max by (service) (trivet_service_running_tasks)"
        let wanted = "max by (service) (trivet_service_desired_tasks)"
        return [
            ServiceMetricQuery(query: "min_over_time((\(running) >= bool \(wanted))[30m:1m])", place: \.ran),
            ServiceMetricQuery(
                query: "sum by (service) (rate(trivet_service_processor_seconds_total[30m]))",
                place: \.processor
            ),
            ServiceMetricQuery(query: "sum by (service) (trivet_service_memory_bytes)", place: \.memory),
        ]
    }

    package struct HostMetricQuery: Sendable {
        package var query: String
        package var part: String
    }

    /// The PromQL queries for hosts. The disk space query has an empty `part`, because its results are keyed by mount
    /// path.
    package static let hostQueries: [HostMetricQuery] = [
        HostMetricQuery(
            query: #"1 - avg by (instance) (rate(node_cpu_seconds_total{mode="idle"}[10m]))"#,
            part: "processor"
        ),
        HostMetricQuery(query: "1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes", part: "memory"),
        HostMetricQuery(query: "max by (instance) (rate(node_disk_io_time_seconds_total[10m]))", part: "disks"),
        HostMetricQuery(query: "max by (instance, path) (trivet_disk_used_bytes / trivet_disk_size_bytes)", part: ""),
    ]

    package mutating func add(_ series: [Prometheus.Series], at place: WritableKeyPath<Service, [Double?]>) {
        for one in series {
            guard let name = one.labels["service"],
                let values = Self.placed(one.values, from: begin, Self.steps, each: Self.step)
            else { continue }
            services[name, default: Service()][keyPath: place] = values
        }
    }

    package mutating func add(_ series: [Prometheus.Series], of part: String) {
        for one in series {
            guard let host = one.labels["instance"],
                let values = Self.placed(one.values, from: hostBegin, Self.hostSteps, each: Self.hostStep)
            else { continue }
            // Round to the precision of a chart. Full precision would triple the size of the response.
            let rounded = values.map { $0.map { ($0 * 1000).rounded() / 1000 } }
            hosts[host, default: [:]][one.labels["path"] ?? part] = rounded
        }
    }

    /// Arranges samples in an array with one slot per time step. Returns nil if no sample is in range.
    private static func placed(_ values: [Prometheus.Series.Point], from begin: Int, _ count: Int, each step: Int)
        -> [Double?]?
    {
        var placed = [Double?](repeating: nil, count: count)
        for point in values where point.value.isFinite {
            let index = Int(clamping: ((point.time - Double(begin)) / Double(step)).rounded(.down))
            if placed.indices.contains(index) { placed[index] = point.value }
        }
        return placed.contains { $0 != nil } ? placed : nil
    }
}
