package import EngineTypes

extension AlertsReport.Watch {
    /// The PromQL query for the blackbox exporter's latest results for all watches.
    package static let query =
        #"{job="watch",__name__=~"probe_success|probe_duration_seconds|probe_http_status_code|probe_failed_due_to_regex"}"#

    /// Converts blackbox exporter samples to watch results. `reasons` has the connection error of each failing URL.
    package static func probed(_ samples: [Prometheus.Sample], reasons: [String: String] = [:]) -> [Self] {
        Dictionary(grouping: samples) { $0.labels["instance"] ?? "" }.map { name, samples in
            let values = Dictionary(samples.map { ($0.name, $0.value) }) { first, _ in first }
            let isWell = values["probe_success"] == 1
            let status = values["probe_http_status_code"].map { Int(clamping: $0) } ?? 0
            let answer = status > 0 ? "responds with \(status)" : "responds"
            if isWell {
                let hundredths = Int(clamping: ((values["probe_duration_seconds"] ?? 0) * 100).rounded(.up))
                return Self(name: name, isWell: true, now: "\(answer) in \(Double(hundredths) / 100) s")
            }
            let isOther = values["probe_failed_due_to_regex"] == 1
            let target = samples.lazy.compactMap { $0.labels["target"] }.first
            let silence = target.flatMap { reasons[$0] ?? words($0) } ?? "gives no valid response"
            let problem = isOther ? "\(answer), but without the expected text" : status > 0 ? answer : silence
            return Self(name: name, isWell: false, now: problem)
        }
    }

    /// Returns the URLs that sent no HTTP status at all. The blackbox exporter does not report why.
    package static func unresponsivePages(_ samples: [Prometheus.Sample]) -> [String] {
        samples.filter { $0.name == "probe_http_status_code" && !($0.value > 0) }.compactMap { $0.labels["target"] }
    }

    /// Returns the failure message for a port or DNS watch, or nil for an HTTP watch.
    private static func words(_ target: String) -> String? {
        if target.contains("://") { return nil }
        return target.contains(":") ? "does not accept connections" : "does not resolve to the expected address"
    }
}
