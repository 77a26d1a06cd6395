FROM debian:13-slim
RUN apt-get update \
    && apt-get install -y --no-install-recommends apache2 libapache2-mod-php php-cli php-mysql perl \
    && rm -rf /var/lib/apt/lists/* /var/www/html/index.html \
    && a2enmod cgi remoteip \
    && mkdir -p /run/apache2 \
    && ln -sf /dev/stdout /var/log/apache2/access.log \
    && ln -sf /dev/stderr /var/log/apache2/error.log
COPY --chmod=644 database.php migrate.php /var/www/
COPY --chmod=644 index.php /var/www/html/
COPY --chmod=755 forecasts.pl /usr/lib/cgi-bin/
# On this signal, Apache finishes its open requests before it stops.
STOPSIGNAL SIGWINCH
CMD ["sh", "-c", ". /etc/apache2/envvars && exec apache2 -DFOREGROUND"]
