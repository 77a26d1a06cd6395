# shellcheck shell=sh
# What is done on a host for its MariaDB, as root. Each function may be cut off anywhere and run again. DatabaseNames explains the files.
: "${data:?}" "${socket:?}" "${forks:?}" "${position:?}" "${wanted:?}" "${new_cluster:?}" "${options:?}" "${client:?}"

# One at a time finds out how far the data goes, or starts the server.
lock=/run/trivet/database.lock

await_turn() { mkdir -p /run/trivet && flock -w 300 $lock true; }

# The agent starts a member, when it knows from whom the member gets what it lacks.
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
    systemctl start mariadb.service
}

name_donors() { printf 'MYSQLD_OPTS=%s\n' "${1:+--wsrep-sst-donor=$1,}" > "$options"; }

# note_forks JSON
note_forks() {
    if [ -n "$1" ]; then
        printf '%s\n' "$1" > "$forks.new"
        sync "$forks.new"
        mv "$forks.new" "$forks"
    else
        rm -f "$forks"
    fi
}

bootstrap() {
    calm
    systemctl stop mariadb.service
    start_cluster
}

# recover FORKS UNTIL: once the votes have expired, the others may have gone on without this member.
recover() {
    await_turn
    [ "$(date +%s)" -lt "$2" ] || { echo 'the vote is out of date' >&2; exit 1; }
    note_forks "$1"
    calm
    rm -f "$data/gvwstate.dat"
    sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$data/grastate.dat"
    start_cluster
}

# revive FORKS CHANGE UNTIL: only while the member is where it was at the vote, and before the votes expire. A host that stood still since
# may have been in a cluster that now goes on without it, and each new cluster counts as a change. So the statement itself compares, and
# the server refuses the other value. From MariaDB 11 on the provider's options are variables of their own.
revive() {
    note_forks "$1"
    holds="UNIX_TIMESTAMP() < $3 AND (SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS
        WHERE VARIABLE_NAME = 'wsrep_last_committed') = '$2'"
    try() { $client -e "SET GLOBAL wsrep_provider_$1 = IF($holds, '$2', 'the vote is out of date')"; }
    try pc_bootstrap ON || try options pc.bootstrap=1
}

# join_cluster DONORS
join_cluster() {
    calm
    name_donors "$1"
    await_turn
    # One that runs is in no cluster yet, and one that starts is left alone.
    [ "$(systemctl is-active mariadb.service)" = activating ] || systemctl restart --no-block mariadb.service
}

# restart DONORS
restart() {
    calm
    name_donors "$1"
    systemctl restart mariadb.service
}

stop() {
    mkdir -p /run/trivet
    patience=30
    [ "$(systemctl is-active mariadb.service)" != activating ] || patience=5
    timeout $patience systemctl stop mariadb.service || {
        systemctl kill --signal=KILL mariadb.service
        systemctl stop mariadb.service
    }
    touch "$wanted"
}

leave() {
    mkdir -p /run/trivet
    touch "$wanted"
    systemctl kill --signal=KILL mariadb.service
    systemctl stop mariadb.service
}

# end_connections ADDRESS
end_connections() {
    $client -e "SELECT CONCAT('KILL HARD CONNECTION ', ID, ';')
        FROM information_schema.PROCESSLIST WHERE HOST LIKE '$1:%'" | $client --force
}

# set_aside STAMP
set_aside() {
    mkdir -p /run/trivet
    systemctl stop mariadb.service
    touch "$wanted"
    # The place itself goes and comes with the mode and the owner it had.
    mv -T "$data" "$data.aside-$1"
    install -d -o mysql -g mysql -m 0755 "$data"
    rm -f "$position"
}

upgrade_tables() {
    [ -S "$socket" ] || exit 0
    upgrade() { mariadb-upgrade --no-defaults --user=root --socket="$socket" "$@"; }
    # Debian does it in the background of each start.
    for _ in $(seq 60); do
        upgrade --check-if-upgrade-is-needed --silent || exit 0
        sleep 1
    done
    upgrade
}

# Prints CLUSTER:CHANGE of data whose server did not stop of its own will; nothing when a server has been started meanwhile.
find_position() {
    umask 077
    mkdir -p /run/trivet
    exec 9> $lock
    flock -w 300 9 || exit 0
    case $(systemctl is-active mariadb.service) in inactive | failed) ;; *) exit 0 ;; esac
    # Recovering writes into both, running too.
    mark() { stat -c %.Y "$data/ib_logfile0" "$data/grastate.dat" | paste -sd ,; }
    if [ "$(cut -f 1 "$position" 2> /dev/null)" != "$(mark)" ]; then
        found=$(galera_recovery)
        printf '%s\t%s\n' "$(mark)" "$found" > "$position.new"
        mv "$position.new" "$position"
    fi
    # Behind a comma stands the position in the binary log.
    sed 's/.*wsrep_start_position=//; s/,.*//' "$position"
}

# Prints tables whose engine Galera does not carry to the other members.
list_unreplicated() {
    $client -e "SELECT CONCAT(table_schema, '.', table_name, ' (', engine, ')') FROM information_schema.tables
        WHERE engine NOT IN ('InnoDB', 'MyISAM', 'Aria')
        AND table_schema NOT IN ('information_schema', 'performance_schema', 'mysql', 'sys') LIMIT 100"
}

# Prints databases, accounts and their rights.
list_contents() {
    $client -e "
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
