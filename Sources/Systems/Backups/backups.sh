# shellcheck shell=bash
# The short steps of backups, which run as root on a host. Every function can be interrupted and run again.
# The functions of dump.sh are defined before these.

restic=${RESTIC:-/etc/trivet/backup/restic}
factor=${TRIVET_TIMEOUT_FACTOR:-1}
data=/var/lib/mysql
# The base name of the binary logs (trivet.000001) and of their index (trivet.index).
changes=trivet

# The exit statuses of these functions, which match BackupCommands.Status. Any other status comes from restic.
broken_off=90 behind=91

# sql STATEMENT: runs a statement on the host's MariaDB, as root on its socket.
sql() {
    timeout $((10 * factor)) mariadb --no-defaults --batch --raw --skip-column-names --connect-timeout=$((3 * factor)) \
        --user=root --socket=/run/mysqld/mysqld.sock -e "$1"
}

# ---- The repository

# impatient_restic ARGUMENTS…: runs restic for a command that somebody waits for. From version 0.17 on, restic would
# retry a server that is down for 15 minutes. Here it is stopped at its third failure to connect.
impatient_restic() {
    local line failures=0 process
    exec 7>&1
    exec 6< <(echo "$BASHPID" && exec "$restic" "$@" 2>&1 >&7)
    read -r process <&6
    while IFS= read -r line <&6; do
        [[ $line == *'retrying after'*'dial tcp'* ]] || { printf '%s\n' "$line" >&2; continue; }
        [ $((++failures)) -ge 3 ] || continue
        kill -KILL "$process"
        echo "the backup server cannot be reached: dial tcp${line##*dial tcp}" >&2
        return 1
    done
    wait "$process"
}

# prepare DIRECTORY: creates the repository if it does not exist. DIRECTORY is empty for a remote repository.
prepare() {
    errors=$(impatient_restic cat config --no-lock 2>&1 > /dev/null) && { echo 'the repository already exists'; exit 0; }
    case $errors in *'dial tcp'*) printf '%s\n' "$errors" >&2; exit 1 ;; esac
    place=$1
    while [ -n "$place" ] && [ ! -e "$place" ]; do place=${place%/*}; done
    if [ -n "$1" ] && [ "$(stat -c %d "${place:-/}")" = "$(stat -c %d /)" ]; then
        echo "$1 is on the host's own disk: mount the backup storage there" >&2
        exit 1
    fi
    exec "$restic" init
}

# add_key USER: adds the password on standard input as a key of the repository.
add_key() {
    umask 077
    file=$(mktemp /run/trivet-key.XXXXXX) || exit
    trap 'rm -f "$file"' EXIT
    cat > "$file"
    "$restic" --password-file "$file" cat config --no-lock > /dev/null 2>&1 ||
        "$restic" key add --user "$1" --new-password-file "$file"
}

# ---- Certificates

# restore_certificates SNAPSHOT HOME USER: restores the TLS certificates, so that HTTPS works even before DNS points to
# this host. Certificates that were obtained in the meantime are kept.
restore_certificates() {
    set -o pipefail
    unpacked=$(mktemp -d /run/trivet-certificates.XXXXXX) || exit
    trap 'rm -rf "$unpacked"' EXIT
    "$restic" restore "$1" --target "$unpacked" || exit
    tar -C "$unpacked$2" -c . | setpriv --reuid="$3" --regid="$3" --clear-groups tar -C "$2" --skip-old-files -x
}

# ---- Databases

# Exits if the member is not synced, because its data may be out of date.
refuse_behind() {
    state=$(sql "SHOW STATUS LIKE 'wsrep_local_state'" | cut -f 2) || exit
    [ "${state:-4}" = 4 ] || exit $behind
}

# list_databases QUERY: runs the query that lists the databases, if the member is synced.
list_databases() {
    refuse_behind
    sql "$1"
}

# Prints the Unix time at which a binary log starts.
begin_of() { od -An -tu4 -j4 -N4 "$1"; }

# Prints the Unix time at which the oldest binary log starts.
first_change() { cd "$data" && IFS= read -r log < $changes.index && begin_of "$log"; }

# save_database ESTATE TAG FILE COMMAND…: calls save_dump if the member is synced.
save_database() {
    refuse_behind
    save_dump "$@"
}

# save_dump ESTATE TAG FILE COMMAND…: backs up the output of a dump command. restic would accept a truncated dump as
# complete, so after a failure it is killed before it sees the end of its input.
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
    # Find out whether the dump or restic failed first. One makes the other fail, and only the first error names the
    # cause.
    if [ "$passed_on" = 0 ]; then cause=dump; else cause=restic; fi
    if kill -KILL $saving; then wait $saving; "$restic" unlock --quiet; fi > /dev/null 2>&1
    exec 3>&-
    cat "$work/$cause" >&2
    exit $broken_off
}
