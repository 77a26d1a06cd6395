services:
  web:
    # The tag is a build number. With `latest`, any `trivet apply` could upgrade the forum.
    image: registry.gitlab.com/weather/forum:1
    environment:
      MIGRATE_ON_BOOT: "1"
      DISCOURSE_HOSTNAME: forum.weather.example
      DISCOURSE_FORCE_HTTPS: "true"
      DISCOURSE_DEVELOPER_EMAILS: ops@weather.example
      DISCOURSE_SECRET_KEY_BASE: ${SECRET_KEY_BASE}
      DISCOURSE_DB_HOST: trivet-db.internal
      DISCOURSE_DB_NAME: forum
      DISCOURSE_DB_USERNAME: forum
      DISCOURSE_DB_PASSWORD: ${DB_PASSWORD}
      DISCOURSE_REDIS_HOST: redis
      DISCOURSE_SMTP_ADDRESS: smtp.example.org
      DISCOURSE_SMTP_PORT: "587"
      DISCOURSE_SMTP_USER_NAME: forum@weather.example
      DISCOURSE_SMTP_PASSWORD: ${SMTP_PASSWORD}
      DISCOURSE_NOTIFICATION_EMAIL: forum@weather.example
    volumes:
      - shared:/shared
      - ./real-ip.conf:/etc/nginx/conf.d/outlets/server/real-ip-header.conf:ro
    shm_size: 512M
    stop_grace_period: 1m
    healthcheck:
      # nginx listens long before Rails is ready, so the check requests a page from Rails.
      test: [CMD, curl, -fsS, "http://127.0.0.1/srv/status"]
      interval: 30s
      retries: 5
      # Failures do not count during this period, so a normal upgrade is not reported as a problem.
      start_period: 20m

  redis:
    image: redis:7.4
    # Redis holds the queue of background jobs, such as mail that is not sent yet.
    command: [redis-server, --appendonly, "yes"]
    volumes: ["redis:/data"]
    healthcheck:
      test: [CMD, redis-cli, -e, ping]
      interval: 10s
      start_period: 2m

volumes:
  shared:
  redis:
