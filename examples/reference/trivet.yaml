# A weather site, its forum and a private diary on three dedicated servers. See README.md.
estate: weather-watch

# Each server has two disks. Debian uses the one that is not listed.
hosts:
  kestrel: { ssh: root@203.0.113.11, address: 10.0.0.2, disks: [/dev/disk/by-id/nvme-KX_5121] }
  merlin:  { ssh: root@203.0.113.12, address: 10.0.0.3, disks: [/dev/disk/by-id/nvme-KX_5122] }
  osprey:  { ssh: root@203.0.113.13, address: 10.0.0.4, disks: [/dev/disk/by-id/nvme-KX_5123] }

network:
  # The vSwitch has the VLAN ID 4000. Both real-ip.conf files in stacks/ repeat this range.
  private: 10.0.0.0/24
  admin: [198.51.100.7]

edge:
  cloudflare:
    account: 699d98642c564d2e855e9661899b7252
    zones: [weather.example]
    token: !secret cloudflare
    protect:
      dashboards.weather.example: [ops@weather.example]
      diary.weather.example: [ops@weather.example]

console: { name: console.weather.example }

registries:
  # A deploy token's user name does not say which images are yours, so `namespaces` names the GitLab group.
  registry.gitlab.com: { user: deploy, password: !secret gitlab, namespaces: [weather] }

database:
  databases:
    site: { password: !secret site-db }

postgres:
  databases:
    forum: { password: !secret forum-db, extensions: [vector] }

stacks:
  site:
    compose: stacks/site/compose.yaml
    routes: { weather.example: web:80, www.weather.example: web:80 }
    private_ports: { 2222: sftp:22 }
    env: { DB_PASSWORD: !secret site-db, HOST_KEY: !secret sftp-host-key }
    update: { when: auto, services: { sftp: notify } }
    # These volumes hold only plain files, so the replicas may use them from different hosts.
    volumes:
      incoming: { exclusive: false, quota: 5G }
      archive: { exclusive: false, quota: 100G, snapshots: { every: 1d, keep: 7 } }

  forum:
    compose: stacks/forum/compose.yaml
    routes: { forum.weather.example: web:80 }
    metrics: { web: 80/metrics }
    env: { DB_PASSWORD: !secret forum-db, SECRET_KEY_BASE: !secret forum-key, SMTP_PASSWORD: !secret smtp }
    # A new Discourse migrates the database, so you choose the moment. See discourse.md.
    update: { when: notify, services: { web: { tags: x } } }
    volumes:
      shared: { quota: 100G }

  diary:
    compose: stacks/diary/compose.yaml
    routes: { diary.weather.example: web:80 }
    env: { DB_PASSWORD: !secret diary-db, DB_ROOT_PASSWORD: !secret diary-root }
    update: { when: notify, services: { db: auto } }

jobs:
  archive: { run: site/web, command: "cp -aT /srv/incoming/weather /srv/archive/$(date +%F)", at: daily 23:30 }

watch:
  - { name: front page, http: "https://weather.example/", contains: Visits today }
  - { name: forecast list, http: "https://weather.example/cgi-bin/forecasts.pl", contains: Forecasts }
  - { name: forum, http: "https://forum.weather.example/" }
  - { name: forecast upload, fresh: { volume: site/incoming, path: "weather/*.csv" }, within: 7h, severity: critical }
  - { name: forum jobs, metric: "sum(discourse_sidekiq_jobs_enqueued) > 500", for: 15m }

monitoring:
  rules: rules
  keep_size: 10G
  grafana: { name: dashboards.weather.example, dashboards: dashboards }

notify:
  telegram: { chat: 123456789, token: !secret telegram }
  quiet: 22:00-07:00
  dead_man: !secret dead-man

backup:
  to: "sftp://box@backup.example:23/trivet"
  # Discourse's own archives repeat the database and the uploads.
  without: [forum/shared/backups]

upgrade_hosts: sunday 05:00
