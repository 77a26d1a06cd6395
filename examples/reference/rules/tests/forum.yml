# Run with `promtool test rules rules/tests/forum.yml`. Trivet does not load subdirectories of rules/.
rule_files: [../forum.yml]
tests:
  - name: the alert fires only after ten minutes of errors
    interval: 1m
    input_series:
      - { series: 'discourse_http_requests{status="200"}', values: 0+90x40 }
      - { series: 'discourse_http_requests{status="500"}', values: 0x20 10+10x19 }
    alert_rule_test:
      - { alertname: ForumErrors, eval_time: 28m, exp_alerts: [] }
      - alertname: ForumErrors
        eval_time: 40m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: 10% of the forum's requests fail
              next: trivet exec forum_web -- tail /shared/log/rails/production.log
