# These rules use the metrics of the plugin discourse-prometheus.
groups:
  - name: forum
    rules:
      - record: forum:errors:ratio5m
        expr: sum(rate(discourse_http_requests{status=~"5.."}[5m])) / sum(rate(discourse_http_requests[5m]))
      - alert: ForumErrors
        expr: forum:errors:ratio5m > 0.05
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the forum's requests fail"
          next: trivet exec forum_web -- tail /shared/log/rails/production.log
