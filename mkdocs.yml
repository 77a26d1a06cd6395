# The manual as a searchable site. scripts/docs builds it.
site_name: Trivet
site_description: A few Debian servers as one platform, described in one file.
site_dir: .build/site
theme:
  name: material
  font: false
  features: [content.code.copy, navigation.footer, navigation.sections, navigation.tabs, search.highlight]
hooks: [scripts/helpers/site_pages.py]
markdown_extensions:
  - toc: { permalink: true }
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format
validation:
  anchors: warn
  omitted_files: warn
nav:
  - Overview: index.md
  - Getting started:
      - getting-started/requirements.md
      - getting-started/lab.md
      - getting-started/install.md
      - getting-started/one-server.md
      - getting-started/three-servers.md
      - getting-started/from-compose.md
  - Concepts:
      - concepts/index.md
      - concepts/fault-tolerance.md
      - concepts/volumes.md
      - concepts/databases.md
  - Guides:
      - Applications:
          - guides/add-application.md
          - guides/deploy.md
          - guides/secrets.md
          - guides/volumes.md
          - guides/databases.md
          - guides/postgres.md
          - guides/stack-databases.md
          - guides/jobs.md
          - guides/maintain-application.md
          - guides/logs.md
          - guides/automatic-updates.md
          - guides/deploy-from-ci.md
          - guides/work-with-others.md
          - guides/migrate-server.md
          - guides/mail.md
      - Ingress:
          - guides/https.md
          - guides/routes.md
          - guides/cloudflare-tunnel.md
          - guides/login.md
          - guides/publish-ports.md
      - Monitoring:
          - guides/console.md
          - guides/alerts.md
          - guides/metrics.md
      - Backups:
          - guides/backups.md
          - guides/restore.md
      - Hosts:
          - guides/provision-servers.md
          - guides/change-hosts.md
          - guides/maintain-hosts.md
      - Trivet itself:
          - guides/rotate-keys.md
          - guides/upgrade-trivet.md
          - guides/uninstall.md
  - Troubleshooting:
      - troubleshooting/index.md
      - troubleshooting/alerts.md
      - troubleshooting/hosts.md
      - troubleshooting/stacks.md
      - troubleshooting/storage.md
      - troubleshooting/databases.md
      - troubleshooting/ingress.md
      - troubleshooting/backups.md
  - Reference:
      - reference/estate-file.md
      - reference/compose.md
      - reference/add.md
      - reference/commands.md
      - reference/scripting.md
      - reference/compatibility.md
      - reference/metrics.md
      - reference/ports.md
      - reference/router.md
      - reference/lab.md
      - "project/CHANGELOG.md"
      - "project/SECURITY.md"
  - Internals:
      - internals/architecture.md
      - internals/building.md
      - internals/testing.md
      - internals/simulation.md
      - internals/apply.md
      - internals/swarm.md
      - internals/mesh.md
      - internals/growth.md
      - internals/failover.md
      - internals/releases.md
      - internals/updates.md
      - internals/copies.md
      - internals/edge.md
      - internals/files.md
      - internals/database.md
      - internals/postgres.md
      - internals/backups.md
      - internals/migration.md
      - internals/monitoring.md
      - internals/security.md
      - "project/bench/README.md"
      - "project/CONTRIBUTING.md"
