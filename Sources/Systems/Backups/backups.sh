# shellcheck shell=bash
# What a host does for backups, but with volumes, by bash as root. Each function may be cut off anywhere and run again.
# Names in capitals are given by the caller.

restic=${RESTIC:-/etc/trivet/backup/restic}
factor=${TRIVET_TIMEOUT_FACTOR:-1}
data=/var/lib/mysql
# The logs of changes: trivet.000001, and trivet.index, which lists them.
changes=trivet
# A server for what does not stay, which nobody reaches.
aside=/var/lib/trivet/proof
login=(--no-defaults --user=root "--socket=$aside/socket")

# How functions end; others are statuses of restic. The program knows them as BackupCommands.Status.
missing=84 present=85 broken_off=90 behind=91 no_room=92 differs=93 no_changes=94 untidy=95 ahead=96 away=97

# Answers as the server's root, on its socket.
sql() {
    timeout $((10 * factor)) mariadb --no-defaults --batch --raw --skip-column-names --connect-timeout=$((3 * factor)) --user=root \
        --socket=/run/mysqld/mysqld.sock -e "$1"
}

# In MariaDB's directories its user may have put links that lead anywhere.
own() { setpriv --reuid=mysql --regid=mysql --clear-groups "$@"; }

# ---- The repository

# prepare DIRECTORY: makes the repository where there is none; DIRECTORY is empty for one on another machine.
prepare() {
    if "$restic" cat config > /dev/null 2>&1; then echo 'the repository is there already'; exit 0; fi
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
    "$restic" --password-file "$file" cat config > /dev/null 2>&1 ||
        "$restic" key add --user "$1" --new-password-file "$file"
}

# Waits for others that use the repository. What a host held that died counts as used for half an hour.
wait_for_others() {
    for _ in $(seq 80); do
        "$restic" unlock --quiet
        [ -n "$("$restic" list locks --no-lock --quiet)" ] || break
        sleep 30
    done
}

# tidy ARGUMENTS…: of `restic forget`. Old backups are kept for a month whatever else says: somebody who may only add could push them out
# by false dates. Hosts that may remove nothing (ADD_ONLY) say when it has not been done for a month.
tidy() {
    wait_for_others
    # Days count from the newest: beside one of the future all others would be old.
    set -o pipefail
    newest=$("$restic" snapshots --json --no-lock | tr , '\n' | sed -nE 's/.*"time":"([^"]*).*/\1/p' | sort | tail -n 1) || exit
    [[ $newest < $(date -d tomorrow +%FT%T) ]] || exit $ahead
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
    "$restic" backup --json --host "$estate" --tag "$tag" --stdin --stdin-filename "$file" < "$work/in" &
    saving=$!
    exec 3> "$work/in"
    if last=$("$@" | tee /dev/fd/3 | tail -n 1) && [ "$last" = '-- Dump completed' ]; then
        exec 3>&-
        wait $saving
        exit
    fi
    kill -TERM $saving
    exec 3>&-
    wait $saving
    exit $broken_off
}

# Prints $FILE of the backup ${snapshot[@]}.
saved() { "$restic" dump "${snapshot[@]}" "/$FILE"; }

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
        --max-allowed-packet=256M "$@" 2> /dev/null &
    server=$!
    trap 'kill $server; wait $server; rm -rf "$aside"' EXIT
    for _ in $(seq 300); do ask 'SELECT 1' > /dev/null 2>&1 && break; sleep 0.2; done
}

# Answers as the server aside.
ask() { mariadb "${login[@]}" --binary-mode --batch --raw --skip-column-names -e "$1"; }

# restore_database OPTIONS…: makes a database of a backup. One with tables is left alone, but for what an earlier try left.
#
# SNAPSHOT, FILE  the backup
# COUNT           asks for the tables that are there; DROP, CREATE, FINISH: statements for the new database
# LOAD, MARK      the program that reads SQL into it, and what ends that
# UNTIL, SINCE    a moment to carry it on to, and that of the backup, in seconds; TABLE: its one table that is wanted
# ORIGIN, FILL    for these two it goes into a server aside first: the statement that makes it there, and the program that fills it;
#                 OPTIONS are those of mariadb-dump, which reads it from there
restore_database() {
    set -o pipefail
    snapshot=("$SNAPSHOT")
    found=$(sql "$COUNT") || exit
    [ "${found:-0}" = 0 ] || exit $present
    sql "$DROP" || exit
    if [ -z "$UNTIL$TABLE" ]; then
        need_room 2 "$data"
    else
        need_room 6 "$data"
        if [ -n "$UNTIL" ]; then carry_on; else make_aside 4; remake; fi
        [ -z "$TABLE" ] || expect_table
    fi
    sql "$CREATE" || exit
    { if [ -z "$UNTIL$TABLE" ]; then saved; else mariadb-dump "${login[@]}" "$@"; fi && printf '%s' "$MARK"; } | sh -c "$LOAD" || exit
    sql "$FINISH"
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
    ask "$ORIGIN" || exit
    # That is a comment, for servers that take it as it is.
    { saved | LC_ALL=C sed 's/^-- \(SET GLOBAL gtid_slave_pos=\)/\1/' && printf '%s' "$MARK"; } | sh -c "$FILL" || exit
}

# A backup goes into a server aside, and on it what this member has written down since, up to a moment. The server reads that as if it
# followed another one: so it knows which changes are of the database (ONLY), whatever way they were written.
carry_on() {
    # The last one is written to.
    sql 'FLUSH LOCAL BINARY LOGS' && cd "$data" || exit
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
    # Of users, events and routines that are not there: those of other databases pass the filter.
    remake --relay-log=$changes --server-id=2 --skip-slave-start "--replicate-wild-do-table=$ONLY" \
        --slave-skip-errors=1049,1133,1141,1269,1304,1305,1396,1410,1537,1539
    domain=$(sql 'SELECT IF(@@wsrep_on, @@wsrep_gtid_domain_id, @@gtid_domain_id)') || exit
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
    words=$({ { saved && printf '%s' "$MARK"; } | sh -c "$LOAD"; } 2>&1) ||
        case $words in
        # A view of another database's tables, which is not here; views come last.
        *'ERROR 1146'*"'proof."*) false ;;
        *'ERROR 1146'*) ;;
        *) false ;;
        esac || { printf '%s\n' "$words" >&2; exit 1; }
    rows=$(ask "$COUNT") || exit
    echo "$rows rows restored${2:+, $2 the time before}"
    [ $((rows * 2)) -ge "${2:-0}" ] || exit $differs
}
