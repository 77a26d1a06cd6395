import EngineTypes
import Escaping
import Estate
import FoundationEssentials

/// The files of the built-in Grafana stack. It is provisioned entirely from Swarm configs, so it needs no volume and
/// can run on any host.
package enum GrafanaFiles {
    private static let source = JSONValue.object(["type": "prometheus", "uid": "trivet-prometheus"])

    /// The contents of the stack's files, keyed by path. `StackSpec.grafana` supplies the Compose file's `${…}`
    /// variables.
    package static let all: [String: String] = {
        let directory = StackSpec.grafanaFile.replacingBytes("compose.yaml", with: "")
        let own = configs.map { ("\(directory)\($0.name)", text($0.content)) }
        return Dictionary([(StackSpec.grafanaFile, text(compose))] + own) { first, _ in first }
    }()

    private static let compose: JSONValue = [
        "services": ["server": server],
        "configs": .object(configs.reduce(into: [:]) { $0[$1.name] = ["file": .string("./\($1.name)")] }),
    ]

    private struct Config {
        var name: String
        var target: String
        var content: JSONValue
    }

    /// The Swarm configs and their mount paths in the Grafana container.
    private static let configs: [Config] =
        [
            Config(name: "sources", target: "/etc/grafana/provisioning/datasources/trivet.yaml", content: sources),
            Config(name: "folder", target: "/etc/grafana/provisioning/dashboards/trivet.yaml", content: folder),
        ]
        + Dashboards.all.map {
            Config(name: $0.name, target: "/etc/grafana/dashboards/\($0.name).json", content: dashboard($0))
        }

    private static let health = "http://127.0.0.1:3000/api/health"

    private static let server: JSONValue = [
        "image": "${IMAGE}",
        "environment": [
            "GF_SERVER_ROOT_URL": "https://${NAME}/",
            "GF_SECURITY_ADMIN_PASSWORD": "${PASSWORD}",
            "GF_USERS_ALLOW_SIGN_UP": "false",
            "GF_ANALYTICS_REPORTING_ENABLED": "false",
            "GF_ANALYTICS_CHECK_FOR_UPDATES": "false",
            "GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES": "false",
            "GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH": "/etc/grafana/dashboards/estate.json",
            "PROMETHEUS": "${ADDRESS}",
            "PROMETHEUS_PASSWORD": "${PASSWORD}",
        ],
        "configs": .array(configs.map { ["source": .string($0.name), "target": .string($0.target)] }),
        "healthcheck": [
            // A Grafana image contains either wget or curl.
            "test": ["CMD-SHELL", .string("wget -qO /dev/null \(health) || curl -fsSo /dev/null \(health)")],
            "interval": "10s",
            "start_period": "60s",
        ],
        "mem_limit": "512M",
    ]

    /// Grafana's data source. It queries the local Caddy, which proxies to a working Prometheus server. Grafana expands
    /// the `$` variables.
    private static let sources: JSONValue = [
        "apiVersion": 1,
        "datasources": [
            [
                "name": "Trivet", "type": "prometheus", "uid": "trivet-prometheus", "access": "proxy",
                "isDefault": true,
                "url": "http://$PROMETHEUS/prometheus", "basicAuth": true, "basicAuthUser": "grafana",
                "secureJsonData": ["basicAuthPassword": "$PROMETHEUS_PASSWORD"],
                "jsonData": ["httpMethod": "GET", "timeInterval": "30s"],
            ]
        ],
    ]

    private static let folder: JSONValue = [
        "apiVersion": 1,
        "providers": [
            ["name": "Trivet", "folder": "Trivet", "type": "file", "options": ["path": "/etc/grafana/dashboards"]]
        ],
    ]

    /// Renders a dashboard with its stat panels in a row of four, and the other panels in two columns below.
    private static func dashboard(_ dashboard: Dashboards.Dashboard) -> JSONValue {
        let numbers = dashboard.panels.filter { $0.shape == .number }
        let others = dashboard.panels.filter { $0.shape != .number }
        let top = numbers.enumerated().map { panel($1, number: $0 + 1, x: $0 % 4 * 6, y: 0, width: 6, height: 4) }
        let rest = others.enumerated().map { index, other in
            panel(other, number: 100 + index, x: index % 2 * 12, y: 4 + index / 2 * 8, width: 12, height: 8)
        }
        let host: JSONValue = [
            "type": "query", "name": "host", "label": "Host", "datasource": source,
            "query": #"label_values(up{job="node"}, instance)"#, "refresh": 1, "sort": 1,
        ]
        return [
            "uid": .string("trivet-\(dashboard.name)"), "title": .string(dashboard.title), "tags": ["trivet"],
            "editable": false, "schemaVersion": 39, "time": ["from": "now-6h", "to": "now"], "refresh": "30s",
            "templating": ["list": .array(dashboard.isOfHost ? [host] : [])], "panels": .array(top + rest),
        ]
    }

    private static func panel(
        _ panel: Dashboards.Panel,
        number: Int,
        x: Int,
        y: Int,
        width: Int,
        height: Int
    ) -> JSONValue {
        var target: JSONValue = ["refId": "A", "datasource": source, "expr": .string(panel.query)]
        if panel.shape != .curves { target["instant"] = true }
        if panel.shape == .table { target["format"] = "table" }
        var defaults: JSONValue = ["unit": .string(panel.unit)]
        if panel.shape == .bars, panel.unit == "percentunit" {
            defaults["min"] = 0
            defaults["max"] = 1
        }
        func integer(_ value: Int) -> JSONValue { .integer(Int64(value)) }
        return [
            "id": integer(number), "type": .string(panel.shape.rawValue), "title": .string(panel.title),
            "datasource": source, "targets": [target], "fieldConfig": ["defaults": defaults, "overrides": []],
            "gridPos": ["x": integer(x), "y": integer(y), "w": integer(width), "h": integer(height)],
        ]
    }

    /// Encodes a value as JSON, which is also valid YAML.
    private static func text(_ value: JSONValue) -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        return encoder.text(value)
    }

    /// Returns the Authorization header that Grafana must send to query metrics.
    static func login(_ password: Secret) -> SealedText {
        let pair = Data("grafana:\(password.reveal())".utf8).base64EncodedString()
        return SealedText(parts: [.text("Basic "), .secret(name: "grafana", Secret(pair))])
    }
}
