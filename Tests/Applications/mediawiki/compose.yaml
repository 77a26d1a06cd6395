# The drill replaces STACK with the stack's name.
services:
  mediawiki:
    image: registry.internal:5000/STACK/mediawiki:1.39
    restart: always
    ports:
      - 8080:80
    links:
      - database
    volumes:
      - images:/var/www/html/images
      # - ./LocalSettings.php:/var/www/html/LocalSettings.php
    # This check waits for a migration, but does not notice broken pages.
    healthcheck:
      test: [CMD, bash, -c, ": < /dev/tcp/127.0.0.1/80"]
      interval: 5s
      start_period: 5m
  database:
    image: mariadb
    restart: always
    environment:
      MYSQL_DATABASE: STACK
      MYSQL_USER: STACK
      MYSQL_PASSWORD: example
      MYSQL_RANDOM_ROOT_PASSWORD: "yes"
    volumes:
      - db:/var/lib/mysql
volumes:
  images:
  db:
