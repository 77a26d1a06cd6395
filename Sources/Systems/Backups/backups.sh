# shellcheck shell=bash
# What a host does for backups, but with volumes, by bash as root. Each function may be cut off anywhere and run again.
# Names in capitals are given by the caller. The functions of repository.sh and dump.sh are defined before these.
: "${restic:?}"

factor=${TRIVET_TIMEOUT_FACTOR:-1}
data=/var/lib/mysql
# The logs of changes: trivet.000001, and trivet.index, which lists them.
changes=trivet
# A server for what does not stay, which nobody reaches.
aside=/var/lib/trivet/proof
server_log=/run/trivet-proof.log
login=(--no-defaults --user=root "--socket=$aside/socket")

# How functions end; others are statuses of restic. The program knows them as BackupCommands.Status.
missing=84 present=85 broken_off=90 behind=91 no_room=92 differs=93 no_changes=94 untidy=95 ahead=96 away=97

# sql STATEMENT [SECONDS]: runs as the server's root, on its socket.
sql() {
    timeout $((${2:-10} * factor)) mariadb --no-defaults --batch --raw --skip-column-names --connect-timeout=$((3 * factor)) \
        --user=root --socket=/run/mysqld/mysqld.sock -e "$1"
}

# The same without a time limit. Dropping a large database takes long, and every change waits for a running ALTER TABLE.
slow_sql() { sql "$1" 0; }

# In MariaDB's directories its user may have put links that lead anywhere.
own() { setpriv --reuid=mysql --regid=mysql --clear-groups "$@"; }

# ---- The repository

# prepare DIRECTORY: makes the repository where there is none; DIRECTORY is empty for one on another machine.
prepare() {
    if "$restic" cat config --no-lock > /dev/null 2>&1; then echo 'the repository is there already'; exit 0; fi
    place=$1
    while [ -n "$place" ] && [ ! -e "$place" ]; do place=${place%/*}; done
    if [ -n "$1" ] && [ "$(stat -c %d "${place:-/}")" = "$(stat -c %d /)" ]; then
        echo "$1 lies on the host's own disk: mount there what is to keep the backups" >&2
        exit 1
    fi
    exec "$restic" init
}

# add_key USER: a password, given by standard input, opens the repository from now on.
add_key() {
    umask 077
    file=$(mktemp /run/trivet-key.XXXXXX) || exit
    trap 'rm -f "$file"' EXIT
    cat > "$file"
    "$restic" --password-file "$file" cat config --no-lock > /dev/null 2>&1 ||
        "$restic" key add --user "$1" --new-password-file "$file"
}

# Waits until nobody else uses the repository. No backup starts meanwhile, so the wait ends once a dead host's lock must have expired.
wait_for_others() { wait_for_locks any 2400 || exit; }

# tidy ARGUMENTS…: of `restic forget`. Old backups are kept for a month whatever else says: somebody who may only add could push them out
# by false dates. Hosts that may remove nothing (ADD_ONLY) say when it has not been done for a month.
tidy() {
    wait_for_others
    # Days count from the newest: beside one of the future all others would be old.
    set -o pipefail
    all=$("$restic" snapshots --json --no-lock) || exit
    newest=$(tr , '\n' <<< "$all" | sed -nE 's/.*"time":"([^"]*).*/\1/p' | sort | tail -n 1) || exit
    [[ $newest < $(date -d tomorrow +%FT%T) ]] || exit $ahead
    [ -n "$ADD_ONLY" ] || forget_unused_marks "$all" || exit
    [ -n "$ADD_ONLY" ] || exec "$restic" forget "$@" --keep-within 30d --prune
    old=$("$restic" forget "$@" --keep-within 60d --dry-run --json) || exit
    case $old in *'"remove":[{'*) exit $untidy ;; esac
}

# check PART: reads that part of what is there, such as 3/30.
check() {
    wait_for_others
    exec "$restic" check --read-data-subset="$1"
}

# ---- The estate and its certificates

# save_estate ESTATE TAG FILE FORMAT: the operator's directory, and each service's image with its digest, in Docker's FORMAT. Where nothing
# runs, as on new hosts before all is restored, what ran last is still what counts.
save_estate() {
    umask 077
    trap 'rm -rf /run/trivet/backup' EXIT
    rm -rf /run/trivet/backup && mkdir -p /run/trivet/backup/estate && cd /run/trivet/backup || exit 1
    cp "$3" estate/ || exit 1
    set -o pipefail
    services=$(docker service ls -q) || exit 1
    if [ -n "$services" ]; then
        # shellcheck disable=SC2086 # one word a service
        docker service inspect --format "$4" $services |
            awk 'BEGIN { printf "{" } NF { printf "%s%s", comma, $0; comma = "," } END { print "}" }'
    else
        "$restic" dump --no-lock --tag "$2" latest /estate/running.json 2> /dev/null || echo '{}'
    fi > estate/running.json || exit 1
    "$restic" backup --json --host "$1" --tag "$2" estate
}

# restore_certificates SNAPSHOT HOME USER: names are served at once then, also when they lead here only later. What was ordered meanwhile
# stays.
restore_certificates() {
    set -o pipefail
    unpacked=$(mktemp -d /run/trivet-certificates.XXXXXX) || exit
    trap 'rm -rf "$unpacked"' EXIT
    "$restic" restore "$1" --target "$unpacked" || exit
    tar -C "$unpacked$2" -c . | setpriv --reuid="$3" --regid="$3" --clear-groups tar -C "$2" --skip-old-files -x
}

# ---- Databases

# A member that is not synced has no backup to give.
refuse_behind() {
    state=$(sql "SHOW STATUS LIKE 'wsrep_local_state'" | cut -f 2) || exit
    [ "${state:-4}" = 4 ] || exit $behind
}

# list_databases QUESTION
list_databases() {
    refuse_behind
    sql "$1"
}

# When a log of changes was begun, in seconds.
begin_of() { od -An -tu4 -j4 -N4 "$1"; }

# When the oldest log of changes was begun.
first_change() { cd "$data" && IFS= read -r log < $changes.index && begin_of "$log"; }

# save_database ESTATE TAG FILE COMMAND…
save_database() {
    refuse_behind
    save_dump "$@"
}

# save_dump ESTATE TAG FILE COMMAND…: what a command prints. restic takes a dump that breaks off for a whole one: it must end before it sees
# the end of what came.
save_dump() {
    set -o pipefail
    estate=$1 tag=$2 file=$3; shift 3
    work=$(mktemp -d /run/trivet-backup.XXXXXX) || exit
    trap 'rm -rf "$work"' EXIT
    mkfifo "$work/in"
    "$restic" backup --json --host "$estate" --tag "$tag" --stdin --stdin-filename "$file" < "$work/in" 2> "$work/restic" &
    saving=$!
    exec 3> "$work/in"
    { "$@" 2> "$work/dump" | tee --output-error=exit /dev/fd/4 >&3 2> /dev/null; echo "${PIPESTATUS[*]}" > "$work/statuses"; } 4>&1 |
        tail -n 1 > "$work/last"
    read -r dumped passed_on < "$work/statuses"
    if [ "$dumped $passed_on" = '0 0' ] && [ "$(< "$work/last")" = '-- Dump completed' ]; then
        exec 3>&-
        wait $saving
        status=$?
        cat "$work/dump" "$work/restic" >&2
        exit $status
    fi
    # Whichever side failed first makes the other fail too. Only the first one's message names the cause.
    if [ "$passed_on" = 0 ]; then cause=dump; else cause=restic; fi
    kill -TERM $saving 2> /dev/null
    exec 3>&-
    wait $saving
    cat "$work/$cause" >&2
    exit $broken_off
}

# Prints $FILE of the backup ${snapshot[@]}, and writes the lines that name its broken views to the file $skipped_views.
saved() { "$restic" dump "${snapshot[@]}" "/${FILE:?}" | LC_ALL=C sed -E "/^-- Broken view ([0-9A-F]{2})+$/w ${skipped_views:-/dev/null}"; }

# need_room TIMES DIRECTORY: the backup's size must be free so many times. A server without room stops, and with it all databases.
need_room() {
    size=$("$restic" stats --json --mode restore-size "${snapshot[@]}" | grep -o '"total_size":[0-9]*' | cut -d : -f 2) || exit $away
    [ $((size * $1 + ${more:-0})) -lt "$(df --output=avail -B1 "$2" | tail -n 1)" ] || exit $no_room
}

# make_aside TIMES: an empty directory for a server, with room for so many times the backup's size.
make_aside() {
    rm -rf "$aside" && install -d -o mysql -g mysql -m 0700 "$aside" || exit 1
    trap 'rm -rf "$aside"' EXIT
    need_room "$1" "$aside"
    mariadb-install-db --no-defaults --user=mysql --datadir="$aside/data" --auth-root-authentication-method=normal \
        --skip-test-db > /dev/null || exit
}

# serve OPTIONS…: without events: a restored job must not send mails.
serve() {
    mariadbd --no-defaults --user=mysql --datadir="$aside/data" --socket="$aside/socket" --pid-file="$aside/pid" \
        --skip-networking --skip-log-bin --event-scheduler=OFF --innodb-flush-log-at-trx-commit=0 \
        --max-allowed-packet=256M --net-write-timeout=86400 "$@" 2> "$server_log" &
    server=$!
    trap 'kill $server; wait $server; rm -rf "$aside"' EXIT
    until ask 'SELECT 1' > /dev/null 2>&1; do
        kill -0 $server 2> /dev/null || { grep -F '[ERROR]' "$server_log" >&2; echo 'the temporary MariaDB did not start' >&2; exit 1; }
        sleep 0.2
    done
}

# ask STATEMENT [OPTIONS…]: answers as the server aside.
ask() { mariadb "${login[@]}" --binary-mode --batch --raw --skip-column-names "${@:2}" -e "$1"; }

# restore_database OPTIONS…: makes a database of a backup. One with tables is left alone, but for what an earlier try left.
#
# SNAPSHOT, FILE  the backup
# COUNT           asks for the tables that are there; DROP, CREATE, FINISH: statements for the new database
# LOAD, MARK      the program that reads SQL into it, and what ends that
# UNTIL, SINCE    a moment to carry it on to, and that of the backup, in seconds; TABLE: its one table that is wanted
# ORIGIN, FILL    for these two it goes into a server aside first: the statement that makes it there, and the program that fills it;
#                 OPTIONS are those of mariadb-dump, which reads it from there; NAME is its name there
restore_database() {
    set -o pipefail
    snapshot=("$SNAPSHOT") skipped_views=/run/trivet-skipped-views
    found=$(slow_sql "$COUNT") || exit
    [ "${found:-0}" = 0 ] || exit $present
    slow_sql "$DROP" || exit
    if [ -z "$UNTIL$TABLE" ]; then
        need_room 2 "$data"
    else
        need_room 6 "$data"
        if [ -n "$UNTIL" ]; then carry_on; else make_aside 4; remake; fi
        [ -z "$TABLE" ] || expect_table
    fi
    slow_sql "$CREATE" || exit
    { wanted_dump "$@" && printf '%s' "$MARK"; } | sh -c "$LOAD" || exit
    slow_sql "$FINISH"
}

# wanted_dump OPTIONS…: prints the SQL that restore_database loads.
wanted_dump() {
    if [ -n "$TABLE" ]; then
        mariadb-dump "${login[@]}" "$@"
    elif [ -n "$UNTIL" ]; then
        dump_database "$aside/socket" "$NAME" "$@"
    else
        saved || return
        while read -r _ _ _ view; do
            printf 'warning: the view %s was not restored, because it did not work when the backup was made\n' "$(printable "$view")" >&2
        done < "$skipped_views"
    fi
}

# Gives the server aside the estate's accounts, locked. Without its definer a view may not load, and MariaDB dumps it in a
# form that does not load under another database name.
create_definers() {
    slow_sql "SELECT CONCAT('CREATE USER IF NOT EXISTS ', account, ' ACCOUNT LOCK; GRANT SELECT, EXECUTE ON *.* TO ', account, ';')
        FROM (SELECT CONCAT(QUOTE(user), '@', QUOTE(host)) AS account FROM mysql.user WHERE is_role = 'N') AS accounts" |
        mariadb "${login[@]}" --binary-mode
}

# Later changes may alter, rename or drop a view that the backup left out. Each gets a stand-in that is broken as well.
create_skipped_views() {
    while read -r _ _ _ view; do
        ask "CREATE TABLE mysql.trivet_missing (id INT);
            EXECUTE IMMEDIATE CONCAT('CREATE VIEW IF NOT EXISTS \`', REPLACE(_utf8mb4 X'$view', '\`', '\`\`'),
                '\` AS SELECT id FROM mysql.trivet_missing');
            DROP TABLE mysql.trivet_missing" --default-character-set=utf8mb4 --database="$NAME" || exit
    done < "$skipped_views"
}

# To cut a table out of a backup's text would trust what others wrote into that.
expect_table() {
    [ -z "$(ask "$TABLE_QUESTION")" ] || return 0
    printf 'there was no table %s\n' "$TABLE" >&2
    exit $missing
}

# remake OPTIONS…: the backup in a server aside, which has its place among the changes.
remake() {
    serve "$@"
    ask "$ORIGIN" && create_definers || exit
    # That is a comment, for servers that take it as it is.
    { saved | LC_ALL=C sed 's/^-- \(SET GLOBAL gtid_slave_pos=\)/\1/' && printf '%s' "$MARK"; } | sh -c "$FILL" || exit
}

# A backup goes into a server aside, and on it what this member has written down since, up to a moment. The server reads that as if it
# followed another one: so it knows which changes are of the database (ONLY), whatever way they were written.
carry_on() {
    # The last one is written to.
    slow_sql 'FLUSH LOCAL BINARY LOGS' && cd "$data" || exit
    logs=()
    while IFS= read -r log; do
        begun=$(own od -An -tu4 -j4 -N4 "$log") || exit
        [ "$begun" -gt "$SINCE" ] || logs=()
        logs+=("${log#./}")
        [ "$begun" -le "$UNTIL" ] || break
    done < <(own head -n -1 $changes.index)
    [ ${#logs[@]} -gt 0 ] || exit $no_changes
    more=$(du -cb -- "${logs[@]}" | tail -n 1 | cut -f 1)
    make_aside 4
    own cp -- "${logs[@]}" "$aside/data/" && cd "$aside/data" || exit
    printf './%s\n' "${logs[@]}" | own tee $changes.index > /dev/null || exit
    # These errors are about users, events and routines of other databases, which pass the filter, and about views and triggers that did not load.
    remake --relay-log=$changes --server-id=2 --skip-slave-start "--replicate-wild-do-table=$ONLY" \
        --slave-skip-errors=1049,1133,1141,1269,1304,1305,1360,1396,1410,1537,1539,4092
    create_skipped_views
    domain=$(slow_sql 'SELECT IF(@@wsrep_on, @@wsrep_gtid_domain_id, @@gtid_domain_id)') || exit
    from=$(ask 'SELECT @@gtid_slave_pos' | tr , '\n' | sed -n "s/^$domain-[0-9]*-//p")
    [ -n "$from" ] || exit $no_changes
    found=$(own /usr/local/bin/trivet database-changes --domain "$domain" --after "$from" --until "$UNTIL" "${logs[@]}") || exit
    [ -n "$found" ] || return 0
    read -r first at last end <<< "$found"
    ask "CHANGE MASTER TO MASTER_HOST = 'nobody', RELAY_LOG_FILE = '$first', RELAY_LOG_POS = $at;
        START SLAVE SQL_THREAD UNTIL RELAY_LOG_FILE = '$last', RELAY_LOG_POS = $end" || exit
    while state=$(mariadb "${login[@]}" -e 'SHOW SLAVE STATUS\G') || exit
        ! grep -q 'Slave_SQL_Running: No' <<< "$state"; do sleep 0.2; done
    words=$(sed -n 's/^ *Last_SQL_Error: //p' <<< "$state")
    [ -z "$words" ] || { printf '%s\n' "$words" >&2; exit 1; }
}

# prove_database TAG ROWS: a backup is as good as its last restore. Half of the rows of the last time must be there again. COUNT asks for
# them, LOAD reads SQL into the database.
prove_database() {
    set -o pipefail
    snapshot=(--tag "$1" latest)
    make_aside 2
    serve
    ask 'CREATE DATABASE proof' || exit
    # A view may need a user or another database that is not here, which says nothing about the backup.
    { saved && printf '%s' "$MARK"; } | sh -c "$LOAD" 2>&1 | sed '/^warning: the view /d' >&2 || exit 1
    rows=$(ask "$COUNT") || exit
    echo "$rows rows restored${2:+, $2 the time before}"
    [ $((rows * 2)) -ge "${2:-0}" ] || exit $differs
}
