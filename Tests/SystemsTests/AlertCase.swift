import Estate

@testable import Systems

/// The series that make an alert fire, and series that do not. Each has its value, which lasts for a day.
struct AlertCase: Sendable {
    var alert: DefaultAlert
    var firing: [String]
    var well: [String]

    private static let gib = 1 << 30
    static let all: [AlertCase] = [
        AlertCase(alert: .hostDown, firing: [up("node", 0), up("trivet", 0)], well: [up("node", 0), up("trivet", 1)]),
        AlertCase(alert: .exporterDown, firing: [up("node", 0), up("trivet", 1)], well: [up("node", 1)]),
        AlertCase(alert: .diskFull, firing: disk(used: 95), well: disk(used: 91)),
        AlertCase(alert: .inodesFull, firing: disk(used: 95, "inodes"), well: disk(used: 91, "inodes")),
        AlertCase(
            alert: .diskFills,
            firing: ["trivet_disk_full_timestamp_seconds{path=\"/\"} 100000"],
            well: ["trivet_disk_full_timestamp_seconds{path=\"/\"} 900000"]
        ),
        AlertCase(
            alert: .readOnly,
            firing: ["node_filesystem_readonly{mountpoint=\"/\"} 1"],
            well: ["node_filesystem_readonly{mountpoint=\"/\"} 0"]
        ),
        AlertCase(alert: .mountStuck, firing: [mount(1)], well: [mount(0)]),
        AlertCase(
            alert: .fsyncGuardDown,
            firing: ["trivet_fsync_guard_active 0"],
            well: ["trivet_fsync_guard_active 1"]
        ),
        AlertCase(alert: .diskBroken, firing: [smart(1)], well: [smart(0)]),
        AlertCase(alert: .raidDegraded, firing: raid(1), well: raid(2)),
        AlertCase(alert: .memoryShort, firing: memory(5), well: memory(10)),
        AlertCase(alert: .outOfMemory, firing: ["node_vmstat_oom_kill 0+1"], well: ["node_vmstat_oom_kill 4"]),
        AlertCase(
            alert: .clockWrong,
            firing: ["node_timex_offset_seconds -0.05"],
            well: ["node_timex_offset_seconds 0.01"]
        ),
        // Under chrony the kernel's offset is always 0. These are its values when the clock has no source, or is minutes off.
        AlertCase(
            alert: .clockWrong,
            firing: ["node_timex_sync_status 0", "node_timex_maxerror_seconds 16", "trivet_clock_foreign 0"],
            well: ["node_timex_sync_status 0", "node_timex_maxerror_seconds 16", "trivet_clock_foreign 1"]
        ),
        AlertCase(alert: .unitFailed, firing: [unit(1)], well: [unit(0)]),
        AlertCase(alert: .swarmNoLeader, firing: ["trivet_agent_table_fresh 0"], well: ["trivet_agent_table_fresh 1"]),
        AlertCase(alert: .routeDown, firing: [route(0)], well: [route(1)]),
        AlertCase(alert: .routeErrors, firing: requests(good: 90, failed: 10), well: requests(good: 96, failed: 4)),
        AlertCase(alert: .routeErrors, firing: requests(good: 0, failed: 3), well: requests(good: 0, failed: 1)),
        AlertCase(alert: .serviceDown, firing: service(0, of: 2), well: service(0, of: 0)),
        AlertCase(alert: .serviceShort, firing: service(1, of: 2), well: service(2, of: 2)),
        AlertCase(alert: .serviceCrashes, firing: [tasks("crashes", "0+1")], well: [tasks("crashes", "3")]),
        // Without its image a task never runs.
        AlertCase(
            alert: .serviceCrashes,
            firing: [tasks("crashes", "0+1")],
            well: [tasks("crashes", "0"), tasks("failures", "0+1")]
        ),
        AlertCase(alert: .updateFailed, firing: [update("paused")], well: [update("completed")]),
        // Somebody may have put the old image back into the estate file: Swarm goes on calling the update failed.
        AlertCase(alert: .updateFailed, firing: rolledBack(at: 4_000), well: rolledBack(at: 3_000)),
        AlertCase(alert: .serviceMetricsMissing, firing: [up("services", 0)], well: [up("services", 1)]),
        AlertCase(alert: .edgeStale, firing: ["trivet_agent_edge_fed 0"], well: ["trivet_agent_edge_fed 1"]),
        AlertCase(alert: .databaseDown, firing: member(ready: 0), well: member(ready: 1)),
        // What a member says of itself may be late; that it does not answer at all proves something.
        AlertCase(alert: .databaseDown, firing: ["mysql_up{instance=\"a\"} 0"], well: ["mysql_up{instance=\"a\"} 1"]),
        AlertCase(alert: .databaseMemberMissing, firing: cluster(1), well: cluster(2)),
        AlertCase(alert: .databaseMemberBehind, firing: [state(2)], well: [state(4)]),
        AlertCase(alert: .databaseSlowed, firing: [paused("0+3000000000")], well: [paused("0+100000000")]),
        AlertCase(alert: .databaseConnections, firing: connections(90), well: connections(70)),
        AlertCase(alert: .postgresDown, firing: ["trivet_postgres_writable 0"], well: ["trivet_postgres_writable 1"]),
        AlertCase(
            alert: .postgresMemberMissing,
            firing: ["trivet_postgres_member_ready 0"],
            well: ["trivet_postgres_member_ready 1"]
        ),
        AlertCase(
            alert: .postgresConnections,
            firing: ["trivet_postgres_connections 90", "trivet_postgres_max_connections 100"],
            well: ["trivet_postgres_connections 70", "trivet_postgres_max_connections 100"]
        ),
        AlertCase(
            alert: .postgresArchiveFails,
            firing: ["trivet_postgres_archive_fails 1"],
            well: ["trivet_postgres_archive_fails 0"]
        ),
        AlertCase(
            alert: .postgresNeedsVacuum,
            firing: ["trivet_postgres_oldest_transaction_age 1100000000"],
            well: ["trivet_postgres_oldest_transaction_age 200000000"]
        ),
        AlertCase(alert: .storageBroken, firing: ["trivet_ceph_health 2"], well: ["trivet_ceph_health 1"]),
        AlertCase(alert: .storageWarns, firing: ["trivet_ceph_health 1"], well: ["trivet_ceph_health 0"]),
        AlertCase(alert: .storageFull, firing: ceph(75), well: ceph(60)),
        AlertCase(alert: .registryFull, firing: registry(85), well: registry(75)),
        AlertCase(alert: .volumeFull, firing: volume(95), well: volume(80)),
        AlertCase(
            alert: .serviceUnhealthy,
            firing: [#"trivet_service_unhealthy_tasks{service="site_web"} 1"#],
            well: [#"trivet_service_unhealthy_tasks{service="site_web"} 0"#]
        ),
        AlertCase(
            alert: .volumeMisplaced,
            firing: ["trivet_volume_misplaced{volume=\"shared_files\"} 1"],
            well: ["trivet_volume_used_bytes{volume=\"shared_files\"} 1"]
        ),
        AlertCase(
            alert: .databaseDataSetAside,
            firing: [#"trivet_database_set_aside{path="/var/lib/mysql.aside-20270105-190000"} 1"#],
            well: ["trivet_volume_used_bytes{volume=\"tower_files\"} 1"]
        ),
        AlertCase(
            alert: .oldCopyChanged,
            firing: [#"trivet_old_copy_changed{stack="tower",server="old",change="the table tower.wind"} 1"#],
            well: ["trivet_volume_used_bytes{volume=\"tower_files\"} 1"]
        ),
        AlertCase(alert: .watchFailed, firing: [probe(0)], well: [probe(1)]),
        AlertCase(alert: .watchStale, firing: stale(within: 60), well: stale(within: 90_000)),
        AlertCase(
            alert: .watchUnreadable,
            firing: ["trivet_watch_failing{watch=\"radar\"} 1"],
            well: ["trivet_watch_failing{watch=\"radar\"} 0"]
        ),
        AlertCase(alert: .heartbeatMissed, firing: [job(1)], well: [job(0)]),
        AlertCase(alert: .certificateExpires, firing: [expiry(100_000)], well: [expiry(9_000_000)]),
        AlertCase(alert: .ownCertificateExpires, firing: [own(100_000)], well: [own(9_000_000)]),
        AlertCase(alert: .backupProblem, firing: ["trivet_backup_problems 1"], well: ["trivet_backup_problems 0"]),
        AlertCase(alert: .tunnelDown, firing: ["trivet_tunnel_connections 0"], well: ["trivet_tunnel_connections 4"]),
        AlertCase(
            alert: .dnsRecordsStale,
            firing: ["trivet_dns_records_failing 1"],
            well: ["trivet_dns_records_failing 0"]
        ),
        AlertCase(alert: .notificationsFailing, firing: messages("0+5"), well: messages("0")),
        AlertCase(
            alert: .monitoringBroken,
            firing: ["prometheus_config_last_reload_successful 0"],
            well: ["prometheus_config_last_reload_successful 1"]
        ),
    ]

    static func up(_ job: String, _ value: Int) -> String { "up{job=\"\(job)\",instance=\"osprey\"} \(value)" }
    private static func requests(good: Int, failed: Int) -> [String] {
        let series = "trivet_route_requests_total{route=\"a.example\",class="
        return ["\(series)\"2xx\"} 0+\(good)", "\(series)\"5xx\"} 0+\(failed)"]
    }
    private static func disk(used: Int, _ unit: String = "bytes") -> [String] {
        ["trivet_disk_used_\(unit){path=\"/\"} \(used)", "trivet_disk_size_\(unit){path=\"/\"} 100"]
    }
    private static func mount(_ error: Int) -> String { "node_filesystem_device_error{fstype=\"ceph\"} \(error)" }
    private static func smart(_ value: Int) -> String {
        "trivet_disk_health_problem{disk=\"/dev/sda\",problem=\"reports a SMART failure\"} \(value)"
    }
    private static func job(_ value: Int) -> String {
        "trivet_heartbeat_problem{watch=\"nightly import\",problem=\"failed\"} \(value)"
    }
    private static func raid(_ active: Int) -> [String] {
        ["node_md_disks_required{device=\"md0\"} 2", "node_md_disks{device=\"md0\",state=\"active\"} \(active)"]
    }
    private static func memory(_ share: Int) -> [String] {
        ["node_memory_MemAvailable_bytes \(share)", "node_memory_MemTotal_bytes 100"]
    }
    private static func unit(_ value: Int) -> String {
        "node_systemd_unit_state{name=\"x.service\",state=\"failed\"} \(value)"
    }
    private static func route(_ tasks: Int) -> String {
        "trivet_route_upstreams{route=\"a.example\",service=\"a_web\"} \(tasks)"
    }
    private static func service(_ running: Int, of desired: Int) -> [String] {
        [
            "trivet_service_running_tasks{stack=\"a\",service=\"a_web\"} \(running)",
            "trivet_service_desired_tasks{stack=\"a\",service=\"a_web\"} \(desired)",
        ]
    }
    private static func tasks(_ what: String, _ count: String) -> String {
        "trivet_service_task_\(what)_total{stack=\"a\",service=\"a_web\"} \(count)"
    }
    private static func rolledBack(at second: Int) -> [String] {
        [
            update("rollback_completed"),
            "trivet_service_update_end_timestamp_seconds{stack=\"a\",service=\"a_web\"} \(second)",
        ]
    }
    private static func update(_ state: String) -> String {
        "trivet_service_update_state{stack=\"a\",service=\"a_web\",state=\"\(state)\"} 1"
    }
    private static func member(ready: Int) -> [String] {
        [
            "mysql_up{instance=\"a\"} 1", "mysql_global_status_wsrep_cluster_status{instance=\"a\"} 1",
            "mysql_global_status_wsrep_ready{instance=\"a\"} \(ready)",
        ]
    }
    private static func cluster(_ size: Int) -> [String] {
        [
            "up{job=\"database\",instance=\"a\"} 1", "up{job=\"database\",instance=\"b\"} 1",
            "mysql_global_status_wsrep_cluster_size{instance=\"a\"} \(size)",
        ]
    }
    private static func state(_ value: Int) -> String {
        "mysql_global_status_wsrep_local_state{instance=\"a\"} \(value)"
    }
    private static func paused(_ value: String) -> String {
        "mysql_global_status_wsrep_flow_control_paused_ns{instance=\"a\"} \(value)0"
    }
    private static func connections(_ count: Int) -> [String] {
        ["mysql_global_status_threads_connected \(count)", "mysql_global_variables_max_connections 100"]
    }
    private static func ceph(_ used: Int) -> [String] {
        ["trivet_ceph_used_bytes \(used)", "trivet_ceph_size_bytes 100"]
    }
    private static func registry(_ used: Int) -> [String] {
        ["trivet_registry_used_bytes \(used)", "trivet_registry_quota_bytes 100"]
    }
    private static func volume(_ used: Int) -> [String] {
        ["trivet_volume_used_bytes{volume=\"a\"} \(used)", "trivet_volume_quota_bytes{volume=\"a\"} 100"]
    }
    private static func probe(_ value: Int) -> String {
        "probe_success{job=\"watch\",instance=\"mail\",target=\"m:1\"} \(value)"
    }
    private static func stale(within seconds: Int) -> [String] {
        [
            "trivet_watch_changed_timestamp_seconds{watch=\"radar\"} 0",
            "trivet_watch_within_seconds{watch=\"radar\"} \(seconds)",
        ]
    }
    private static func expiry(_ end: Int) -> String {
        "probe_ssl_earliest_cert_expiry{instance=\"front page\",target=\"https://weather.example/\"} \(end)"
    }
    private static func own(_ end: Int) -> String {
        "trivet_certificate_end_timestamp_seconds{renewed_by=\"apply\"} \(end)"
    }
    private static func messages(_ failed: String) -> [String] {
        [
            "alertmanager_notification_requests_failed_total{instance=\"a\",integration=\"telegram\"} \(failed)",
            "alertmanager_notification_requests_total{instance=\"a\",integration=\"telegram\"} 0+5",
        ]
    }
}
