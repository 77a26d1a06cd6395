x-site: &site
  image: registry.gitlab.com/weather/site:latest
  environment:
    DB_HOST: trivet-db.internal
    DB_PASSWORD: ${DB_PASSWORD}

services:
  migrate:
    <<: *site
    command: [php, /var/www/migrate.php]

  web:
    <<: *site
    depends_on:
      migrate: { condition: service_completed_successfully }
    volumes:
      - incoming:/srv/incoming:ro
      - archive:/srv/archive
      - ./real-ip.conf:/etc/apache2/conf-enabled/real-ip.conf:ro
    healthcheck:
      test: [CMD, php, -r, "exit(fsockopen('127.0.0.1', 80) ? 0 : 1);"]
      interval: 10s
      start_period: 30s
    deploy:
      replicas: 2

  sftp:
    image: atmoz/sftp
    command: upload::1001:100:incoming/weather
    restart: always
    volumes:
      - incoming:/home/upload/incoming
      - ./pc.pub:/home/upload/.ssh/keys/pc.pub:ro
    secrets:
      - { source: host_key, target: /etc/ssh/ssh_host_ed25519_key, mode: 0400 }

secrets:
  host_key: { file: ./host_key }

volumes:
  incoming:
  archive:
