groups:
- name: trivet
  rules:
  - alert: PostgresDown
    expr: max(trivet_postgres_writable) == 0
    for: 1m
    labels: { severity: critical }
    annotations:
      summary: "{{ if query \"trivet_postgres_unknown == 1\" }}PostgreSQL does not respond in time, so it is unknown whether it accepts writes{{ else }}PostgreSQL accepts no writes{{ end }}"
      next: "trivet db status"
  - alert: PostgresMemberMissing
    expr: trivet_postgres_member_ready == 0 unless on () ALERTS{alertname="HostDown", alertstate="firing"}
    for: 15m
    labels: { severity: warning, follows: host }
    annotations:
      summary: "PostgreSQL or its etcd on {{ $labels.instance }} is not ready"
      next: "trivet db status"
  - alert: PostgresConnections
    expr: trivet_postgres_connections / trivet_postgres_max_connections > SHARE
    for: 5m
    labels: { severity: warning }
    annotations:
      summary: "PostgreSQL on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its connections"
      next: "trivet db top --all"
  - alert: PostgresArchiveFails
    expr: trivet_postgres_archive_fails == 1
    for: 10m
    labels: { severity: warning }
    annotations:
      summary: "PostgreSQL on {{ $labels.instance }} cannot archive its log, which will fill the disk"
      next: "trivet host shell {{ $labels.instance }} -- journalctl -u patroni"
  - alert: PostgresNeedsVacuum
    expr: max(trivet_postgres_oldest_transaction_age) > 1e9
    for: 10m
    labels: { severity: warning }
    annotations:
      summary: "PostgreSQL has used half of its transaction IDs; an old transaction may keep it from vacuuming"
      next: "trivet db top"
