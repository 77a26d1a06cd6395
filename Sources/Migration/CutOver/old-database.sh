# shellcheck shell=sh disable=SC2154
# Functions for the old server's MariaDB or MySQL. They run there as root. The script that follows this one sets $home,
# $ACCOUNTS and $DATABASES.
db_maintenance_login=${ROOT:-}/etc/mysql/debian.cnf
db_log_settings=${ROOT:-}/etc/mysql/mariadb.conf.d/99-trivet-moving.cnf

# client PROGRAM FORMER-NAME OPTIONS…: logs in as root, or with Debian's maintenance account if root needs a password.
client() {
    db_program=$(command -v "$1" || command -v "$2") || return
    shift 2
    set -- --max-allowed-packet=256M "$@"
    if [ -e "$db_maintenance_login" ] && ! "$(command -v mariadb || command -v mysql)" -e 'DO 0' < /dev/null 2> /dev/null; then
        # The clients accept this option only in the first place.
        set -- "--defaults-file=$db_maintenance_login" "$@"
    fi
    "$db_program" "$@"
}
sql() { client mariadb mysql --batch --skip-column-names --binary-mode --default-character-set=utf8mb4 "$@"; }
dump() { client mariadb-dump mysqldump "$@"; }

# db_quoted EXPRESSION: prints the arguments for CONCAT that quote the expression's value as an identifier.
db_quoted() { echo "'\`', REPLACE($1, '\`', '\`\`'), '\`'"; }

db_is_galera() { sql -e "SHOW VARIABLES LIKE 'wsrep_on'" | grep -q 'ON$'; }

# Prints 1 if the binary log has all changes in a form that the estate can replicate. The estate's members have the
# server ID 1, and skip changes with that ID. A Galera member logs the writes of the others only with log_slave_updates.
db_logs_changes() {
    sql -e "SELECT @@log_bin AND @@server_id > 1 AND @@binlog_format = 'ROW' $(! db_is_galera || echo AND @@log_slave_updates)"
}

# Tests for a Galera member that would stay down after a restart, or would form a cluster of its own.
db_cannot_rejoin() {
    db_is_galera && [ "$(sql -e "SELECT variable_value < 2 OR @@wsrep_cluster_address = 'gcomm://'
        FROM information_schema.global_status WHERE variable_name = 'WSREP_CLUSTER_SIZE'")" != 0 ]
}

# Enables the binary log. Even a new server ID needs the restart, because open connections keep the previous one.
log_changes() {
    [ "$(db_logs_changes)" != 1 ] || return 0
    if db_cannot_rejoin; then
        echo 'This Galera member could not rejoin its cluster after a restart, so it was not restarted.' >&2
        return 1
    fi
    db_settings=$(sql -e "SELECT CONCAT('server_id=', IF(@@server_id > 1, @@server_id, 4711), IF(@@log_bin, '', ' log_bin expire_logs_days=7'))")
    # shellcheck disable=SC2086 # each word is a setting
    printf '%s\n' '[mysqld]' binlog_format=ROW log_slave_updates $db_settings >> "$db_log_settings"
    systemctl restart mariadb
}

# db_alter_events DATABASE CONDITION STATE: names each definer again, because the event would otherwise run as root.
db_alter_events() {
    db_host="SUBSTRING_INDEX(definer, '@', -1)"
    db_statements=$(sql --raw -e "SELECT CONCAT('ALTER DEFINER = ',
        $(db_quoted "LEFT(definer, CHAR_LENGTH(definer) - CHAR_LENGTH($db_host) - 1)"), '@', $(db_quoted "$db_host"),
        ' EVENT ', $(db_quoted event_name), ' $3;') FROM information_schema.events WHERE event_schema = '$1' AND $2") || return
    [ -z "$db_statements" ] || printf 'SET sql_log_bin = 0;\n%s\n' "$db_statements" | sql "$1"
}

# pause_events DATABASE: uses the state of a replica's events, which tells them from those that their owner disabled.
# The file lists the events that already had that state, so that they are never enabled.
pause_events() {
    if [ ! -e "$home/$1.events" ]; then
        sql -e "SELECT CONCAT(', ', QUOTE(HEX(event_name))) FROM information_schema.events
            WHERE event_schema = '$1' AND status LIKE '%SIDE_DISABLED'" > "$home/$1.events.next" || return
        mv "$home/$1.events.next" "$home/$1.events"
    fi
    db_alter_events "$1" "status = 'ENABLED'" 'DISABLE ON SLAVE'
}

resume_events() {
    [ -e "$home/$1.events" ] || return 0
    db_alter_events "$1" "status LIKE '%SIDE_DISABLED' AND HEX(event_name) NOT IN ('' $(cat "$home/$1.events"))" ENABLE &&
        rm "$home/$1.events"
}

# db_lock_account USER@HOST LOCK|UNLOCK: servers before MariaDB 10.4.2 and MySQL 5.7.6 cannot lock an account.
db_lock_account() {
    db_version=$(sql -e 'SELECT VERSION()') || return
    case $db_version in
        5.[0-6].* | 10.[0-3].* | 10.4.[01]-*) ;;
        *)
            [ "$2" = UNLOCK ] || echo "$1" >> "$home/$APP.accounts"
            sql -e "ALTER USER '${1%@*}'@'${1##*@}' ACCOUNT $2" || return ;;
    esac
    # A connection may end by itself before it is killed.
    [ "$2" = UNLOCK ] || sql -e "SELECT CONCAT('KILL ', id, ';') FROM information_schema.processlist WHERE user = '${1%@*}'" |
        sql --force 2> /dev/null || true
}

# accounts LOCK|UNLOCK: stops or allows writes by the application's accounts and events. It continues after a failure.
accounts() {
    db_status=0
    for db_account in $ACCOUNTS; do db_lock_account "$db_account" "$1" || db_status=1; done
    [ "$1/$db_status" != UNLOCK/0 ] || rm -f "$home/$APP.accounts"
    for db_name in $DATABASES; do
        if [ "$1" = LOCK ]; then pause_events "$db_name"; else resume_events "$db_name"; fi || db_status=1
    done
    return $db_status
}

# Removes Trivet's settings, and prints a line for each change that remains.
finish_databases() {
    if [ -e "$db_log_settings" ]; then
        if grep -qx log_bin "$db_log_settings"; then
            echo "MariaDB writes a binary log until it restarts. To delete the log and stop it, run: mariadb -e 'FLUSH LOGS; PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY' && systemctl restart mariadb"
        else
            echo 'MariaDB keeps the replication settings of the move until it restarts: systemctl restart mariadb'
        fi
        rm "$db_log_settings"
    fi
    sort -u "$home"/*.accounts 2> /dev/null | while read -r db_account; do
        echo "The database account $db_account is locked. To unlock it, run the SQL: ALTER USER '${db_account%@*}'@'${db_account##*@}' ACCOUNT UNLOCK"
    done
    for db_file in "$home"/*.events; do
        [ ! -e "$db_file" ] || sql -e "SELECT CONCAT('A database event is disabled. To enable it, run this SQL as ', definer,
            ': ALTER EVENT ', $(db_quoted event_schema), '.', $(db_quoted event_name), ' ENABLE') FROM information_schema.events
            WHERE event_schema = '$(basename "$db_file" .events)' AND status LIKE '%SIDE_DISABLED'" || true
    done
    sql -e "SELECT CONCAT('A database has the tables that a move back has replaced. To delete them, run the SQL: DROP DATABASE ',
        $(db_quoted schema_name)) FROM information_schema.schemata
        WHERE schema_name RLIKE '_replaced_[0-9]{4}_[0-9]{2}_[0-9]{2}_[0-9]{6}'" 2> /dev/null || true
    sql -e "SELECT CONCAT('A replication account remains. To remove it, run the SQL: DROP USER ', QUOTE(user), '@localhost')
        FROM mysql.user WHERE LEFT(user, 7) = 'follow_' AND host = 'localhost'" 2> /dev/null || true
}
