# shellcheck shell=bash
# Loads SQL into a database on a host. If the input is truncated, the MariaDB client is killed before it sees the end of
# input, because it would otherwise run an incomplete statement. The caller sets the upper-case variables.

# The exit statuses of this script, which match DatabaseLoad.Status. Any other status comes from the MariaDB client.
cut_off=90 no_source=91 damaged=92 no_program=98

# load SOURCE CLIENT…: runs the client on the SQL that the function SOURCE writes to descriptor 3.
load() {
    source=$1; shift
    set -o pipefail
    work=$(mktemp -d /run/trivet-load.XXXXXX) || exit
    trap 'rm -rf "$work"' EXIT
    mkfifo "$work/in"
    if [ -z "$IS_BACKUP" ]; then
        "$@" < "$work/in" &
        client=$!
    else
        mkfifo "$work/errors"
        "$@" --force 2> "$work/errors" < "$work/in" &
        client=$!
        { LC_ALL=C skip_outdated_objects >&2 || { kill -KILL "$client" 2> /dev/null; false; }; } < "$work/errors" &
        judge=$!
    fi
    exec 3> "$work/in"
    "$source"
}

# Reads the client's errors, turns those about views and triggers into warnings, and fails on any other. Each error
# follows its statement, which is printed between two lines of dashes. MariaDB keeps a view or trigger after a column
# that it uses is dropped, but refuses to create it again. That must not prevent restoring a backup's tables.
skip_outdated_objects() {
    local line statement='' inside='' object
    local missing='^ERROR (1049|1054|1142|1143|1146|1305|1356|1370|1449|1630) '
    local view='^/\*!50001 CREATE ALGORITHM=[^!]*!50013 [^!]*!50001 VIEW .([^`]*)'
    local trigger='^/\*!50003 CREATE\*/ [^!]*!50017 [^!]*!50003 [A-Za-z]+ +([^ ]*)'
    while IFS= read -r line; do
        if [ "$line" = -------------- ]; then
            if [ -z "$inside" ]; then inside=yes statement=''; else inside=''; fi
        elif [ -n "$inside" ] && [[ $line != 'ERROR '[0-9]* ]]; then
            [ ${#statement} -gt 1000 ] || statement+="${line:0:1000} "
        elif [[ $line == ERROR* ]]; then
            object=''
            [[ ! $statement =~ $view ]] || object="view ${BASH_REMATCH[1]}"
            [[ ! $statement =~ $trigger ]] || object="trigger ${BASH_REMATCH[1]}"
            [[ -n $object && $line =~ $missing ]] || { printf '%s\n' "$line"; return 1; }
            printf 'warning: the %s was not restored: %s\n' "$object" "${line#*: }"
            statement=''
        elif [ -n "$line" ]; then
            printf '%s\n' "$line"
        fi
    done
    [ -z "$inside" ]
}

# Ends the script if the load of a backup met an error that cannot be skipped.
check_errors() { [ -z "$judge" ] || wait "$judge" || exit 1; }

whole() {
    exec 3>&-
    wait "$client" 2> /dev/null
    local status=$?
    check_errors
    exit $status
}

# broken STATUS: kills the client and exits with STATUS. If the client had already failed, its own status is used,
# because it explains more than the broken pipe.
broken() {
    kill -KILL "$client" 2> /dev/null
    wait "$client" 2> /dev/null
    local status=$?
    check_errors
    [ $status = 137 ] && exit "$1"
    exit $status
}

# Reads uncompressed SQL, which is complete only if it ends with MARK.
plain() {
    kept=$(tee --output-error=exit /dev/fd/4 4>&1 >&3 2> /dev/null | tail -c "$(printf %s "$MARK" | wc -c)" | tr -d '\0')
    if [ "$kept" = "${MARK%$'\n'}" ]; then whole; else broken $cut_off; fi
}

# Compressed input needs no end marker, because the decompressor detects truncation.
gz() { if gzip -dc >&3; then whole; else broken $damaged; fi; }

zst() {
    command -v zstd > /dev/null || broken $no_program
    if zstd -dcq >&3; then whole; else broken $damaged; fi
}

# Reads the dump of another server from the command DUMP. The first line of standard input is the password for that
# server. Closing standard input cancels the load.
server() {
    IFS= read -r password
    exec 4<&0
    # The watcher closes descriptor 3, because it must not keep the client's input open.
    (cat <&4 > /dev/null; kill -KILL "$client") 2> /dev/null 3>&- &
    watch=$!
    (MYSQL_PWD=$password sh -c "exec $DUMP" | LC_ALL=C dd bs=1M iflag=fullblock status=progress >&3) &
    wait $!
    dumped=$?
    kill $watch
    if [ $dumped = 0 ]; then whole; else broken $no_source; fi
}
