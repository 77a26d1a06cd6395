groups:
- name: trivet
  rules:
  - alert: HostDown
    expr: up{job="node"} == 0 and on (instance) up{job="trivet"} == 0
    for: 30s
    keep_firing_for: 1m
    labels: { severity: critical }
    annotations:
      summary: "{{ with query \"min(trivet_sites_down)\" }}{{ $down := . | first | value }}{{ if eq $down 0.0 }}all sites work, but {{ else if eq $down 1.0 }}1 site is down, and {{ else }}{{ $down }} sites are down, and {{ end }}{{ end }}{{ $labels.instance }} does not respond"
      next: "trivet status"
  - alert: ExporterDown
    expr: up{job=~"node|trivet|database|prometheus|alertmanager"} == 0 unless on (instance) ALERTS{alertname="HostDown", alertstate="firing"}
    for: 3m
    labels: { severity: warning }
    annotations:
      summary: "{{ $labels.job }} on {{ $labels.instance }} sends no metrics"
      next: "trivet host shell {{ $labels.instance }} -- systemctl --failed"
  - alert: DiskFull
    expr: max by (instance, path) (trivet_disk_used_bytes / trivet_disk_size_bytes) > SHARE
    for: 5m
    labels: { severity: critical }
    annotations:
      summary: "{{ $labels.path }} on {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
      next: "trivet host shell {{ $labels.instance }} -- du -xhd2 {{ $labels.path }}"
  - alert: InodesFull
    expr: max by (instance, path) (trivet_disk_used_inodes / trivet_disk_size_inodes) > SHARE
    for: 5m
    labels: { severity: critical }
    annotations:
      summary: "{{ $labels.path }} on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its inodes"
      next: "trivet host shell {{ $labels.instance }} -- du --inodes -xd2 {{ $labels.path }}"
  - alert: DiskFills
    expr: trivet_disk_full_timestamp_seconds - time() < 3 * 86400
    for: 1h
    labels: { severity: warning }
    annotations:
      summary: "{{ $labels.path }} on {{ $labels.instance }} will be full in {{ $value | humanizeDuration }}"
      next: "trivet volume list"
  - alert: ReadOnly
    expr: node_filesystem_readonly{mountpoint="/"} == 1
    for: 1m
    labels: { severity: critical }
    annotations:
      summary: "the root disk of {{ $labels.instance }} is read-only"
      next: "trivet host shell {{ $labels.instance }} -- dmesg --level err,crit"
  - alert: MountStuck
    expr: node_filesystem_device_error{fstype=~"ceph|fuse.ceph-fuse|ext4|xfs|btrfs"} == 1
    for: 2m
    labels: { severity: critical }
    annotations:
      summary: "{{ $labels.mountpoint }} on {{ $labels.instance }} is not responding"
      next: "trivet storage"
  - alert: FsyncGuardDown
    expr: trivet_fsync_guard_active == 0
    for: 2m
    keep_firing_for: 1m
    labels: { severity: critical }
    annotations:
      summary: "the fsync guard on {{ $labels.instance }} is not running, so its volumes can lose acknowledged writes"
      next: "trivet host shell {{ $labels.instance }} -- journalctl -u trivet-fsync-guard -n50"
  - alert: DiskBroken
    expr: trivet_disk_health_problem == 1
    labels: { severity: critical }
    annotations:
      summary: "the disk {{ $labels.disk }} of {{ $labels.instance }} {{ $labels.problem }}"
      next: "trivet host shell {{ $labels.instance }} -- smartctl -a {{ $labels.disk }}"
  - alert: RaidDegraded
    expr: node_md_disks_required - ignoring (state) node_md_disks{state="active"} > 0
    for: 5m
    labels: { severity: critical }
    annotations:
      summary: "{{ $labels.device }} on {{ $labels.instance }} is missing {{ $value }} disk(s)"
      next: "trivet host shell {{ $labels.instance }} -- cat /proc/mdstat"
  - alert: MemoryShort
    expr: node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes < 0.08 or rate(node_pressure_memory_stalled_seconds_total[5m]) > 0.1
    for: 5m
    labels: { severity: warning }
    annotations:
      summary: "{{ $labels.instance }} is short of memory"
      next: "trivet ps {{ $labels.instance }}"
  - alert: OutOfMemory
    expr: increase(node_vmstat_oom_kill[10m]) > 0
    labels: { severity: warning }
    annotations:
      summary: "{{ $labels.instance }} ran out of memory: the kernel killed a process"
      next: "trivet host shell {{ $labels.instance }} -- journalctl -kg 'Killed process' -n5"
  - alert: ClockWrong
    # Ignore the sync status on hosts whose clock is controlled by the underlying machine.
    expr: abs(node_timex_offset_seconds) > 0.03 or (node_timex_sync_status == 0 and node_timex_maxerror_seconds >= 16 unless on (instance) trivet_clock_foreign == 1)
    for: 10m
    labels: { severity: warning }
    annotations:
      summary: "the clock of {{ $labels.instance }} is wrong or not synchronised"
      next: "trivet host shell {{ $labels.instance }} -- chronyc sources"
  - alert: UnitFailed
    expr: node_systemd_unit_state{state="failed"} == 1
    for: 5m
    labels: { severity: warning }
    annotations:
      summary: "{{ $labels.name }} failed on {{ $labels.instance }}"
      next: "trivet host shell {{ $labels.instance }} -- journalctl -u {{ $labels.name }} -n50"
  - alert: SwarmNoLeader
    expr: max(trivet_agent_table_fresh) == 0
    for: 1m
    labels: { severity: critical }
    annotations:
      summary: "the Swarm has no leader: tasks keep running, but none is restarted"
      next: "trivet status"
  - alert: RouteDown
    # Exclude paused services, and give new or resumed services three minutes to start.
    expr: max by (route, service) (trivet_route_upstreams) == 0 unless on (service) (max by (service) (trivet_service_desired_tasks) == 0 or max by (service) (trivet_service_desired_tasks offset 3m) == 0 or (max by (service) (trivet_service_desired_tasks) unless max by (service) (trivet_service_desired_tasks offset 3m)))
    for: 1m
    labels: { severity: critical }
    annotations:
      summary: "{{ $labels.route }} is down: {{ $labels.service }} has no healthy task"
      next: "trivet logs {{ $labels.service }}"
  - alert: RouteErrors
    # Exclude routes that had no task during the period, because RouteDown reports those.
    expr: sum by (route) (increase(trivet_route_requests_total{class="5xx"}[10m])) / (sum by (route) (increase(trivet_route_requests_total[10m])) >= 20) > SHARE unless on (route) max by (route) (min_over_time(trivet_route_upstreams[11m])) == 0
    for: 2m
    labels: { severity: warning }
    annotations:
      summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.route }} fail with a server error"
      next: "trivet requests {{ $labels.route }} --status 5xx"
  - alert: ServiceDown
    expr: max by (stack, service) (trivet_service_running_tasks) == 0 and max by (stack, service) (trivet_service_desired_tasks) > 0 and max by (stack, service) (trivet_service_desired_tasks offset 3m) > 0
    for: 1m
    labels: { severity: critical }
    annotations:
      summary: "{{ $labels.service }} is not running"
      next: "trivet logs {{ $labels.service }}"
  - alert: ServiceShort
    expr: max by (stack, service) (trivet_service_running_tasks) > 0 < max by (stack, service) (trivet_service_desired_tasks) unless on () ALERTS{alertname="HostDown", alertstate="firing"}
    for: 5m
    labels: { severity: warning, follows: host }
    annotations:
      summary: "{{ $labels.service }} runs only {{ $value }} of its tasks"
      next: "trivet ps {{ $labels.service }} --all"
  - alert: ServiceUnhealthy
    # Other alerts cover a service that lacks tasks. This one also fires while the previous version still serves.
    expr: sum by (service) (trivet_service_unhealthy_tasks) > 0 unless on (service) ALERTS{alertname=~"ServiceDown|ServiceShort", alertstate="firing"}
    for: 10m
    labels: { severity: warning }
    annotations:
      summary: "a starting container of {{ $labels.service }} still fails its health check"
      next: "trivet logs {{ $labels.service }}"
  - alert: ServiceCrashes
    # Other alerts cover tasks that never started, for example because the image is missing. The threshold is 3.5
    # because Prometheus extrapolates three crashes to 3.2.
    expr: max by (stack, service) (increase(trivet_service_task_crashes_total[15m])) > 3.5 unless on () ALERTS{alertname="HostDown", alertstate="firing"}
    keep_firing_for: 5m
    labels: { severity: warning, follows: host }
    annotations:
      summary: "{{ $labels.service }} crashed {{ $value | printf \"%.0f\" }} times in 15 minutes"
      next: "trivet logs {{ $labels.service }} --since 15m"
  - alert: UpdateFailed
    # A completed rollback alerts for only an hour, because the previous version is running again and Swarm reports the
    # failure until the next update.
    expr: max by (stack, service, state) (trivet_service_update_state{state=~"paused|rollback_paused"} or trivet_service_update_state{state="rollback_completed"} and on (instance, service) time() - trivet_service_update_end_timestamp_seconds < 3600) == 1
    for: 1m
    labels: { severity: warning }
    annotations:
      summary: "the update of {{ $labels.service }} {{ if eq $labels.state \"rollback_completed\" }}failed and was rolled back{{ else }}is stuck{{ end }}"
      next: "trivet events"
  - alert: ServiceMetricsMissing
    expr: up{job="services"} == 0 unless on () ALERTS{alertname="HostDown", alertstate="firing"}
    for: 10m
    labels: { severity: warning, follows: host }
    annotations:
      summary: "cannot scrape metrics from {{ $labels.instance }}"
      next: "trivet alerts"
  - alert: EdgeStale
    expr: trivet_agent_edge_fed == 0
    for: 2m
    labels: { severity: warning }
    annotations:
      summary: "Caddy on {{ $labels.instance }} has outdated routes"
      next: "trivet host shell {{ $labels.instance }} -- systemctl status caddy"
  - alert: DatabaseConnections
    expr: mysql_global_status_threads_connected / mysql_global_variables_max_connections > SHARE
    for: 5m
    labels: { severity: warning }
    annotations:
      summary: "MariaDB on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its connections"
      next: "trivet db top --all"
  - alert: DatabaseDataSetAside
    expr: trivet_database_set_aside == 1
    labels: { severity: warning }
    annotations:
      summary: "a database member on {{ $labels.instance }} set its data aside in {{ $labels.path }}, which may have rows that the cluster lacks"
      next: "trivet events"
  - alert: StorageBroken
    expr: max(trivet_ceph_health) == 2
    for: 1m
    labels: { severity: critical }
    annotations:
      summary: "part of the shared storage (CephFS) is unavailable"
      next: "trivet storage"
  - alert: StorageWarns
    expr: max(trivet_ceph_health) == 1 unless on () ALERTS{alertname="HostDown", alertstate="firing"}
    for: 20m
    labels: { severity: warning, follows: host }
    annotations:
      summary: "Ceph is missing replicas, reports a health warning or responds slowly"
      next: "trivet storage"
  - alert: StorageFull
    expr: max(trivet_ceph_used_bytes) / max(trivet_ceph_size_bytes) > SHARE
    for: 15m
    labels: { severity: warning }
    annotations:
      summary: "the shared storage is {{ $value | humanizePercentage }} full; writes stop at 92 %"
      next: "trivet volume list"
  - alert: VolumeFull
    expr: max by (volume) (trivet_volume_used_bytes / trivet_volume_quota_bytes) > SHARE
    for: 15m
    labels: { severity: warning }
    annotations:
      summary: "volume {{ $labels.volume }} is {{ $value | humanizePercentage }} full"
      next: "trivet volume quota {{ $labels.volume }} SIZE"
  - alert: VolumeMisplaced
    expr: trivet_volume_misplaced == 1
    for: 5m
    labels: { severity: warning }
    annotations:
      summary: "{{ $labels.volume }} on {{ $labels.instance }} is a local Docker volume instead of Trivet's, so its files are not backed up"
      next: "trivet status"
  - alert: OldCopyChanged
    expr: trivet_old_copy_changed == 1
    labels: { severity: warning }
    annotations:
      summary: "{{ $labels.change }} of {{ $labels.stack }} has changed on {{ $labels.server }} since the move, so the estate lacks that data"
      next: "trivet move {{ $labels.stack }}"
  - alert: RegistryFull
    expr: max(trivet_registry_used_bytes / trivet_registry_quota_bytes) > SHARE
    for: 15m
    labels: { severity: warning }
    annotations:
      summary: "the registry has used {{ $value | humanizePercentage }} of its quota"
      next: "trivet image prune"
  - alert: WatchFailed
    # A maintenance page is expected for six hours. After that, it may have been forgotten.
    expr: min by (instance, target) (probe_success{job="watch"}) == 0 unless on (instance) (label_replace(probe_http_status_code{job="watch"} == 503, "name", "$1", "target", "https?://([^/:?]+).*") and on (name) trivet_route_maintenance_seconds < 21600)
    for: 90s
    keep_firing_for: 1m
    labels: { severity: critical }
    annotations:
      summary: "{{ $labels.instance }}: the check of {{ $labels.target }} fails"
      next: "trivet alerts"
  - alert: WatchStale
    expr: time() - max by (watch) (trivet_watch_changed_timestamp_seconds) > max by (watch) (trivet_watch_within_seconds)
    for: 2m
    labels: { severity: warning }
    annotations:
      summary: "{{ $labels.watch }} has not changed for {{ $value | humanizeDuration }}"
      next: "trivet alerts"
  - alert: WatchUnreadable
    expr: max by (watch) (trivet_watch_failing) == 1
    for: 10m
    labels: { severity: warning }
    annotations:
      summary: "{{ $labels.watch }} cannot be checked"
      next: "trivet alerts"
  - alert: HeartbeatMissed
    expr: max by (watch, problem) (trivet_heartbeat_problem) == 1
    for: 1m
    labels: { severity: warning }
    annotations:
      summary: "{{ $labels.watch }} {{ $labels.problem }}"
      next: "trivet {{ if match `^job ` $labels.watch }}jobs {{ slice $labels.watch 4 }}{{ else }}alerts{{ end }}"
  - alert: OwnCertificateExpires
    expr: min by (renewed_by) (trivet_certificate_end_timestamp_seconds) - time() < 30 * 86400
    for: 10m
    labels: { severity: warning }
    annotations:
      summary: "the estate's internal certificates expire in {{ $value | humanizeDuration }}"
      next: "trivet {{ $labels.renewed_by }}"
  - alert: BackupProblem
    expr: max(trivet_backup_problems) > 0
    for: 5m
    labels: { severity: warning }
    annotations:
      summary: "failed or overdue backups: {{ $value }}"
      next: "trivet backup"
  - alert: TunnelDown
    expr: sum(trivet_tunnel_connections) == 0
    for: 1m
    labels: { severity: critical }
    annotations:
      summary: "no host is connected to Cloudflare: the estate is unreachable from the Internet"
      next: "trivet status"
  - alert: DNSRecordsStale
    expr: max(trivet_dns_records_failing) == 1
    for: 5m
    labels: { severity: warning }
    annotations:
      summary: "the DNS provider does not respond or refuses changes, so visitors may be sent to a lost host"
      next: "trivet status"
  - alert: NotificationsFailing
    expr: increase(alertmanager_notification_requests_failed_total[5m]) > 3 and rate(alertmanager_notification_requests_failed_total[5m]) / rate(alertmanager_notification_requests_total[5m]) > 0.5
    for: 1m
    labels: { severity: critical }
    annotations:
      summary: "Alertmanager on {{ $labels.instance }} cannot send notifications via {{ $labels.integration }}"
      next: '{{ if eq $labels.integration "telegram" }}trivet alerts test{{ else }}trivet host shell {{ $labels.instance }} -- journalctl -u prometheus-alertmanager -n20{{ end }}'
  - alert: MonitoringBroken
    expr: prometheus_config_last_reload_successful == 0 or increase(prometheus_rule_evaluation_failures_total{rule_group!~".*/custom-rules.yml;.*"}[5m]) > 0 or alertmanager_config_last_reload_successful == 0
    for: 10m
    labels: { severity: warning }
    annotations:
      summary: "Prometheus or Alertmanager on {{ $labels.instance }} rejects its configuration"
      next: "trivet apply"
