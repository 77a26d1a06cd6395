# shellcheck shell=sh disable=SC2154 # The caller sets the paths.
# The short steps on a member of PostgreSQL, as root. Every function can be interrupted and run again.
data=$home/data

# Files in the home directory are touched only with the rights of their owner, who could have put links there.
as_postgres() { setpriv --reuid=postgres --regid=postgres --clear-groups env -C "$home" LC_ALL=C.UTF-8 "$@"; }

stamp() { date -u +%Y%m%dT%H%M%SZ; }

# look FILES…: prints the member's state. FILES are those that etcd reads only when it starts.
look() {
    [ ! -e "$data/PG_VERSION" ] || echo "data $(head -c 8 "$data/PG_VERSION" | tr -dc 0-9)"
    [ ! -e "$state/bin/postgres" ] || echo "programs $(readlink "$state/bin" | tr -dc 0-9)"
    [ ! -e "$cluster" ] || echo "cluster $(tr -d '\n' < "$cluster")"
    [ ! -d "$etcd_data/member" ] || echo 'etcd-data'
    for unit in etcd patroni; do
        ! systemctl -q is-active $unit || echo "$unit-running"
    done
    [ ! -e "$start_mark" ] || [ -z "$(find "$@" -newer "$start_mark" 2> /dev/null)" ] || echo 'etcd-stale'
}

link_programs() {
    mkdir -p "$state"
    ln -sfn "/usr/lib/postgresql/$1/bin" "$state/bin"
}

# create_data VERSION DIRECTORY
create_data() {
    as_postgres rm -rf "$2"
    as_postgres "/usr/lib/postgresql/$1/bin/initdb" -D "$2" --data-checksums --encoding=UTF8 --locale=C.UTF-8 \
        --auth=peer > /dev/null
}

# The log of another cluster has the same file names, and must not be replayed into this one.
retire_archive() { [ ! -e "$home/archive" ] || as_postgres mv -T archive "aside-archive-$(stamp)"; }

# start_etcd VERSION STATE MEMBERS: starts an etcd without data. STATE is `new` or `existing`.
start_etcd() {
    link_programs "$1"
    systemctl stop etcd
    [ ! -e "$etcd_data" ] || mv -T "$etcd_data" "$etcd_data.aside-$(stamp)"
    printf 'ETCD_INITIAL_CLUSTER_STATE=%s\nETCD_INITIAL_CLUSTER=%s\nETCD_INITIAL_CLUSTER_TOKEN=%s\n' \
        "$2" "$3" "trivet-$(stamp)" > "$state/etcd.env.new"
    sync "$state/etcd.env.new"
    mv "$state/etcd.env.new" "$state/etcd.env"
    sync "$state"
    # Only Trivet's target starts the engines, so that they stay off once the host is no longer a member.
    systemctl -q disable etcd patroni
    systemctl start etcd
}

# found VERSION MEMBER: creates the data unless there is some, and starts a cluster of one.
found() {
    systemctl stop patroni
    if [ ! -e "$data/PG_VERSION" ]; then
        retire_archive
        create_data "$1" "$data.new"
        as_postgres mv -T "$data.new" "$data"
    fi
    start_etcd "$1" new "$2"
}

start_patroni() {
    link_programs "$1"
    systemctl restart patroni
}

# Restarts Patroni, and returns as soon as its server has shut down.
step_down() {
    server=$(head -n 1 "$data/postmaster.pid" | tr -dc 0-9)
    systemctl restart --no-block patroni
    while [ -e "/proc/$server/status" ]; do sleep 0.02; done
}

# Prints the programs that copy or repair the data, and the titles of processes that replay the log.
activity() { pgrep -a -u postgres | cut -d ' ' -f 2- | grep -E 'pg_rewind|pg_basebackup|postgres --single|: startup ' || true; }

data_size() { du -sk "$data" 2> /dev/null | cut -f 1; }

# Keeps the data aside, so that Patroni copies the primary's. It refuses if that was necessary in the last six hours too.
set_aside() {
    if [ -n "$(find "$home" -maxdepth 1 -name 'aside-data-*' -cmin -360)" ]; then
        echo "its data was already set aside in the last six hours" >&2
        exit 1
    fi
    if [ "$(data_size)" -ge "$(($(df -k --output=avail "$home" | tail -n 1) * 4 / 5))" ]; then
        echo "the disk has no room for a new copy next to $data" >&2
        exit 1
    fi
    systemctl stop patroni
    trap 'systemctl start patroni' EXIT
    # Patroni leaves a server running that it could not connect to.
    systemctl -q kill --signal=KILL patroni 2> /dev/null || true
    aside=$home/aside-data-$(stamp)
    as_postgres mv -T "$data" "$aside"
    echo "$aside"
}

# pg_upgrade_to OLD NEW OPTIONS…: after a failure, it prints the causes from pg_upgrade's own files.
pg_upgrade_to() {
    old=$1 new=$2
    shift 2
    said=$(as_postgres "/usr/lib/postgresql/$new/bin/pg_upgrade" --old-bindir "/usr/lib/postgresql/$old/bin" \
        --old-datadir "$data" --new-datadir "$home/aside-version-$old" --old-options '-c archive_mode=off' \
        --new-options '-c shared_preload_libraries=pg_stat_statements' "$@" 2>&1) && return
    printf '%s\n' "$said" | grep -v ' ok$' | tail -n 12 | grep -v "$home" | head -n 6 >&2
    # shellcheck disable=SC2016 # The inner shell expands it.
    as_postgres sh -c 'cd "$0"/pg_upgrade_output.d && cat ./*/*.txt; grep -hE "ERROR:|CONTEXT:" ./*/log/pg_upgrade_dump*' \
        "aside-version-$old" 2> /dev/null | head -n 6 >&2
    return 1
}

# stop_copy OLD NEW
stop_copy() {
    ! as_postgres "/usr/lib/postgresql/$2/bin/pg_ctl" status -D "aside-version-$1" > /dev/null 2>&1 ||
        as_postgres "/usr/lib/postgresql/$2/bin/pg_ctl" stop -s -D "aside-version-$1" -t 1200
}

# convert OLD NEW PORT: stops the server, and writes a copy of its data for the new major version. A server of that
# version then runs on the copy, with its socket in the home directory.
convert() {
    copy=$home/aside-version-$1
    stop_copy "$1" "$2"
    [ "$(cat "$copy/PG_VERSION" 2> /dev/null)" != "$1" ] || as_postgres mv -T "$copy" "$copy-$(stamp)"
    create_data "$2" "$copy"
    if [ "$(data_size)" -ge "$(($(df -k --output=avail "$home" | tail -n 1) * 4 / 5))" ]; then
        echo "the disk has no room for a second copy of $data" >&2
        exit 1
    fi
    # The check finds most obstacles while the server still runs.
    pg_upgrade_to "$1" "$2" --check --old-port "$3"
    systemctl stop patroni
    trap 'systemctl start patroni' EXIT
    pg_upgrade_to "$1" "$2"
    as_postgres "/usr/lib/postgresql/$2/bin/pg_ctl" start -s -D "$copy" -l "$copy/upgrade.log" \
        -o "-k $home -p $3 -c listen_addresses= -c shared_preload_libraries=pg_stat_statements" < /dev/null > /dev/null
    trap - EXIT
}

# give_up_copy OLD NEW
give_up_copy() {
    systemctl start patroni
    stop_copy "$1" "$2"
}

# switch_version OLD NEW: swaps the converted copy with the data in one step.
switch_version() {
    stop_copy "$1" "$2"
    retire_archive
    as_postgres mv -T --exchange "$home/aside-version-$1" "$data"
    sync "$home"
    link_programs "$2"
}
