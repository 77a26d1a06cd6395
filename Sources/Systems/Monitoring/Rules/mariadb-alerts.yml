groups:
- name: trivet
  rules:
  - alert: DatabaseDown
    expr: mysql_up == 0
    for: 1m
    labels: { severity: critical }
    annotations:
      summary: "the database does not respond"
      next: "trivet db status"
