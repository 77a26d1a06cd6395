import Escaping
import Estate

/// Renders the configuration files of Prometheus and the blackbox exporter.
enum PrometheusFiles {
    static func settings(on host: Host, _ spec: MonitoringSpec, _ design: Design, rules: String) -> String {
        let estate = design.estate
        let alertmanagers = MonitoringSystem.alertmanagers(of: estate)
        let ruleFiles = spec.ruleGroups.isEmpty ? rules : "\(rules), \(CustomRules.loaded)"
        let severities: String = AlertSeverities.steps(spec).map { "\n  - \($0)" }.joined()
        return """
            global:
              scrape_interval: 30s
              evaluation_interval: 15s
              external_labels: { estate: \(estate.name), replica: \(host.name) }
            rule_files: [\(ruleFiles)]
            alerting:
              alert_relabel_configs:
              - { regex: replica, action: labeldrop }\(severities)
              alertmanagers:
              - scheme: https
                tls_config: \(trust)
                static_configs:
                - targets: [\(alertmanagers.map { "'\($0.address):\(MonitoringSystem.alertmanagerPort)'" }.joined(separator: ", "))]
            scrape_configs:
            \(design.scrapeTargets.map(job).joined(separator: "\n"))
            \(services(estate, limit: spec.sampleLimit))\(watches(spec))
            """
    }

    /// Renders the scrape job for applications. Containers are untrusted, so limits stop them from filling the disk or
    /// spoofing the platform's metrics.
    private static func services(_ estate: Estate, limit: Int) -> String {
        guard estate.stacks.contains(where: { !$0.metrics.isEmpty }) else { return "" }
        return """
            - job_name: services
              sample_limit: \(limit)
              body_size_limit: \(max(5, limit / 2500))MB
              file_sd_configs: [{ files: [\(MonitoringSystem.tasks)] }]
              metric_relabel_configs:
              - { source_labels: [__name__], regex: '(\(MonitoringSpec.platformMetrics.joined(separator: "|")))_.*|up|ALERTS.*', action: drop }

            """
    }

    private static let trust =
        "{ ca_file: \(MonitoringSystem.authority), cert_file: \(MonitoringSystem.certificate), key_file: \(MonitoringSystem.key) }"

    private static func job(_ target: ScrapeTarget) -> String {
        let places = target.hosts.map { host in
            "  - { targets: ['\(host.address):\(target.port)'], labels: { instance: \(host.name) } }"
        }
        let dropped = target.dropped.map {
            "  - { source_labels: [__name__, state], regex: \(Quote.yamlPreferringSingle($0)), action: drop }"
        }
        let kept = target.kept.map {
            "  - { source_labels: [__name__], regex: \(Quote.yamlPreferringSingle($0)), action: keep }"
        }
        let rules = [dropped, kept].compactMap(\.self)
        var lines = ["- job_name: \(target.name)", "  scheme: https", "  tls_config: \(trust)"]
        if target.isFrequent { lines.append("  scrape_interval: 15s") }
        lines += ["  static_configs:"] + places
        if !rules.isEmpty { lines += ["  metric_relabel_configs:"] + rules }
        return lines.joined(separator: "\n")
    }

    /// Renders the scrape job that probes each watch through its own blackbox exporter module.
    private static func watches(_ spec: MonitoringSpec) -> String {
        let targets = spec.watches.enumerated().compactMap { number, watch -> String? in
            // The exporter connects to `address`, while alerts show `target`.
            let address: String
            let target: String
            switch watch.check {
            case .page(let page):
                address = page.address
                target = page.address
            case .port(let place):
                address = place
                target = place
            case .name(let name):
                address = name.server
                target = name.name
            case .freshness, .heartbeat, .metric: return nil
            }
            let labels =
                "{ instance: \(Quote.yaml(watch.name)), target: \(Quote.yaml(target)), __param_module: watch\(number) }"
            return "  - { targets: [\(Quote.yaml(address))], labels: \(labels) }\n"
        }
        guard !targets.isEmpty else { return "" }
        return """
            - job_name: watch
              metrics_path: /probe
              scrape_timeout: 30s
              relabel_configs:
              - { source_labels: [__address__], target_label: __param_target }
              - { target_label: __address__, replacement: '127.0.0.1:9115' }
              static_configs:
            \(targets.joined())
            """
    }

    static func probes(_ spec: MonitoringSpec, _ estate: Estate) -> String {
        let modules = spec.watches.enumerated().compactMap { number, watch in
            module(watch, estate).map { "  watch\(number): \($0)\n" }
        }
        return "modules:\n" + (modules.isEmpty ? "  none: { prober: tcp }\n" : modules.joined())
    }

    private static func module(_ watch: Watch, _ estate: Estate) -> String? {
        switch watch.check {
        case .page(let page): module(page, estate)
        case .port: "{ prober: tcp, timeout: 5s, tcp: { preferred_ip_protocol: ip4 } }"
        case .name(let name): module(name)
        case .freshness, .heartbeat, .metric: nil
        }
    }

    private static func module(_ name: NameWatch) -> String {
        let wanted = name.address.map(Escape.regularExpression) ?? ".*"
        let answers = "validate_answer_rrs: { fail_if_none_matches_regexp: [\(Quote.yaml("\\sA\\s+\(wanted)$"))] }"
        let question = "query_name: \(Quote.yaml(name.name)), query_type: A"
        return "{ prober: dns, timeout: 5s, dns: { preferred_ip_protocol: ip4, \(question), \(answers) } }"
    }

    private static func module(_ page: PageWatch, _ estate: Estate) -> String {
        var http = ["preferred_ip_protocol: ip4"]
        if let status = page.status { http += ["valid_status_codes: [\(status)]", "follow_redirects: false"] }
        if let content = page.content {
            http.append("fail_if_body_not_matches_regexp: [\(Quote.yaml(Escape.regularExpression(content)))]")
        }
        let name = page.address.splitBytes(at: "/").dropFirst().first ?? ""
        if estate.edge.privatelySignedNames.contains(name) {
            http.append("tls_config: { ca_file: \(MonitoringSystem.authority) }")
        }
        return "{ prober: http, timeout: \(page.under)ms, http: { \(http.joined(separator: ", ")) } }"
    }
}
