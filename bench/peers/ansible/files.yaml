# The files that `trivet plan` checks on every host.
files:
  - path: /etc/hosts
  - path: /etc/chrony/conf.d/trivet.conf
  - path: /etc/apt/apt.conf.d/60trivet
  - path: /etc/systemd/journald.conf.d/trivet.conf
  - path: /etc/docker/daemon.json
  - path: /etc/docker/certs.d/registry.internal:5000/ca.crt
  - path: /etc/trivet/caddy.json
  - path: /etc/systemd/system/caddy.service.d/trivet.conf
  - path: /etc/systemd/system/trivet-agent.service
