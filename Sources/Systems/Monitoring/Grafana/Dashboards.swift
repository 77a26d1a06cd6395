/// The built-in Grafana dashboards and their panels.
package enum Dashboards {
    enum Shape: String { case number = "stat", curves = "timeseries", bars = "bargauge", table }

    package struct Panel: Sendable {
        package var title: String
        package var query: String
        /// Grafana's unit identifier, such as `bytes` or `percentunit`.
        var unit: String
        var shape: Shape

        init(_ title: String, _ query: String, _ unit: String = "none", _ shape: Shape = .curves) {
            self.title = title
            self.query = query
            self.unit = unit
            self.shape = shape
        }
    }

    package struct Dashboard: Sendable {
        package var name: String
        var title: String
        /// Whether the dashboard shows a single host, selected with the `$host` variable.
        var isOfHost = false
        package var panels: [Panel]
    }

    package static let all = common + [Dashboard(name: "postgres", title: "PostgreSQL", panels: postgres)]

    /// The dashboards that every estate gets.
    package static let common = [
        Dashboard(name: "estate", title: "Estate", panels: estate),
        Dashboard(name: "host", title: "Host", isOfHost: true, panels: host),
        Dashboard(name: "services", title: "Services", panels: services),
        Dashboard(name: "databases", title: "Databases", panels: databases),
        Dashboard(name: "storage", title: "Storage", panels: storage),
    ]

    private static let estate = [
        Panel("Hosts up", #"count(up{job="node"} == 1)"#, "none", .number),
        Panel(
            "Services with too few tasks",
            "count(max by (service) (trivet_service_running_tasks) < max by (service) (trivet_service_desired_tasks)) or vector(0)",
            "none",
            .number
        ),
        Panel(
            "Routes without a healthy task",
            "count(max by (route) (trivet_route_upstreams) == 0) or vector(0)",
            "none",
            .number
        ),
        Panel(
            "Firing alerts",
            #"count(ALERTS{alertstate="firing",severity=~"critical|warning"}) or vector(0)"#,
            "none",
            .number
        ),
        Panel(
            "CPU usage",
            #"1 - avg by (instance) (rate(node_cpu_seconds_total{mode="idle"}[$__rate_interval]))"#,
            "percentunit"
        ),
        Panel("Memory in use", "1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes", "percentunit"),
        Panel(
            "Disks",
            "max by (instance, path) (trivet_disk_used_bytes / trivet_disk_size_bytes)",
            "percentunit",
            .bars
        ),
        Panel("Watch response time", #"max by (instance) (probe_duration_seconds{job="watch"})"#, "s"),
        Panel(
            "Certificates: days until expiry",
            "min by (instance) (probe_ssl_earliest_cert_expiry - time()) / 86400",
            "d",
            .bars
        ),
    ]

    private static let host = [
        Panel(
            "CPU usage by mode",
            #"avg by (mode) (rate(node_cpu_seconds_total{instance="$host",mode!="idle"}[$__rate_interval]))"#,
            "percentunit"
        ),
        Panel(
            "Load per core",
            #"node_load5{instance="$host"} / on (instance) count by (instance) (node_cpu_seconds_total{mode="idle"})"#
        ),
        Panel("Memory", #"{__name__=~"node_memory_(MemTotal|MemAvailable|Cached)_bytes",instance="$host"}"#, "bytes"),
        Panel(
            "Time spent waiting for the disk",
            #"rate(node_pressure_io_waiting_seconds_total{instance="$host"}[$__rate_interval])"#,
            "percentunit"
        ),
        Panel(
            "Disk throughput: read (+) and written (-)",
            #"rate(node_disk_read_bytes_total{instance="$host"}[$__rate_interval]) or label_replace(-rate(node_disk_written_bytes_total{instance="$host"}[$__rate_interval]), "direction", "out", "", "")"#,
            "Bps"
        ),
        Panel(
            "Disk write latency",
            #"rate(node_disk_write_time_seconds_total{instance="$host"}[$__rate_interval]) / rate(node_disk_writes_completed_total{instance="$host"}[$__rate_interval])"#,
            "s"
        ),
        Panel(
            "Network traffic: received (+) and sent (-)",
            #"rate(node_network_receive_bytes_total{instance="$host"}[$__rate_interval]) or label_replace(-rate(node_network_transmit_bytes_total{instance="$host"}[$__rate_interval]), "direction", "out", "", "")"#,
            "Bps"
        ),
        Panel("Free space", #"node_filesystem_avail_bytes{instance="$host",fstype!~"tmpfs|ramfs"}"#, "bytes"),
    ]

    private static let services = [
        Panel("Running tasks", "max by (stack, service) (trivet_service_running_tasks)", "none", .table),
        Panel(
            "Task failures in the last hour",
            "max by (service) (increase(trivet_service_task_failures_total[1h]))"
        ),
        Panel("Healthy tasks per route", "max by (route) (trivet_route_upstreams)"),
        Panel("Failing watches", #"1 - min by (instance) (probe_success{job="watch"})"#),
        Panel("Age of watched data", "time() - max by (watch) (trivet_watch_changed_timestamp_seconds)", "s"),
    ]

    private static let databases = [
        Panel("Synced members", "count(mysql_global_status_wsrep_local_state == 4)", "none", .number),
        Panel("Statements", "rate(mysql_global_status_questions[$__rate_interval])", "ops"),
        Panel(
            "Statement latency (99th percentile)",
            "histogram_quantile(0.99, sum by (le, instance) (rate(trivet_router_statement_seconds_bucket[$__rate_interval])))",
            "s"
        ),
        Panel(
            "Time paused by Galera flow control",
            "rate(mysql_global_status_wsrep_flow_control_paused_ns[$__rate_interval]) / 1e9",
            "percentunit"
        ),
        Panel("Galera receive queue", "mysql_global_status_wsrep_local_recv_queue"),
        Panel("Connections", "mysql_global_status_threads_connected"),
        Panel(
            "InnoDB buffer pool miss rate",
            "rate(mysql_global_status_innodb_buffer_pool_reads[$__rate_interval]) / rate(mysql_global_status_innodb_buffer_pool_read_requests[$__rate_interval])",
            "percentunit"
        ),
    ]

    private static let postgres = [
        Panel("Ready members", "sum(trivet_postgres_member_ready)", "none", .number),
        Panel("Primary", "trivet_postgres_writable"),
        Panel("Commits", "rate(trivet_postgres_commits_total[5m])", "ops"),
        Panel("Connections", "trivet_postgres_connections"),
        Panel("Size", "max by (database) (trivet_postgres_database_bytes)", "bytes"),
        Panel("Age of the oldest transaction ID", "max(trivet_postgres_oldest_transaction_age)"),
    ]

    private static let storage = [
        Panel("Health: 0 healthy, 1 warning, 2 error", "max(trivet_ceph_health)", "none", .number),
        Panel("In use", "max(trivet_ceph_used_bytes) / max(trivet_ceph_size_bytes)", "percentunit", .number),
        Panel("Growth", "max(trivet_ceph_used_bytes)", "bytes"),
        Panel(
            "Volume quota usage",
            "topk(15, max by (volume) (trivet_volume_used_bytes / trivet_volume_quota_bytes))",
            "percentunit",
            .bars
        ),
        Panel("The largest volumes", "topk(10, max by (volume) (trivet_volume_used_bytes))", "bytes"),
    ]
}
