# shellcheck shell=sh
# Stops and starts one application on the old server, as root. The caller sets the upper-case variables, and lists have
# one entry per line. The script that lies on the server also includes the other old-*.sh files.
# shellcheck disable=SC2086 # Lists of names are split on purpose.
set -eu
PATH=$PATH:/usr/sbin:/sbin
home=$ROOT/etc/trivet-moving
own=$home/$APP

fail() { echo "$*" >&2; exit 1; }
run() { "$@"; }

# Waits for a stop or start whose caller has lost its connection, and excludes others until this script ends.
lock() { exec 9< "$home"; flock 9; }

# Prints the raw value of the application's OldServerState.
state() { lock; stored_state; }
stored_state() { cat "$own.state" 2> /dev/null || true; }
store_state() { echo "$1" > "$own.next"; sync "$own.next"; mv "$own.next" "$own.state"; sync "$home"; }

# Prints the Unix time at which the application moved to the estate.
moved_at() { [ "$(stored_state)" != moved ] || date -r "$own.state" +%s.%N; }

# rewrite FILE FILTER…: replaces a file with its filtered content, and keeps its owner and mode. It renames a new file,
# because fs.protected_regular keeps even root from writing to another user's crontab. With DRY_RUN set, the file is
# replaced by an unchanged copy.
rewrite() (
    file=$(readlink -f "$1")
    shift
    # shellcheck disable=SC2094 # Both commands only read the file.
    [ "$("$@" < "$file" | sha256sum)" != "$(awk 1 "$file" | sha256sum)" ] || exit 0
    [ -z "${DRY_RUN:-}" ] || set -- cat
    new=$(mktemp "${file%/*}/.trivet.XXXXXX")
    trap 'rm -f "$new"' EXIT
    "$@" < "$file" > "$new"
    chown --reference="$file" "$new"
    chmod --reference="$file" "$new"
    sync "$new"
    mv -f "$new" "$file"
)

authorized_keys() { echo "$ROOT$(getent passwd "${SUDO_USER:-root}" | cut -d: -f6)/.ssh/authorized_keys"; }

# admit KEY: lets the estate's host log in, and prints this server's host keys.
admit() {
    command -v rsync > /dev/null || fail 'rsync is missing on the old server: run apt-get install rsync'
    keys=$(authorized_keys)
    if ! grep -qsxF "$1" "$keys"; then
        [ -z "$(tail -c 1 "$keys" 2> /dev/null)" ] || echo >> "$keys"
        echo "$1" >> "$keys"
    fi
    sed 's/^/old /' "$ROOT"/etc/ssh/ssh_host_*.pub
}

crontabs() {
    for crontab in "$ROOT"/etc/crontab "$ROOT"/etc/cron.d/* "$ROOT"/var/spool/cron/crontabs/*; do
        [ ! -f "$crontab" ] || echo "$crontab"
    done
}

# change_prefix FROM TO: a filter for the application's cron lines. They are no argument, since they may hold passwords.
change_prefix() {
    CRON=$CRON awk -v from="$1" -v to="$2" '
        BEGIN { for (n = split(ENVIRON["CRON"], lines, "\n"); n; n--) changed[from lines[n]] = to lines[n] }
        { print ($0 in changed) ? changed[$0] : $0 }'
}

# edit_cron FROM TO: changes the prefix of the application's lines in all crontabs.
edit_cron() {
    [ -n "$CRON" ] || return 0
    crontabs | while IFS= read -r crontab; do rewrite "$crontab" change_prefix "$1" "$2"; done
}

# Makes the changes that cause no outage, and fails if `stop` could not do its work.
prepare() {
    lock
    (DRY_RUN=yes; edit_cron '' '#moved ')
    for container in $CONTAINERS; do docker inspect --type container "${container%=*}" > /dev/null; done
    for service in $SERVICES; do docker service inspect "${service%=*}" > /dev/null; done
    for unit in $UNITS; do systemctl cat -- "$unit" > /dev/null; done
    add_conditions
    hook
}

running_tasks() { docker service ps "$1" --format '{{.Name}} {{.CurrentState}}' | awk '$2 == "Running" { print $1 }'; }

# Prints the application's running containers, tasks and units.
running() {
    for container in $CONTAINERS; do docker ps --filter "name=^${container%=*}$" --format '{{.Names}}'; done
    for service in $SERVICES; do running_tasks "${service%=*}"; done
    unit_states | awk '$2 == "active" { print $1 }'
}

# Stops the containers so that a reboot does not start them. Databases stop last, and get ten minutes.
stop_containers() {
    for container in $CONTAINERS; do docker update --restart no "${container%=*}"; done
    for container in $CONTAINERS; do echo "${container%=*}"; done | grep -vxF "$SLOW" | xargs -r docker stop
    [ -z "$SLOW" ] || docker stop -t 600 $SLOW
    for service in $SERVICES; do docker service scale --detach "${service%=*}=0"; done
    left=3000
    while [ -n "$SERVICES" ] && [ -n "$(running)" ]; do
        [ $((left -= 1)) -gt 0 ] || fail "these tasks did not stop: $(running)"
        sleep 0.2
    done
}

unit_property() { systemctl show -p "$2" --value -- "$1"; }

# Prints the full names of the application's units, and of the units that are part of them. Debian's postgresql.service,
# for example, only groups the units that run the servers.
all_units() {
    for unit in $UNITS; do unit_property "$unit" Id,ConsistsOf; done | tr ' ' '\n' | awk '/^[A-Za-z0-9][A-Za-z0-9_.@:-]*$/'
}

unit_states() { for unit in $(all_units); do echo "$unit $(unit_property "$unit" ActiveState)"; done; }

# Makes systemd skip each unit while its marker file exists. Another unit can still start a disabled one, and a unit
# whose file is in /etc cannot be masked.
add_conditions() {
    is_added=
    for unit in $(all_units); do
        condition=$ROOT/etc/systemd/system/$unit.d/trivet-moving.conf
        [ ! -s "$condition" ] || continue
        mkdir -p "${condition%/*}"
        printf '%s\n' '[Unit]' "ConditionPathExists=!$home/$unit.stopped" > "$condition"
        is_added=yes
    done
    [ -z "$is_added" ] || systemctl daemon-reload
}

# Removes the markers, including those of units that have since been taken out of the move's plan.
allow_units() {
    for unit in $(all_units); do rm -f "$home/$unit.stopped"; done
    grep -lsxF "$APP" "$home"/*.stopped | xargs -rd '\n' rm -f
}

# Stops the timers and services. The file lists those that were enabled, which a reboot must no longer start.
stop_units() {
    add_conditions
    for unit in $(all_units); do echo "$APP" > "$home/$unit.stopped"; done
    sync "$home"
    for unit in $UNITS; do
        if [ "$(systemctl is-enabled -- "$unit")" = enabled ]; then
            echo "$unit $(realpath -m "/$(systemctl show -p FragmentPath --value -- "$unit")")" >> "$own.units"
            sync "$own.units"
            systemctl disable -q --no-reload -- "$unit"
        fi
        systemctl stop -- "$unit"
    done
    # Stopping a unit does not wait for its parts.
    for unit in $(all_units); do systemctl stop -- "$unit"; done
}

# Disabling a unit whose file is linked from elsewhere also removes that link, which only its path can restore.
start_unit() {
    unit_file=$(awk -v unit="$1" '$1 == unit { sub(/^[^ ]* /, ""); print; exit }' "$own.units" 2> /dev/null || true)
    [ -z "$unit_file" ] || systemctl enable -q -- "$1" 2> /dev/null || systemctl enable -q -- "$unit_file"
    systemctl start -- "$1"
}

# Prints a unit's state before the move. It prints nothing if an earlier release has stopped the application.
former_state() { awk -v unit="$1" '$1 == unit { print $2 }' "$own.former" 2> /dev/null || true; }

without_timers() { awk 'NF && !/[.]timer$/'; }

# start_units UNIT…: starts the units, and then the parts that ran before the move.
start_units() {
    attempt allow_units
    for unit; do attempt start_unit "$unit"; done
    for unit in $(all_units | without_timers); do
        [ "$(former_state "$unit")" != active ] || attempt systemctl start -- "$unit"
    done
}

# Prints the units that have failed or ended, unless they did so before the move too. `systemctl start` succeeds even if
# a part of the unit fails, or if its program exits at once.
failed_units() {
    for unit in $(all_units | without_timers); do
        case $(former_state "$unit"):$(unit_property "$unit" ActiveState):$(unit_property "$unit" Result) in
            failed:* | activating:* | *:active:*) ;;
            active:inactive:*) echo "$unit" ;;
            *:success) ;;
            *) echo "$unit" ;;
        esac
    done
}

# Prints a sentence for each unit, container and service that does not run although it should.
current_faults() {
    for unit in $(failed_units); do echo "the unit $unit does not run"; done
    for container in $CONTAINERS; do
        case $(docker inspect --type container --format '{{.State.Status}}:{{.State.ExitCode}}' "${container%=*}") in
            running:* | exited:0) ;;
            *) echo "the container ${container%=*} does not run" ;;
        esac
    done
    for service in $SERVICES; do
        [ "${service#*=}" = 0 ] || [ -n "$(running_tasks "${service%=*}")" ] || echo "the service ${service%=*} does not run"
    done
}

# Looks a second time, because a program that cannot read its data often runs for a moment.
faults() {
    found=$(current_faults)
    if [ -z "$found" ] && [ -n "$CONTAINERS$SERVICES$(all_units | without_timers)" ]; then
        sleep 2
        found=$(current_faults)
    fi
    [ -z "$found" ] || echo "$found"
}

# Prints the last log lines of the units that do not run.
unit_errors() { for unit in $(failed_units); do journalctl -q -n 8 -o cat -u "$unit" || true; done; }

check_units() {
    found=$(failed_units)
    [ -z "$found" ] || fail "$(unit_errors; echo 'these units do not run:' $found)"
}

stop() {
    lock
    [ -n "$(stored_state)" ] || unit_states > "$own.former"
    if [ "$(stored_state)" != moved ]; then
        store_state stopping
        web hold
    fi
    edit_cron '' '#moved '
    stop_units
    stop_containers > /dev/null
    accounts LOCK
}

# attempt COMMAND…: runs a command, and only notes its failure. A condition would turn off `set -e` inside functions.
attempt() {
    set +e
    (set -e; "$@")
    # shellcheck disable=SC2181
    [ $? = 0 ] || { echo "failed: $*" >&2; has_failed=yes; }
    set -e
}

start_containers() {
    for container in $SLOW; do attempt docker start "$container"; done
    for container in $CONTAINERS; do
        attempt docker update --restart "${container#*=}" "${container%=*}"
        attempt docker start "${container%=*}"
    done
    for service in $SERVICES; do attempt docker service scale --detach "$service"; done
}

# Starts the application for Trivet's own requests, without its visitors, cron entries and timers. The state stays
# `moved`, so `stop` and `switch` undo this.
try_out() {
    lock
    has_failed=
    attempt accounts UNLOCK
    start_containers
    # shellcheck disable=SC2046 # Each word is a unit.
    start_units $(echo "$UNITS" | without_timers)
    [ -z "$has_failed" ] || fail "$(unit_errors)"
    web try
}

# Starts as much of the application as possible. After a failure the state stays `stopping`, so the next move retries.
start() {
    lock
    has_failed=
    [ "$(stored_state)" != moved ] || store_state stopping
    attempt accounts UNLOCK
    start_containers
    attempt web serve
    attempt edit_cron '#moved ' ''
    start_units $UNITS
    attempt check_units
    [ -z "$has_failed" ] || exit 1
    rm -f "$own.state" "$own.units" "$own.former"
    sync "$home"
}

# Makes the move final, and forwards the visitors to the estate.
switch() {
    lock
    # Every later `trivet move` repeats this function, and must not change the time of the move.
    [ "$(stored_state)" = moved ] || store_state moved
    web forward
}
