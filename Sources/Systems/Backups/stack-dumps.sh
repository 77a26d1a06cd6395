# shellcheck shell=bash
# Dumps and restores the database server in a stack's container. This file is appended to backups.sh.
# The caller sets SERVICE, ENGINE (empty to detect it) and CLIENT, the text of dump-client.sh.
: "${restic:?}" "${factor:?}" "${missing:?}" "${differs:?}"

# This matches BackupCommands.Status.unchanged.
unchanged=98
# The file $loading.CONTAINER exists from the start of a load until a load succeeds. It names the backup of the original
# data. It is tied to the container, because restoring the volume instead also repairs the data.
loading=/run/trivet-loading

# in_container ACTION [OPTIONS…]: runs an action of dump-client.sh. A container's error output is limited in size.
in_container() {
    { docker exec "${@:2}" "$container" sh -c "$CLIENT" trivet-dump "$1" "$ENGINE" 2>&1 >&5 | tail -c 2000 >&2; } 5>&1
}

# Sets $container and $engine. It waits up to a minute for a server that is still starting.
await_server() {
    set -o pipefail
    local deadline=$((SECONDS + 60 * factor))
    while true; do
        container=$(docker ps --quiet --filter "label=com.docker.swarm.service.name=$SERVICE" | tail -n 1) || return
        [ -n "$container" ] || { echo "$SERVICE no longer runs on this host" >&2; return "$missing"; }
        engine=$(in_container ready 2> /dev/null | tail -c 20) && return
        [ $SECONDS -lt $deadline ] || break
        sleep 2
    done
    in_container ready > /dev/null
    echo "cannot log in to $SERVICE: correct the credentials in its environment, or turn it off under the stack's \`dumps\`" >&2
    return 1
}

# save_stack_dump ESTATE TAG FILE
save_stack_dump() {
    await_server || exit
    if [ -e "$loading.$container" ]; then
        echo "a restore of $SERVICE did not finish, so its data may be incomplete: repeat the restore, or restart the service to accept the data" >&2
        exit 1
    fi
    save_dump "$@" in_container dump
}

# inspect_dump ARGUMENTS…: reads a whole dump with `restic dump`, and sets $tables and $dumped_engine.
inspect_dump() {
    set -o pipefail
    local summary
    summary=$("$restic" dump "$@" | cut -b 1-40 | LC_ALL=C awk '
        NR == 1 { engine = $3 }
        /^CREATE (UNLOGGED )?TABLE / { tables++ }
        { last = $0 }
        END { if (last == "-- Dump completed") print tables + 0, engine }') || return
    [ -n "$summary" ] || { echo 'the dump is truncated' >&2; return "$differs"; }
    read -r tables dumped_engine <<< "$summary"
}

# prove_stack_dump TAG FILE
prove_stack_dump() {
    inspect_dump --tag "$1" latest "/$2" || exit
    echo "the dump is readable and complete (tables: $tables); it was not loaded into a server"
}

# restore_stack_dump SNAPSHOT FILE ESTATE TAG FILE: backs up the current data as TAG, and then loads the dump over it.
restore_stack_dump() {
    await_server && inspect_dump "$1" "/$2" || exit $unchanged
    [ "$dumped_engine" = "$engine" ] || { echo "the dump is for $dumped_engine, but $SERVICE runs $engine" >&2; exit $unchanged; }
    [ "$tables" != 0 ] || { echo 'the dump has no tables; choose an earlier one with --at' >&2; exit $unchanged; }
    (save_dump "${@:3}" in_container dump > /dev/null) || { echo 'the current data could not be backed up' >&2; exit $unchanged; }
    if [ -e "$loading.$container" ]; then
        echo "warning: an earlier restore did not finish; the data from before it is in $(< "$loading.$container")" >&2
    else
        echo "$4" > "$loading.$container" || exit $unchanged
    fi
    # A client also succeeds if its input ends early, so the server must respond to a final query.
    last=$({ "$restic" dump "$1" "/$2" && echo "SELECT 'loaded';"; } | in_container load --interactive | tail -c 7) || exit 1
    [ "$last" = loaded ] || { echo 'the client stopped before the end of the dump' >&2; exit 1; }
    rm -f "$loading.$container"
}
