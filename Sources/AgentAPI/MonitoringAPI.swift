package import EngineTypes
package import Systems

package enum MonitoringAPI {
    package static let alerts = AgentRoute<NoContent, AlertsReport>(.get, "/v1/estate/alerts")
    package static let day = AgentRoute<NoContent, DailyMetrics>(.get, "/v1/estate/day")
    /// Runs the PromQL in `query`. The parameters `seconds` and `step` select a period.
    package static let query = AgentRoute<NoContent, MetricResult>(.get, "/v1/estate/query")
    /// The seconds that Prometheus may spend on ``query``.
    package static let queryTimeout = 30
    /// Plots the PromQL in `query` over the last `seconds`. An empty query selects the metric watches.
    package static let graphs = AgentRoute<NoContent, [MetricGraph]>(.get, "/v1/estate/graphs")
    package static let watches = AgentRoute<NoContent, [AlertsReport.Watch]>(.get, "/v1/watches")
    package static let silence = AgentRoute<SilenceRequest, NoContent>(.post, "/v1/alerts/silences", bodyLimit: 1 << 16)
    package static let endSilence = AgentRoute<NoContent, NoContent>(.post, "/v1/alerts/silences/:id/end")
    package static let test = AgentRoute<NoContent, NoContent>(.post, "/v1/alerts/test")
    package static let shareHeartbeats = AgentRoute<String, NoContent>(.post, "/v1/heartbeats")
    /// A monitored job calls this to report success.
    package static let heartbeat = AgentRoute<NoContent, String>(.post, "/v1/heartbeats/:secret")
    /// A monitored job calls this to report `start`, `fail` or an exit code.
    package static let heartbeatWithResult = AgentRoute<NoContent, String>(.post, "/v1/heartbeats/:secret/:word")
    /// Proxies every request below this path to a Prometheus server, for Grafana.
    package static let prometheus = AgentRoute<NoContent, JSONValue>(.get, "/v1/prometheus")
}
