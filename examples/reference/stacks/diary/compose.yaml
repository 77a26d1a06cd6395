# WordPress stands in for any application that must keep its own MariaDB 10.
services:
  web:
    image: wordpress
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: diary
      WORDPRESS_DB_USER: diary
      WORDPRESS_DB_PASSWORD: ${DB_PASSWORD}
    volumes: ["html:/var/www/html"]
    healthcheck:
      test: [CMD, php, -r, "exit(fsockopen('127.0.0.1', 80) ? 0 : 1);"]
      interval: 10s
      start_period: 5m

  db:
    image: mariadb:10.11
    environment:
      MARIADB_ROOT_PASSWORD: ${DB_ROOT_PASSWORD}
      MARIADB_DATABASE: diary
      MARIADB_USER: diary
      MARIADB_PASSWORD: ${DB_PASSWORD}
    volumes: ["db:/var/lib/mysql"]
    stop_grace_period: 2m
    healthcheck:
      test: [CMD, healthcheck.sh, --connect, --innodb_initialized]
      interval: 10s
      start_period: 10m

volumes:
  html:
  db:
