import Escaping
import Estate

/// Renders the operator's Prometheus rules. See docs/internals/monitoring.md, "Your own rules".
package enum CustomRules {
    /// The label that marks the operator's alerts. Its value is `custom`.
    package static let label = "trivet_rule"
    static let source = "\(MonitoringSystem.directory)/custom-rules.yml"
    static let loader = "\(MonitoringSystem.directory)/load-rules.sh"
    /// The copy that Prometheus reads. Only ``loaderScript`` writes it.
    static let loaded = "/var/lib/prometheus/custom-rules.yml"

    static func render(_ groups: [RuleGroup]) -> String {
        var lines = ["groups:"]
        for group in groups where !group.rules.isEmpty {
            // Without a limit, one rule could fill the notification queue that the built-in alerts share.
            let limit = group.rules.contains(where: \.isAlert) ? "1000" : "25000"
            let options = group.options.merging(["limit": limit]) { own, _ in own }
            lines.append("- name: \(Quote.yaml(group.name))")
            lines += options.map { "  \($0.key): \($0.value)" }.sorted()
            lines.append("  rules:")
            lines += group.rules.map { "  - \(value(of: $0).flow)" }
        }
        lines.append(evaluationAlert)
        return lines.joined(separator: "\n")
    }

    private static func value(of rule: RuleGroup.Rule) -> YAMLValue {
        var fields = rule.options
        fields[rule.isAlert ? "alert" : "record"] = rule.name
        fields["expr"] = rule.query
        var mapping = YAMLValue.texts(fields)
        var labels = rule.labels
        if rule.isAlert {
            labels[label] = "custom"
            mapping["annotations"] = YAMLValue.texts(annotations(of: rule))
        }
        if !labels.isEmpty { mapping["labels"] = YAMLValue.texts(labels) }
        return mapping
    }

    /// Sets `summary` and `next`, the two annotations that notifications show.
    private static func annotations(of rule: RuleGroup.Rule) -> [String: String] {
        var all = rule.annotations.filter { !$0.value.isEmpty }
        let watch: String? = rule.name == RuleGroup.watchAlert ? rule.labels["watch"] : nil
        let texts: [String] = ["summary", "description", "message"].compactMap { all[$0] }
        let steps: [String] = ["next", "runbook_url"].compactMap { all[$0] }
        let line = (texts.first ?? defaultSummary).splitBytes(atAnyOf: "\r\n").joined(separator: " ")
        all["summary"] = "\(watch ?? rule.name): \(line)"
        all["next"] = steps.first ?? AlertsReport.command
        return all
    }

    /// Shows the value and the labels, except for those that `instance` implies.
    private static let defaultSummary =
        #"the value is {{ printf "%.6g" $value }}{{ range $name, $text := $labels }}{{ if not (or (eq $name "__name__") (and $labels.instance (eq $name "job" "stack" "service" "host"))) }}, {{ $name }}={{ $text }}{{ end }}{{ end }}"#

    private static let evaluationAlert = """
        - name: trivet
          rules:
          - alert: RuleFailing
            expr: max by (rule_group) (increase(prometheus_rule_evaluation_failures_total{rule_group=~".*/custom-rules.yml;.*"}[5m])) > 0
            for: 1m
            labels: { severity: warning }
            annotations:
              summary: 'Prometheus cannot evaluate {{ reReplaceAll "^[^;]*;" "" $labels.rule_group }}'
              next: "trivet alerts"

        """

    /// The lines of Prometheus's unit that run ``loaderScript`` before each start and reload.
    static let serviceLines = [
        "ExecStartPre=-/bin/sh \(loader) \(source) \(loaded)", "ExecReload=",
        "ExecReload=/bin/sh \(loader) \(source) \(loaded)", "ExecReload=/bin/kill -HUP $MAINPID",
    ]

    static let loaderScript = """
        # Copies the rule file $1 to $2. Prometheus does not start with an invalid rule, so an alert replaces such a file.
        set -eu
        if promtool check rules --lint=none "$1"; then
          cat "$1" > "$2.next"
        else
          cat > "$2.next" << END
        groups:
        - name: trivet
          rules:
          - alert: RuleFailing
            expr: vector(1)
            labels: { severity: critical }
            annotations:
              summary: "Prometheus rejects one of your rules or metric watches, so none of them is active"
              next: "trivet plan"
        END
        fi
        sync "$2.next"
        mv "$2.next" "$2"

        """
}
