groups:
- name: trivet
  rules:
  - alert: DatabaseDown
    # A running member counts as usable until it reports otherwise, because its Galera metrics may just be late.
    expr: count(mysql_up) > 0 unless count(mysql_up == 1 unless on (instance) (mysql_global_status_wsrep_cluster_status != 1 or mysql_global_status_wsrep_ready != 1)) > 0
    for: 30s
    labels: { severity: critical }
    annotations:
      summary: "quorum lost: the databases are unavailable"
      next: "trivet db status"
  - alert: DatabaseMemberMissing
    expr: max(mysql_global_status_wsrep_cluster_size) < count(up{job="database"}) unless on () ALERTS{alertname="HostDown", alertstate="firing"}
    for: 5m
    labels: { severity: warning, follows: host }
    annotations:
      summary: "the database cluster has only {{ $value }} members"
      next: "trivet db status"
  - alert: DatabaseMemberBehind
    expr: mysql_global_status_wsrep_local_state != 4
    for: 15m
    labels: { severity: warning }
    annotations:
      summary: "MariaDB on {{ $labels.instance }} is not synced"
      next: "trivet db status"
  - alert: DatabaseSlowed
    expr: rate(mysql_global_status_wsrep_flow_control_paused_ns[5m]) / 1e9 > 0.1
    for: 5m
    labels: { severity: warning }
    annotations:
      summary: "database writes wait {{ $value | humanizePercentage }} of the time for the slowest member"
      next: "trivet db top"
