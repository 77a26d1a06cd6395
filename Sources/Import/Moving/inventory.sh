# shellcheck shell=sh
# Reads an old server, as root, and changes nothing there. Each line that it prints is a kind, a name and base64, with tabs between them.
PATH=$PATH:/usr/sbin:/sbin

tell() { printf '%s\t%s\t%s\n' "$1" "$2" "$(head -c 8000000 | base64 | tr -d '\n')"; }
has() { command -v "$1" > /dev/null; }

# Of each path of the input: a directory's kilobytes and files, a small file's content.
paths() {
    sort -u | while IFS= read -r path; do
        case $path in / | /proc* | /sys* | /dev* | /run* | /var/run*) continue ;; esac
        if [ -d "$path" ]; then
            echo "$(du -sxk "$path/" | cut -f1) $(find "$path/" -xdev | wc -l)" | tell directory "$path"
        elif [ -f "$path" ] && [ "$(wc -c < "$path")" -lt 500000 ]; then
            # shellcheck disable=SC2094 # only its name is printed
            tell file "$path" < "$path"
        fi
    done
}

containers() {
    each() { docker ps -aq | xargs -r docker inspect "$@"; }
    each | tell docker containers
    each -f '{{.Image}}' | sort -u | xargs -r docker image inspect | tell docker images
    each -f '{{range .Mounts}}{{println .Source}}{{end}}' | paths
    each -f '{{index .Config.Labels "com.docker.compose.project.config_files"}}' | tr , '\n' | paths
    each -f '{{index .Config.Labels "com.docker.compose.project.working_dir"}}' | grep ^/ | while IFS= read -r place; do
        find "$place" -maxdepth 1 -type f \( -name '*.env' -o -name '*.y*ml' \)
    done | paths
    # Portainer keeps the files of its stacks in its volume.
    each -f '{{range .Mounts}}{{println .Source}}{{end}}' | grep -i portainer | while IFS= read -r place; do find "$place/compose" -maxdepth 3 -type f; done | paths
    docker service ls -q | xargs -r docker service inspect | tell docker services
    docker config ls -q | xargs -r docker config inspect | tell docker configs
    # Only a running task shows a Swarm's secrets.
    each -f '{{.State.Pid}} {{index .Config.Labels "com.docker.swarm.service.name"}}' | while read -r process service; do
        for secret in "/proc/$process/root/run/secrets/"*; do
            [ -z "$service" ] || [ -L "$secret" ] || [ ! -f "$secret" ] || tell secret "$service/${secret##*/}" < "$secret"
        done
    done
}

apache_text() { apache2ctl -t -D DUMP_INCLUDES | sed -n 's|^[^/]*/|/|p' | xargs -r grep -il '^\s*<VirtualHost' | xargs -r awk 1; }

sites() {
    apache_text | tell web apache
    nginx -T | tell web nginx
    find /etc/apache2/mods-enabled -name '*.load' -printf '%f\n' | sed 's/\.load$//' | tell web modules
    dpkg-query -Wf '${db:Status-Abbrev}${Package}\n' 'php*' 'libapache2-mod-*' | sed -n 's/^ii *//p' | tell web packages
    { apache_text; nginx -T; } | sed 's/#.*//' | grep -ioE '\b(DocumentRoot|root)\s+"?/[^";]*' | sed 's|^[^/]*||; s|/*\s*$||' | while IFS= read -r root; do
        # A framework keeps its code beside what is served.
        [ ! -e "$root/../composer.json" ] || root=${root%/*}
        echo "$root"
        find "$root/" -maxdepth 4 -type f -size -100k \( -iname '*conf*.php' -o -iname '*settings*.php' -o -iname 'db*.php' -o -iname 'database.*' -o -name '.env*' \) \
            ! -path '*/vendor/*' -printf '%d %p\n' | sort -n | head -n 30 | cut -d' ' -f2-
    done | paths
}

sql() {
    client=$(command -v mariadb || command -v mysql) || return
    "$client" -NB -e "$1" || "$client" --defaults-file=/etc/mysql/debian.cnf -NB -e "$1"
}

# Rows of a database, a kind, an object and a detail.
databases() {
    own="NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')" i=information_schema
    sql "SELECT '', 'server', VERSION(), @@log_bin AND @@server_id > 1 AND @@binlog_format = 'ROW';
        SELECT '', 'setting', 'sql_mode', @@sql_mode FROM DUAL WHERE @@sql_mode NOT LIKE '%STRICT%';
        SELECT '', 'setting', 'lower_case_table_names', @@lower_case_table_names FROM DUAL WHERE @@lower_case_table_names;
        SELECT schema_name, 'size', '', COALESCE(SUM(data_length + index_length), 0) FROM $i.schemata LEFT JOIN $i.tables ON table_schema = schema_name
            WHERE schema_name $own GROUP BY 1;
        SELECT REPLACE(db, CHAR(92), ''), 'user', CONCAT(user, '@', host), authentication_string FROM mysql.db JOIN mysql.user USING (user, host) WHERE user <> '';
        SELECT table_schema, 'engine', table_name, engine FROM $i.tables WHERE table_type = 'BASE TABLE' AND engine <> 'InnoDB' AND table_schema $own;
        SELECT table_schema, 'key', table_name, (SELECT MAX(column_name) FROM $i.columns c WHERE c.table_schema = t.table_schema AND c.table_name = t.table_name
                AND extra LIKE '%auto_increment%') FROM $i.tables t WHERE table_type = 'BASE TABLE' AND table_schema $own
            AND (table_schema, table_name) NOT IN (SELECT table_schema, table_name FROM $i.columns WHERE column_key = 'PRI');
        SELECT table_schema, 'sequence', table_name, engine FROM $i.tables WHERE table_type = 'SEQUENCE' AND table_schema $own;
        SELECT table_schema, 'collation', table_name, table_collation FROM $i.tables WHERE table_collation LIKE '%0900%' AND table_schema $own;
        SELECT table_schema, 'definer', table_name, definer FROM $i.views WHERE table_schema $own;
        SELECT routine_schema, 'definer', routine_name, definer FROM $i.routines WHERE routine_schema $own;
        SELECT trigger_schema, 'definer', trigger_name, definer FROM $i.triggers WHERE trigger_schema $own;
        SELECT event_schema, 'event', event_name, status FROM $i.events WHERE event_schema $own" || return
    quote() { echo "CHAR(96), REPLACE($1, CHAR(96), CHAR(96, 96)), CHAR(96)"; }
    sql "DO 0; $(sql "SELECT CONCAT('SELECT ', QUOTE(table_schema), ', ''cached-sequence'', ', QUOTE(table_name), ', cache_size FROM ', $(quote table_schema), '.',
        $(quote table_name), ' WHERE cache_size > 0 AND increment <> 0;') FROM $i.tables WHERE table_type = 'SEQUENCE'")"
}

only_databases() {
    databases | tell sql all
    tell end '' < /dev/null
}

everything() {
    exec 2> /dev/null
    (. /etc/os-release; echo "$ID:${VERSION_CODENAME:-}") | tell host release
    readlink /etc/localtime | sed 's|.*zoneinfo/||' | tell host zone
    ip -4 -o address | awk '{ sub("/.*", "", $4); print $4 }' | tell host addresses
    ss -Hltnp | sed -nE 's/.*:([0-9]+) .*users:\(\("([^"]*)".*/\2 \1/p' | sort -u | tell host ports
    find /etc/systemd/system -maxdepth 1 -type f -name '*.timer' -printf '%f\n' | tell host timers
    for file in /etc/letsencrypt/live/*/cert.pem; do
        [ ! -e "$file" ] || openssl x509 -noout -enddate -in "$file" | cut -d= -f2 | tell certificate "$(basename "${file%/*}")"
    done
    for file in /etc/crontab /etc/cron.d/* /var/spool/cron/crontabs/*; do
        # shellcheck disable=SC2094 # only its name is printed
        [ ! -f "$file" ] || dpkg -S "$file" | grep -q /cron.d/ || tell cron "$file" < "$file"
    done
    if has docker; then containers; fi
    sites
    only_databases
}
