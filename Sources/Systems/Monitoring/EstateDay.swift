package import EngineTypes
package import FoundationEssentials

/// The last day of all services and hosts, as Prometheus kept it. Nil is what nobody measured.
package struct EstateDay: Sendable, Equatable, Codable {
    /// Half an hour a step.
    package struct Service: Sendable, Equatable, Codable {
        /// 1 while all its tasks ran, 0 where one was missing.
        package var ran = [Double?](repeating: nil, count: EstateDay.steps)
        /// Of one core.
        package var processor = [Double?](repeating: nil, count: EstateDay.steps)
        /// Bytes.
        package var memory = [Double?](repeating: nil, count: EstateDay.steps)

        package init() {}
    }

    package static let steps = 48
    package static let step = 1800
    /// Ten minutes: half an hour hides what made a host slow.
    package static let hostSteps = 144
    package static let hostStep = 600

    /// The newest step's end, in seconds since 1970.
    package var end: Int
    /// As Swarm names them.
    package var services: [String: Service] = [:]
    /// How much of a host's parts was in use, from 0 to 1: `processor`, `memory`, `disks` at work, and by its path each disk that fills. Nil
    /// from agents of earlier versions.
    package var hosts: [String: [String: [Double?]]]?

    /// - Parameter now: steps end at the same times for all who ask.
    package init(now: Date) {
        end = Int(now.timeIntervalSince1970) / 300 * 300
        hosts = [:]
    }

    package var begin: Int { end - (Self.steps - 1) * Self.step }
    package var hostBegin: Int { end - (Self.hostSteps - 1) * Self.hostStep }

    package struct ServiceQuestion {
        package var query: String
        package var place: WritableKeyPath<Service, [Double?]>
    }

    /// What to ask Prometheus for, and where the answer goes.
    package static var questions: [ServiceQuestion] {
        let running = "max by (service) (trivet_service_running_tasks)"
        let wanted = "max by (service) (trivet_service_desired_tasks)"
        return [
            ServiceQuestion(query: "min_over_time((\(running) >= bool \(wanted))[30m:1m])", place: \.ran),
            ServiceQuestion(
                query: "sum by (service) (rate(trivet_service_processor_seconds_total[30m]))",
                place: \.processor
            ),
            ServiceQuestion(query: "sum by (service) (trivet_service_memory_bytes)", place: \.memory),
        ]
    }

    package struct HostQuestion: Sendable {
        package var query: String
        package var part: String
    }

    /// The same of hosts. A disk's part is its path.
    package static let hostQuestions: [HostQuestion] = [
        HostQuestion(
            query: #"1 - avg by (instance) (rate(node_cpu_seconds_total{mode="idle"}[10m]))"#,
            part: "processor"
        ),
        HostQuestion(query: "1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes", part: "memory"),
        HostQuestion(query: "max by (instance) (rate(node_disk_io_time_seconds_total[10m]))", part: "disks"),
        HostQuestion(query: "max by (instance, path) (trivet_disk_used_bytes / trivet_disk_size_bytes)", part: ""),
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
            // More digits than a picture shows would make the answer three times as long.
            let rounded = values.map { $0.map { ($0 * 1000).rounded() / 1000 } }
            hosts?[host, default: [:]][one.labels["path"] ?? part] = rounded
        }
    }

    /// Each value at its step; nil when there is none.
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
