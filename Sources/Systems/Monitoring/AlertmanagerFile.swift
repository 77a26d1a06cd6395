import EngineTypes
import Escaping
import Estate

/// Renders Alertmanager's configuration: routing, receivers and repeat intervals.
enum AlertmanagerFile {
    /// Renders `alertmanager.yml`, with passwords and tokens marked as secret parts.
    static func render(_ spec: MonitoringSpec, _ secrets: [String: Secret], template: String, timezone: String? = nil)
        -> SealedText
    {
        let notify = spec.notify ?? NotifySpec.withoutChannels
        var parts: [SealedText.Part] = [.text(head(notify, template: template, zone: timezone ?? "Local"))]
        for isQuiet in [false, true] { parts += receiver(notify, secrets, isQuiet: isQuiet) }
        parts += receiver(notify, secrets, isQuiet: true, isNews: true)
        if let deadMan = notify.deadMan {
            parts += [.text("- name: outside\n  webhook_configs:\n  - { send_resolved: false, url: ")]
            parts += [secret(deadMan, secrets), .text(" }\n")]
        }
        return SealedText(parts: parts)
    }

    private static func head(_ notify: NotifySpec, template: String, zone: String) -> String {
        let watchdog = notify.deadMan == nil ? "nobody" : "outside"
        let pause = notify.quiet == nil ? "" : ", mute_time_intervals: [night]"
        return """
            global: { resolve_timeout: 5m }
            templates: [\(template)]
            \(notify.quiet.map { night($0, zone: zone) } ?? "")\
            route:
              receiver: loud
              group_by: [alertname]
              group_wait: 20s
              group_interval: 1m
              repeat_interval: 4h
              routes:
              - { matchers: [alertname = Watchdog], receiver: \(watchdog), group_wait: 0s, repeat_interval: 45s }
              - { matchers: [alertname = Test], receiver: loud, group_by: [instance], group_wait: 0s }
              - { matchers: [severity = news], receiver: news, group_by: [batch], group_wait: 2s }
              - { matchers: [severity = warning], receiver: silent, repeat_interval: 24h\(pause) }
            inhibit_rules:
            - { source_matchers: [alertname = HostDown], target_matchers: [alertname != HostDown], equal: [instance] }
            - { source_matchers: [alertname = HostDown], target_matchers: [follows = host] }
            - { source_matchers: [alertname = RouteDown], target_matchers: ['alertname =~ "ServiceDown|ServiceShort|ServiceCrashes"'], equal: [service] }
            - { source_matchers: [alertname = DatabaseDown], target_matchers: ['alertname =~ "DatabaseMember.*"'] }
            # When messages do not get through, the address outside hears nothing, and raises the alarm.
            - { source_matchers: [alertname = NotificationsFailing], target_matchers: [alertname = Watchdog] }
            receivers:
            - name: nobody

            """
    }

    /// Renders the quiet hours as a time interval. A span that crosses midnight is split in two.
    private static func night(_ quiet: DaySpan, zone: String) -> String {
        func time(_ minute: Int) -> String { Quote.yamlPreferringSingle(DaySpan.time(minute)) }
        let spans =
            quiet.from < quiet.to
            ? [(quiet.from, quiet.to)] : [(quiet.from, 1440), (0, quiet.to)].filter { $0.0 < $0.1 }
        let times = spans.map { "{ start_time: \(time($0.0)), end_time: \(time($0.1)) }" }.joined(separator: ", ")
        return "time_intervals:\n- name: night\n  time_intervals: [{ location: \(zone), times: [\(times)] }]\n"
    }

    /// Renders one receiver. Critical alerts make a sound and warnings do not, if the channel supports that.
    ///
    /// - Parameter isNews: whether the receiver is for one-off notices, which have no "resolved" message.
    private static func receiver(_ notify: NotifySpec, _ secrets: [String: Secret], isQuiet: Bool, isNews: Bool = false)
        -> [SealedText.Part]
    {
        let sendResolved = "send_resolved: \(!isNews)"
        var parts: [SealedText.Part] = [.text("- name: \(isNews ? "news" : isQuiet ? "silent" : "loud")\n")]
        if let telegram = notify.telegram {
            parts += [.text("  telegram_configs:\n  - bot_token: "), secret(telegram.token, secrets)]
            parts.append(
                .text(
                    """

                        chat_id: \(telegram.chat)
                        parse_mode: HTML
                        \(sendResolved)
                        disable_notifications: \(isQuiet)
                        message: '{{ template "trivet.telegram" . }}'
                    \(telegram.api.map { "    api_url: \(Quote.yaml($0))\n" } ?? "")
                    """
                )
            )
        }
        if let email = notify.email {
            parts += emailConfigs(email, secrets, sendResolved: sendResolved)
        }
        parts += webhookConfigs(notify, secrets, isQuiet: isQuiet, sendResolved: sendResolved)
        let words = #"title: '{{ template "trivet.subject" . }}'"#
        if let slack = notify.slack {
            let text = #"\#(words), text: '{{ template "trivet.text" . }}', \#(sendResolved) }"#
            parts += [.text("  slack_configs:\n  - { api_url: "), secret(slack, secrets), .text(", \(text)\n")]
        }
        if let discord = notify.discord {
            let text = #"\#(words), message: '{{ template "trivet.text" . }}', \#(sendResolved) }"#
            parts += [.text("  discord_configs:\n  - { webhook_url: "), secret(discord, secrets), .text(", \(text)\n")]
        }
        return parts
    }

    private static func emailConfigs(_ email: NotifySpec.Email, _ secrets: [String: Secret], sendResolved: String)
        -> [SealedText.Part]
    {
        let head =
            "to: \(email.to), from: \(email.from), smarthost: \(Quote.yamlPreferringSingle(email.server)), \(sendResolved)"
        let text =
            #"headers: { subject: '{{ template "trivet.subject" . }}' }, text: '{{ template "trivet.text" . }}', html: ''"#
        var parts: [SealedText.Part] = [.text("  email_configs:\n  - { \(head), \(text)")]
        if let user = email.user { parts.append(.text(", auth_username: \(Quote.yaml(user))")) }
        if let password = email.password { parts += [.text(", auth_password: "), secret(password, secrets)] }
        parts.append(.text(" }\n"))
        return parts
    }

    /// Renders the `webhook_configs` list. It covers both the operator's own webhook and ntfy, which is also reached
    /// through a webhook.
    private static func webhookConfigs(
        _ notify: NotifySpec,
        _ secrets: [String: Secret],
        isQuiet: Bool,
        sendResolved: String
    ) -> [SealedText.Part] {
        var parts: [SealedText.Part] = []
        if notify.ntfy != nil || notify.webhook != nil { parts.append(.text("  webhook_configs:\n")) }
        if let ntfy = notify.ntfy {
            parts.append(
                .text("  - { url: \(Quote.yaml(address(ntfy, isQuiet: isQuiet))), max_alerts: 5, \(sendResolved)")
            )
            if let token = ntfy.token {
                parts += [
                    .text(", http_config: { authorization: { credentials: "), secret(token, secrets), .text(" } }"),
                ]
            }
            parts.append(.text(" }\n"))
        }
        if let webhook = notify.webhook {
            parts += [.text("  - { url: "), secret(webhook, secrets), .text(", \(sendResolved) }\n")]
        }
        return parts
    }

    /// Returns the ntfy URL, including the message templates that ntfy fills in from Alertmanager's payload.
    private static func address(_ ntfy: NotifySpec.Ntfy, isQuiet: Bool) -> String {
        ntfy.topic
            + Escape.query([
                ("template", "yes"), ("priority", isQuiet ? "low" : "high"), ("title", ntfyTitle),
                ("message", ntfyMessage),
            ])
    }

    static let ntfyTitle = #"{{ .commonLabels.alertname }}{{ if eq .status "resolved" }} is resolved{{ end }}"#

    /// The ntfy message template. ntfy rejects messages over 4096 bytes on every retry, so texts are truncated to fit
    /// five alerts at four bytes per character.
    static let ntfyMessage = #"""
        {{ range .alerts }}{{ if eq .status "resolved" }}resolved: {{ end }}{{ printf "%.110s" .annotations.summary }}
        {{ if ne .status "resolved" }}{{ printf "%.80s" .annotations.next }}
        {{ end }}{{ end }}{{ with .truncatedAlerts }}and {{ . }} more: trivet {{ if eq $.commonLabels.alertname "Updates" }}update{{ else }}alerts{{ end }}{{ end }}
        """#

    private static func secret(_ reference: SecretReference, _ secrets: [String: Secret]) -> SealedText.Part {
        let value = secrets[reference.name]?.reveal() ?? ""
        return .secret(name: reference.name, Secret(Quote.yaml(value)))
    }

    /// The notification templates. Each text is truncated separately, because Telegram always rejects a message that is
    /// cut off inside an HTML tag.
    static let messages = #"""
        {{ define "trivet.firing" }}{{ if eq .Labels.severity "critical" }}🔴{{ else if eq .Labels.severity "news" }}🔵{{ else }}🟠{{ end }} <b>{{ printf "%.150s" .Annotations.summary }}</b>
        <code>{{ printf "%.120s" .Annotations.next }}</code>
        {{ end }}
        {{ define "trivet.telegram" -}}
        {{/* Alerts that began within a minute of the last change come first. The length of $shown counts alerts. */ -}}
        {{ $shown := "" }}{{ $last := (index .Alerts 0).StartsAt -}}
        {{ range .Alerts.Firing }}{{ if .StartsAt.After $last }}{{ $last = .StartsAt }}{{ end }}{{ end -}}
        {{ range .Alerts.Resolved }}{{ if .EndsAt.After $last }}{{ $last = .EndsAt }}{{ end }}{{ end -}}
        {{ range .Alerts.Firing }}{{ if and (lt (len $shown) 8) (le ($last.Sub .StartsAt).Minutes 1.0) }}{{ $shown = print $shown "x" }}{{ template "trivet.firing" . }}{{ end }}{{ end -}}
        {{ range $i, $a := .Alerts.Resolved }}{{ if lt $i 8 }}🟢 resolved after {{ (.EndsAt.Sub .StartsAt).Round 1000000000 }}: {{ printf "%.100s" .Annotations.summary }}
        {{ end }}{{ end -}}
        {{ range .Alerts.Firing }}{{ if and (lt (len $shown) 8) (gt ($last.Sub .StartsAt).Minutes 1.0) }}{{ $shown = print $shown "x" }}still firing: {{ template "trivet.firing" . }}{{ end }}{{ end -}}
        {{ if gt (len .Alerts.Firing) 8 }}and {{ len (slice .Alerts.Firing 8) }} more: <code>trivet {{ if eq .CommonLabels.severity "news" }}update{{ else }}alerts{{ end }}</code>
        {{ end }}{{- end }}
        {{ define "trivet.subject" }}{{ range $i, $a := .Alerts }}{{ if eq $i 0 }}{{ if eq .Status "resolved" }}resolved: {{ end }}{{ .Annotations.summary }}{{ end }}{{ end }}{{ if gt (len .Alerts) 1 }} and {{ len (slice .Alerts 1) }} more{{ end }}{{ end }}
        {{ define "trivet.text" }}{{ range .Alerts.Firing }}{{ .Annotations.summary }}
          {{ .Annotations.next }}
        {{ end }}{{ range .Alerts.Resolved }}resolved after {{ (.EndsAt.Sub .StartsAt).Round 1000000000 }}: {{ .Annotations.summary }}
        {{ end }}{{ end }}

        """#
}
