package import EngineTypes
import Escaping
import Estate

extension AlertsReport.Watch {
    /// Returns the state of each `metric` watch, and Prometheus's error for each rule that it cannot evaluate.
    package static func evaluated(_ rules: [Prometheus.RuleState]) -> [Self] {
        rules.compactMap { rule -> Self? in
            let watch: String? = rule.name == RuleGroup.watchAlert ? rule.labels?["watch"] : nil
            if rule.health == "err" {
                let cause = shortened(rule.lastError ?? "")
                return Self(name: watch ?? "rule \(rule.name)", isWell: false, now: "cannot be evaluated: \(cause)")
            }
            guard let watch else { return nil }
            let summaries: [String] = (rule.alerts ?? []).compactMap { $0.annotations["summary"] }
            guard let first = summaries.min() else {
                let state = rule.health == "ok" ? "no series matches" : "has not been evaluated yet"
                return Self(name: watch, isWell: true, now: state)
            }
            let more = summaries.count > 1 ? " (and \(summaries.count - 1) more)" : ""
            return Self(name: watch, isWell: false, now: shortened(first.trimmingBytePrefix("\(watch): ")) + more)
        }
    }

    /// Returns Prometheus's error for each task whose metrics it cannot scrape.
    package static func failedScrapes(_ targets: [Prometheus.TargetState]) -> [Self] {
        targets.compactMap { target -> Self? in
            guard target.labels["job"] == "services", !target.lastError.isEmpty else { return nil }
            let advice = target.lastError.hasByteSuffix("limit exceeded") ? ": raise `monitoring.sample_limit`" : ""
            let task = target.labels["instance"] ?? ""
            return Self(name: "metrics of \(task)", isWell: false, now: shortened(target.lastError) + advice)
        }
    }

    /// Limits a text that may quote an application's response or labels.
    private static func shortened(_ text: String) -> String {
        text.utf8.count > 300 ? String(decoding: text.utf8.prefix(300), as: UTF8.self) + "…" : text
    }
}
