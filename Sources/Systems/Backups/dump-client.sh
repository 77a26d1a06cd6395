# shellcheck shell=sh
# Runs inside a stack's database container, with its client programs and its credentials.
# Arguments: an action (dump, load or ready), and the engine. An empty engine is detected.
action=$1 engine=$2
if [ -z "$engine" ]; then
    if command -v pg_dumpall > /dev/null; then engine=postgres; else engine=mariadb; fi
    # An image may have the programs of both engines, so the running server decides.
    if grep -qsxE 'mariadbd|mysqld' /proc/[0-9]*/comm; then engine=mariadb; fi
fi

# setting NAME…: prints the first of these variables that is set, either directly or through NAME_FILE.
setting() {
    for name; do
        value='' file=''
        eval "value=\${$name-} file=\${${name}_FILE-}"
        [ -z "$value" ] || { printf %s "$value"; return; }
        [ -z "$file" ] || { cat "$file"; return; }
    done
}

# ---- MariaDB and MySQL

# mariadb_connect PROGRAM ARGUMENTS…
mariadb_connect() {
    tool=$1
    shift
    "$tool" --host=localhost --protocol=socket --user="$user" --default-character-set=utf8mb4 --max-allowed-packet=1G "$@"
}

mariadb_sql() { mariadb_connect "$client" --batch --raw --skip-column-names "$@"; }

# mariadb_try USER PASSWORD
mariadb_try() {
    user=$1
    export MYSQL_PWD="$2"
    # The server may accept the login as its anonymous user, who cannot see the application's databases.
    account=$(mariadb_sql -e 'SELECT CURRENT_USER()' < /dev/null) && [ -n "${account%@*}" ]
}

# Logs in as root if possible. With a random root password, only the application's user is known.
mariadb_login() {
    client=$(command -v mariadb || echo mysql)
    root_password=$(setting MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD) owner=$(setting MARIADB_USER MYSQL_USER)
    mariadb_try root '' 2> /dev/null && return
    [ -n "$owner" ] || { mariadb_try root "$root_password"; return; }
    mariadb_try root "$root_password" 2> /dev/null && return
    mariadb_try "$owner" "$(setting MARIADB_PASSWORD MYSQL_PASSWORD)" || return
    [ -z "$root_password" ] || echo "warning: the root password was refused, so only the databases of $owner are included" >&2
}

mariadb_dump() {
    names=$(mariadb_sql -e 'SHOW DATABASES') || return
    set --
    while IFS= read -r name; do
        case $name in '' | mysql | sys | information_schema | performance_schema | '#mysql50#'*) ;; *) set -- "$@" "$name" ;; esac
    done << END
$names
END
    [ $# != 0 ] || { echo "warning: the dump is empty, because $user sees no database" >&2; return 0; }
    program=$(command -v mariadb-dump || echo mysqldump)
    set -- --databases -- "$@"
    # MySQL refuses to load a dump that sets the transaction IDs of the same server.
    case $("$program" --help) in *set-gtid-purged*) set -- --set-gtid-purged=OFF "$@" ;; esac
    mariadb_connect "$program" --single-transaction --routines --events --no-tablespaces --add-drop-database --skip-dump-date "$@"
}

mariadb_load() {
    if [ "$user" != root ]; then
        # Only root may create views and triggers in the name of another user.
        LC_ALL=C sed -E '/^(\/\*!|CREATE )/ s/DEFINER=`[^`]*`@`[^`]*`//' | mariadb_sql --binary-mode
        return
    fi
    # A row that fits into the server's packet limit can exceed it once it is escaped.
    limit=$(mariadb_sql -e 'SELECT @@global.max_allowed_packet; SET GLOBAL max_allowed_packet = 1073741824' < /dev/null) || return
    trap 'mariadb_sql -e "SET GLOBAL max_allowed_packet = $limit" < /dev/null' EXIT
    mariadb_sql --binary-mode
}

# ---- PostgreSQL

postgres_sql() { psql -X -w -q -A -t -v ON_ERROR_STOP=1 -v VERBOSITY=terse -d template1 "$@"; }

postgres_login() {
    unset PGHOST PGHOSTADDR PGSERVICE
    PGUSER=$(setting POSTGRES_USER) PGPASSWORD=$(setting POSTGRES_PASSWORD PGPASSWORD)
    export PGUSER="${PGUSER:-postgres}" PGPASSWORD
    postgres_sql -c '' < /dev/null 2> /dev/null && return
    export PGHOST=127.0.0.1
    postgres_sql -c '' < /dev/null
}

# The output of `pg_dumpall --clean` always causes errors when it is loaded, which would hide real ones. This dump
# creates only missing roles, so current passwords are kept.
postgres_dump() {
    roles=$(pg_dumpall -w -l template1 --roles-only) || return
    printf '%s\n' "$roles" |
        sed '/^CREATE ROLE /{N;s/.*/DO $trivet$ BEGIN & EXCEPTION WHEN duplicate_object THEN NULL; END $trivet$;/;}' || return
    names=$(postgres_sql -c 'SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY 1') || return
    [ -n "$names" ] || return 0
    printf '%s\n' "$names" | while IFS= read -r name; do
        # A database cannot be dropped while anyone is connected to it.
        printf '%s\n' '\connect template1' \
            'SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND datname IS NOT NULL;'
        PGDATABASE=$name pg_dump -w --create --clean --if-exists --lock-wait-timeout=600000 || exit
    done
}

postgres_load() { postgres_sql; }

"${engine}_login" || exit
case $action in
ready) echo "$engine" ;;
dump) echo "-- Engine: $engine" && "${engine}_dump" && printf '\n%s\n' '-- Dump completed' ;;
load) "${engine}_load" ;;
esac
