# shellcheck shell=sh
# Manages a host's MariaDB, as root. Every function can be interrupted and run again. DatabaseNames explains the files.
: "${data:?}" "${socket:?}" "${forks:?}" "${position:?}" "${wanted:?}" "${new_cluster:?}" "${options:?}" "${recovering:?}" "${client:?}"

# The lock keeps crash recovery from running twice at once, and the server from starting during it.
lock=/run/trivet/database.lock

await_turn() { mkdir -p /run/trivet && flock $lock true; }

unit_state() { systemctl is-active mariadb.service || true; }

# process_tree PROCESS: prints the IDs of the process and its descendants.
process_tree() {
    echo "$1"
    # shellcheck disable=SC2013 # the IDs are words
    for child in $(cat /proc/"$1"/task/*/children 2> /dev/null); do process_tree "$child"; done
}

# work_done PROCESS: prints a work score for the process tree. 100 ms of CPU time or 128 KiB of disk I/O score 100.
work_done() {
    for process in $(process_tree "$1"); do cat "/proc/$process/stat" "/proc/$process/io" 2> /dev/null || true; done |
        awk '/^(read|write)_bytes:/ { work += $2 / 1311 } sub(/^[0-9]+ \(.*\) /, "") { work += ($12 + $13) * 10 } END { printf "%.0f\n", work }'
}

# await_job JOB SECONDS [PROCESS]: waits for a background job. Fails once PROCESS, by default the server, has done no
# work for SECONDS.
await_job() {
    idle=0 before=0
    while [ $idle -lt "$2" ]; do
        for _ in 1 2 3 4 5 6 7 8 9 10; do
            kill -0 "$1" 2> /dev/null || return 0
            sleep 0.1
        done
        after=$(work_done "${3:-$(systemctl show --property=MainPID --value mariadb.service)}")
        if [ $((after - before)) -ge 100 ]; then idle=0; else idle=$((idle + 1)); fi
        before=$after
    done
    return 1
}

# await_start JOB: waits for the server to start. A timeout leaves it running, because it may be waiting for a donor.
await_start() {
    await_job "$1" 900 || {
        kill "$1"
        echo 'MariaDB is still starting, but has made no progress for 15 minutes' >&2
        exit 1
    }
    wait "$1"
}

# stop_server SECONDS: stops the server, which first finishes the transaction that it is applying. It is killed after
# SECONDS without progress.
stop_server() {
    systemctl stop mariadb.service &
    await_job $! "$1" && wait $! && return
    systemctl kill --signal=KILL mariadb.service
    systemctl stop mariadb.service
}

restart_server() {
    systemctl restart mariadb.service &
    await_job $! 300 || [ "$(unit_state)" != deactivating ] || systemctl kill --signal=KILL mariadb.service
    await_start $!
}

# Succeeds if the member is starting or running with Galera. The agent and `apply` may race to start it.
is_member_started() {
    case $(unit_state) in
        activating) true ;;
        active) [ "$($client -e "SHOW GLOBAL VARIABLES LIKE 'wsrep_on'" | cut -f 2)" != OFF ] ;;
        *) false ;;
    esac
}

# Clears leftover start state and disables the unit. The agent starts a member once it knows which donor to use.
calm() {
    mkdir -p /run/trivet
    rm -f "$new_cluster" "$position"
    systemctl disable -q mariadb.service
    systemctl reset-failed mariadb.service 2> /dev/null || true
}

start_cluster() {
    trap 'rm -f "$new_cluster"' EXIT
    echo "_WSREP_NEW_CLUSTER='--wsrep-new-cluster'" > "$new_cluster"
    await_turn
    systemctl start mariadb.service &
    await_start $!
}

name_donors() { printf 'MYSQLD_OPTS=%s\n' "${1:+--wsrep-sst-donor=$1,}" > "$options"; }

# note_forks JSON: atomically saves the records of cluster restarts that left members out. Empty JSON removes the file.
note_forks() {
    if [ -n "$1" ]; then
        printf '%s\n' "$1" > "$forks.new"
        sync "$forks.new"
        mv "$forks.new" "$forks"
    else
        rm -f "$forks"
    fi
}

# set_variable NAME TEXT: sets a global variable of the running server.
set_variable() { $client -e "SET GLOBAL $1 = '$2'"; }

# bootstrap FORKS
bootstrap() {
    note_forks "$1"
    calm
    stop_server 300
    start_cluster
}

# recover FORKS UNTIL: bootstraps the cluster from this member's data. It fails after the time UNTIL, when the other
# members' consent expires and they may have continued without this one.
recover() {
    await_turn
    [ "$(date +%s)" -lt "$2" ] || { echo 'the vote is out of date' >&2; exit 1; }
    note_forks "$1"
    calm
    rm -f "$data/gvwstate.dat"
    sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$data/grastate.dat"
    start_cluster
}

# revive FORKS CHANGE UNTIL: makes a running member without a quorum accept writes again. The member must still be at
# transaction CHANGE, and the votes must not have expired. A host that was paused since the vote may have been in a
# cluster that now continues without it, and every new membership advances the transaction number. The statement itself
# checks both conditions, and otherwise sets a value that the server rejects. From MariaDB 11 on, the provider options
# are separate variables.
revive() {
    note_forks "$1"
    holds="UNIX_TIMESTAMP() < $3 AND (SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS
        WHERE VARIABLE_NAME = 'wsrep_last_committed') = '$2'"
    try() { $client -e "SET GLOBAL wsrep_provider_$1 = IF($holds, '$2', 'the vote is out of date')"; }
    try pc_bootstrap ON || try options pc.bootstrap=1
}

# join_cluster DONORS: starts the member with these preferred donors, without waiting for it.
join_cluster() {
    calm
    name_donors "$1"
    await_turn
    is_member_started || systemctl restart --no-block mariadb.service
}

# restart DONORS: restarts the member with these preferred donors, and waits for it.
restart() {
    calm
    name_donors "$1"
    await_turn
    restart_server
}

stop() {
    mkdir -p /run/trivet
    patience=30
    # A server that is waiting for other members ignores the stop signal, so kill it sooner.
    [ "$(unit_state)" != activating ] || patience=5
    stop_server $patience
    touch "$wanted"
}

leave() {
    mkdir -p /run/trivet
    touch "$wanted"
    systemctl kill --signal=KILL mariadb.service
    systemctl stop mariadb.service
}

# end_connections ADDRESS: kills all client connections from that address.
end_connections() {
    $client -e "SELECT CONCAT('KILL HARD CONNECTION ', ID, ';')
        FROM information_schema.PROCESSLIST WHERE HOST LIKE '$1:%'" | $client --force
}

# set_aside STAMP: renames the data directory, unless the member has been started meanwhile.
set_aside() {
    await_turn
    if is_member_started; then return; fi
    stop_server 300
    touch "$wanted"
    # Move the whole directory, then recreate it with its usual mode and owner.
    mv -T "$data" "$data.aside-$1"
    install -d -o mysql -g mysql -m 0755 "$data"
    rm -f "$position"
}

upgrade_tables() {
    [ -S "$socket" ] || exit 0
    upgrade() { mariadb-upgrade --no-defaults --user=root --socket="$socket" "$@"; }
    # Debian upgrades the tables in the background at each start, so wait for that first.
    for _ in $(seq 60); do
        upgrade --check-if-upgrade-is-needed --silent || exit 0
        sleep 1
    done
    upgrade
}

# Runs InnoDB's crash recovery for as long as it makes progress.
recover_data() {
    trap 'rm -f "$recovering"' EXIT
    printf %s $$ > "$recovering"
    galera_recovery &
    await_job $! 300 $! || {
        process_tree $! | xargs sh -c 'kill -KILL "$@"' sh || true
        echo 'the crash recovery made no progress for 5 minutes' >&2
        exit 1
    }
    wait $!
}

# Prints the Galera position (UUID:SEQNO) after an unclean shutdown, or nothing if the server has started meanwhile.
# Exits with status 75 while another process is running the recovery.
find_position() {
    umask 077
    mkdir -p /run/trivet
    exec 9> $lock
    flock -w 15 9 || exit 75
    case $(unit_state) in inactive | failed) ;; *) exit 0 ;; esac
    # Prints the modification times of two files that every server run changes. If they differ, the cached Galera
    # position is outdated.
    mark() { stat -c %.Y "$data/ib_logfile0" "$data/grastate.dat" | paste -sd ,; }
    if [ "$(cut -f 1 "$position" 2> /dev/null)" != "$(mark)" ]; then
        recover_data > "$position.new"
        found=$(cat "$position.new")
        printf '%s\t%s\n' "$(mark)" "$found" > "$position.new"
        mv "$position.new" "$position"
    fi
    # Drop the binary log position, which follows the comma.
    sed 's/.*wsrep_start_position=//; s/,.*//' "$position"
}

# Prints the tables whose storage engine Galera does not replicate.
list_unreplicated() {
    $client -e "SELECT CONCAT(table_schema, '.', table_name, ' (', engine, ')') FROM information_schema.tables
        WHERE engine NOT IN ('InnoDB', 'MyISAM', 'Aria')
        AND table_schema NOT IN ('information_schema', 'performance_schema', 'mysql', 'sys') LIMIT 100"
}

# Prints tables without a primary key, each as a line of JSON. A unique key on columns that cannot be NULL counts as one.
list_keyless() {
    chosen="table_schema NOT IN ('information_schema', 'performance_schema', 'mysql', 'sys')"
    $client --default-character-set=utf8mb4 -e "
        SELECT JSON_OBJECT('database', table_schema, 'table', table_name, 'rows', IFNULL(table_rows, 0),
            'autoIncrement', counter, 'columns', JSON_EXTRACT(CONCAT('[', names, ']'), '$'))
        FROM information_schema.tables JOIN (
            SELECT BINARY table_schema AS owner, BINARY table_name AS name, MAX(IF(extra LIKE '%auto_increment%', column_name, NULL)) AS counter,
                GROUP_CONCAT(JSON_QUOTE(column_name) ORDER BY ordinal_position) AS names
            FROM information_schema.columns WHERE $chosen GROUP BY 1, 2 HAVING NOT MAX(column_key = 'PRI')
        ) AS keyless ON owner = BINARY table_schema AND name = BINARY table_name
        WHERE $chosen AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND engine IN ('InnoDB', 'MyISAM', 'Aria')
        ORDER BY table_rows DESC, table_schema, table_name LIMIT 100"
}

# list_contents SWAPS: prints databases, accounts and their rights, and the result of the query SWAPS.
list_contents() {
    $client -e "$1
        SELECT 'database', schema_name FROM information_schema.schemata;
        SELECT 'account', User, Host, IFNULL(JSON_VALUE(Priv, '$.plugin'), ''),
            IFNULL(JSON_VALUE(Priv, '$.authentication_string'), ''), IFNULL(JSON_VALUE(Priv, '$.x509_subject'), ''),
            IFNULL(JSON_VALUE(Priv, '$.account_locked'), 0)
            FROM mysql.global_priv WHERE IFNULL(JSON_VALUE(Priv, '$.is_role'), 0) = 0;
        SELECT 'done'"
    $client -e "SELECT CONCAT('SHOW GRANTS FOR ', QUOTE(User), '@', QUOTE(Host), ';') FROM mysql.global_priv
        WHERE IFNULL(JSON_VALUE(Priv, '$.is_role'), 0) = 0 AND User NOT IN ('root', 'mariadb.sys', '')" |
        $client | sed "s/^/grant$(printf '\t')/"
}
