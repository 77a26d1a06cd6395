# shellcheck shell=sh
# What a move does on the old server, as root, for one application. Names in capitals are given by the caller; lists have an entry a line.
# shellcheck disable=SC2086 # names have no spaces
set -eu
PATH=$PATH:/usr/sbin:/sbin
home=/etc/trivet-moving
own=$home/$APP

# `stopping` while it may run nowhere, `moved` once the estate has had visitors; nothing while it runs here.
state() { cat "$own.state" 2> /dev/null || true; }
note() { echo "$1" > "$own.next"; sync "$own.next"; mv "$own.next" "$own.state"; sync $home; }

client() {
    program=$(command -v "$1" || command -v "$2"); shift 2
    "$(command -v mariadb || command -v mysql)" -e 'DO 0' < /dev/null 2> /dev/null || set -- --defaults-file=/etc/mysql/debian.cnf "$@"
    "$program" --max-allowed-packet=256M "$@"
}
sql() { client mariadb mysql --batch --skip-column-names --binary-mode --default-character-set=utf8mb4 "$@"; }
dump() { client mariadb-dump mysqldump "$@"; }
run() { "$@"; }

# admit KEY: the estate's host may log in.
admit() {
    command -v rsync > /dev/null || { echo 'rsync is missing on the old server: run apt-get install rsync' >&2; exit 1; }
    keys=$(getent passwd "${SUDO_USER:-root}" | cut -d: -f6)/.ssh/authorized_keys
    grep -qxF "$1" "$keys" || printf '\n%s\n' "$1" >> "$keys"
    sed 's/^/old /' /etc/ssh/ssh_host_*.pub
}

# Members of an estate have the server_id 1, and would skip changes with it. Connections keep the old number, so only a restart will do.
log_changes() {
    [ "$(sql -e "SELECT @@log_bin AND @@server_id > 1 AND @@binlog_format = 'ROW'")" != 1 ] || return 0
    settings=$(sql -e "SELECT CONCAT('server_id=', IF(@@server_id > 1, @@server_id, 4711), IF(@@log_bin, '', ' log_bin expire_logs_days=7'))")
    printf '%s\n' '[mysqld]' binlog_format=ROW $settings > /etc/mysql/mariadb.conf.d/99-trivet-moving.cnf
    systemctl restart mariadb
}

# Gives each of its sites a line by which a file of ours is read first. One that only leads to HTTPS stays as it is.
hook() {
    [ -n "$NAMES" ] || return 0
    for kind in $WEB; do
        if [ $kind = apache2 ]; then
            a2enmod -q rewrite proxy_http headers > /dev/null
            files=$(apache2ctl -t -D DUMP_INCLUDES 2> /dev/null | sed -n 's|^[^/]*/|/|p') line="IncludeOptional $own.apache2*"
        else
            files=$(nginx -T 2> /dev/null | sed -n 's/^# configuration file \(.*\):$/\1/p') line="include $own.nginx*;"
        fi
        for file in $(grep -lFi "$NAMES" $files); do
            awk -v names=" $(echo $NAMES) " -v line="$line" '
                function end() { printf "%s%s%s", head, named && !done && (secure || !leads) ? "    " line "\n" : "", rest; head = rest = ""; named = done = secure = leads = 0 }
                { text = tolower($0); sub(/#.*/, "", text) }
                text ~ /^[ \t]*(<virtualhost|server[ \t]*[{][ \t\r]*$)/ { end(); head = $0 "\n"; next }
                { rest = rest $0 "\n" }
                index($0, line) { done = 1 }
                text ~ /ssl_?certificate/ { secure = 1 }
                text ~ /(redirect[a-z0-9 \t]* "?\/"? |rewriterule .*|return 30. )[ \t"]*https:\/\/[%$]/ || text ~ /redirect[a-z0-9 \t]* "?\/"? +"?https:/ { leads = 1 }
                head && text ~ /^[ \t]*server_?(name|alias)/ { for (n = split(text, words, /[ \t\r;:"]+/); n; n--) if (words[n] && index(names, " " words[n] " ")) named = 1 }
                END { end() }' "$file" > "$own.edit"
            cmp -s "$own.edit" "$file" || cat "$own.edit" > "$file"
        done
        grep -qF "$line" $files || { echo "$kind has no site for $APP that can forward requests; add \`$line\` as the first line of the site configuration block" >&2; exit 1; }
    done
}

# web hold|forward|serve
web() {
    for kind in $WEB; do
        # A default site is asked for any name, and must not lead to the estate's private ones.
        names="^($(echo $NAMES | sed 's/\./[.]/g; s/ /|/g'))(:[0-9]+)?$"
        case $kind-$1 in
            apache2-hold) printf '%s\n' 'RewriteEngine On' 'RewriteRule ^ - [R=503,L]' ;;
            nginx-hold) echo 'return 503;' ;;
            apache2-forward)
                printf '%s\n' 'RewriteEngine On' "RewriteCond %{HTTP_HOST} !$names [NC]" 'RewriteRule ^ - [R=404,L]' 'RewriteRule ^ - [L]' 'ProxyPreserveHost On' \
                    'RequestHeader unset X-Forwarded-For' 'RequestHeader unset X-Forwarded-Host' 'RequestHeader set X-Forwarded-Proto expr=%{REQUEST_SCHEME}' \
                    'ProxyPass / http://127.0.0.1:9780/ nocanon retry=0 disablereuse=On upgrade=websocket' ;;
            nginx-forward)
                # shellcheck disable=SC2016 # nginx's own variables
                printf '%s\n' "if (\$host !~ \"$names\") { return 404; }" 'error_page 418 = @trivet; return 418;' \
                    'location @trivet { proxy_pass http://127.0.0.1:9780; proxy_http_version 1.1; proxy_set_header Host $host; proxy_set_header X-Forwarded-Host $host;' \
                    'proxy_set_header X-Forwarded-For $remote_addr; proxy_set_header X-Forwarded-Proto $scheme;' \
                    'proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection $http_connection; }' ;;
        esac > "$own.$kind"
        workers=$(pgrep -d, -P "$(systemctl show -p MainPID --value $kind)" -x $kind || true)
        systemctl reload $kind
        # Requests that have begun come to their ends, and no new one gets the old settings.
        left=50
        while [ $((left -= 1)) -gt 0 ] && ps -o stat= -p "${workers:-0}" 2> /dev/null | grep -qv Z; do sleep 0.1; done
    done
}

# page NAME: its status here, or nothing.
page() {
    command -v curl > /dev/null || return 0
    for scheme in https http; do curl -sk --noproxy '*' -m 5 -o /dev/null -w '%{http_code}\n' --connect-to ::127.0.0.1: "$scheme://$1/" || true; done | grep -v 000 | head -n 1
}

# cron FROM TO: the mark before its lines.
cron() {
    for file in /etc/crontab /etc/cron.d/* /var/spool/cron/crontabs/*; do
        [ -n "$CRON" ] && grep -qsF "$CRON" "$file" || continue
        LINES_OF=$CRON awk -v from="$1" -v to="$2" 'BEGIN { for (n = split(ENVIRON["LINES_OF"], all, "\n"); n; n--) new[from all[n]] = to all[n] }
            { print $0 in new ? new[$0] : $0 }' "$file" > "$own.edit"
        cat "$own.edit" > "$file"
        touch "${file%/*}"
    done
}

# accounts LOCK|UNLOCK: an application that somebody starts here again writes no row.
accounts() {
    for account in $ACCOUNTS; do
        sql -e "ALTER USER '${account%@*}'@'${account##*@}' ACCOUNT $1"
        [ $1 = UNLOCK ] || sql -e "KILL USER '${account%@*}'"
    done
}

# Prints what of it runs.
running() {
    for container in $CONTAINERS; do docker ps --filter "name=^${container%=*}$" --format '{{.Names}}'; done
    for service in $SERVICES; do docker service ps "${service%=*}" --format '{{.Name}} {{.CurrentState}}' | awk '$2 == "Running" { print $1 }'; done
}

# It stays stopped through a reboot. Applications stop before their databases.
stop() {
    [ "$(state)" = moved ] || { note stopping; web hold; }
    cron '' '#moved '
    for container in $CONTAINERS; do docker update --restart no "${container%=*}" > /dev/null; done
    for container in $CONTAINERS; do case " $(echo $SLOW) " in *" ${container%=*} "*) ;; *) echo "${container%=*}" ;; esac; done | xargs -r docker stop > /dev/null
    [ -z "$SLOW" ] || docker stop -t 600 $SLOW > /dev/null
    for service in $SERVICES; do docker service scale --detach "${service%=*}=0" > /dev/null; done
    left=600
    while [ -n "$SERVICES" ] && [ $((left -= 1)) -gt 0 ] && [ -n "$(running)" ]; do sleep 0.2; done
    accounts LOCK
}

start() {
    note stopping
    accounts UNLOCK
    [ -z "$SLOW" ] || docker start $SLOW > /dev/null
    for container in $CONTAINERS; do docker update --restart "${container#*=}" "${container%=*}" > /dev/null; docker start "${container%=*}" > /dev/null; done
    [ -z "$SERVICES" ] || docker service scale --detach $SERVICES > /dev/null
    cron '#moved ' ''
    web serve
    note ''
}

switch() { note moved; web forward; }
