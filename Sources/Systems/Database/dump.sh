# shellcheck shell=bash
# Dumps a database of a server on this host, as the MariaDB root user. One broken view makes mariadb-dump fail, and a
# dump made with --force cannot be loaded. Broken views are therefore found first and skipped.

# query_database STATEMENT: runs the statement in the database that is being dumped.
query_database() {
    mariadb "${connection[@]}" --binary-mode --batch --raw --skip-column-names --default-character-set=utf8mb4 \
        --local-infile=0 --delimiter=// --database="$database" -e "$1"
}

# Prints the name and definition of each broken view in hexadecimal. It tests each view with the statement that
# mariadb-dump uses. Errors about the server's state, such as a lock timeout, say nothing about the view and fail the
# dump.
broken_views() {
    query_database "BEGIN NOT ATOMIC
        FOR one IN (SELECT table_name, view_definition FROM information_schema.views WHERE table_schema = DATABASE() ORDER BY 1) DO
            BEGIN
                DECLARE EXIT HANDLER FOR 1047, 1205, 1213, 1317, 1969 RESIGNAL;
                DECLARE EXIT HANDLER FOR SQLEXCEPTION SELECT HEX(one.table_name), HEX(one.view_definition);
                EXECUTE IMMEDIATE CONCAT('SHOW FIELDS FROM \`', REPLACE(one.table_name, '\`', '\`\`'), '\` WHERE LENGTH(Field) = 0');
            END;
        END FOR;
    END"
}

unhex() { basenc --base16 --decode <<< "$1"; }

# printable HEX: decodes untrusted text and blanks control characters, so that it cannot end a comment or a log line.
printable() { unhex "$1" | LC_ALL=C tr '\000-\037\177' ' '; }

# MariaDB drops a client that reads nothing for 60 s, which happens whenever an upload is slow. mariadb-dump cannot
# change that for its session, so the server's default is raised until it has connected. The odd value marks the change
# as Trivet's. An operator's own value is therefore kept, and the next dump resets the value after an interrupted one.
usual_write_timeout=60 dump_write_timeout=3601

# swap_write_timeout FROM TO: sets net_write_timeout to TO if it is currently FROM.
swap_write_timeout() {
    query_database "SET GLOBAL net_write_timeout = IF(@@global.net_write_timeout = $1, $2, @@global.net_write_timeout)"
}

# pass_dump_on COMMENTS: copies a dump and inserts the comments after its first line. That line shows that mariadb-dump
# has connected, so the write timeout can be reset.
pass_dump_on() {
    local first
    IFS= read -r first
    swap_write_timeout $dump_write_timeout $usual_write_timeout < /dev/null
    printf '%s\n%s' "$first" "$1" && cat
}

# Corrects the parts of a dump that would not load elsewhere. See docs/internals/backups.md, "Dumps that load anywhere".
# Debian's MariaDB depends on gawk. The default awk needs minutes for one long row.
make_portable() {
    LC_ALL=C gawk -v quote="'" '
        # Sets start_at and end_at to the positions of the two times in a row.
        function find_period(row,    parts, count, i, column, offset) {
            gsub(/\\./, "__", row)
            count = split(row, parts, quote)
            column = 1
            start_at = end_at = 0
            for (i = 1; i < count; i += 2) {
                column += gsub(/,/, ",", parts[i])
                offset += length(parts[i]) + 1
                if (column == start_column) start_at = offset + 1
                if (column == end_column) end_at = offset + 1
                offset += length(parts[i + 1]) + 1
            }
        }

        # Each row has its own line. A time has 26 characters, and the period is usually in the last two values.
        function corrected(row,    end) {
            if (!start_column || start_column == columns - 1 && end_column == columns) {
                end_at = length(row) - 28
                start_at = end_at - 29
            } else {
                find_period(row)
            }
            if (substr(row, start_at + 26, 1) != quote || substr(row, end_at + 26, 1) != quote) return row
            end = substr(row, end_at, 26)
            if (end == end_before_11_5 || end == end_since_11_5) return replaced(row, end_at, "@trivet_row_end")
            if (substr(row, start_at, 26) < end) return row
            return replaced(row, start_at, quote end quote " - INTERVAL 1 MICROSECOND")
        }

        function replaced(row, at, value) { return substr(row, 1, at - 2) value substr(row, at + 27) }

        BEGIN { end_before_11_5 = "2038-01-19 03:14:07.999999"; end_since_11_5 = "2106-02-07 06:28:15.999999" }
        /^\(/ { print in_history ? corrected($0) : $0; next }
        /^ALTER DATABASE `([^`]|``)+` CHARACTER SET [a-z0-9_]+ COLLATE [a-z0-9_]+ ;+$/ { sub(/`.*` /, "") }
        /^CREATE TABLE / { columns = start_column = end_column = 0 }
        /^  `/ { columns++ }
        /^  `([^`]|``)+` timestamp\(6\) GENERATED ALWAYS AS ROW START/ { start_column = columns }
        /^  `([^`]|``)+` timestamp\(6\) GENERATED ALWAYS AS ROW END/ { end_column = columns }
        /^\/\*M!101100 SET system_versioning_insert_history=/ { in_history = 0 }
        /^\/\*M!101100 SET @old_system_versioning_insert_history=/ {
            in_history = 1
            print "SET @trivet_row_end = " quote end_before_11_5 quote ";"
            print "/*M!110500 SET @trivet_row_end = " quote end_since_11_5 quote " */;"
        }
        in_history && match($0, /^INSERT INTO (`[^`]*`)+ (\(([^`)]|`[^`]*`)+\) )?VALUES \(/) {
            head = RLENGTH
            print substr($0, 1, head) corrected(substr($0, head + 1))
            next
        }
        { print }'
}

# dump_despite_transaction_ids ARGUMENTS…: mariadb-dump reports an error for each table that is versioned by transaction
# IDs. With --force it dumps the current rows of such a table. Any other error still fails the dump.
dump_despite_transaction_ids() {
    local errors status line
    local refusal='^[^ ]+: Cannot use --dump-history for table (.*) with transaction-precise history$'
    { errors=$(mariadb-dump "$@" 2>&1 >&5); } 5>&1
    status=$?
    # Status 6 means that a table could not be dumped as requested.
    if [ $status = 6 ] && [ -n "$errors" ]; then status=0; fi
    while IFS= read -r line; do
        if [[ $line =~ $refusal ]]; then
            printf 'warning: the history of the table %s was left out; version it by timestamps instead of transaction IDs\n' \
                "${BASH_REMATCH[1]}" >&2
        elif [ -n "$line" ]; then
            printf '%s\n' "$line" >&2
            [[ $line == WARNING:* ]] || status=1
        fi
    done <<< "$errors"
    return $status
}

# dump_portably ARGUMENTS…: runs mariadb-dump, and includes the history of system-versioned tables. Most databases need
# no correction, and are dumped at full speed.
dump_portably() {
    local needs
    needs=$(query_database "BEGIN NOT ATOMIC
        IF EXISTS (SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE() AND table_type = 'SYSTEM VERSIONED') THEN
            SELECT IF(COUNT(*), 'force', 'filter') FROM information_schema.columns
            WHERE table_schema = DATABASE() AND generation_expression = 'ROW START' AND data_type = 'bigint';
        ELSE
            SELECT 'filter' FROM (
                SELECT database_collation FROM information_schema.routines WHERE routine_schema = DATABASE()
                UNION SELECT database_collation FROM information_schema.triggers WHERE trigger_schema = DATABASE()
                UNION SELECT database_collation FROM information_schema.events WHERE event_schema = DATABASE()
            ) AS programs WHERE database_collation <> @@collation_database LIMIT 1;
        END IF;
    END" < /dev/null) || return
    case $needs in
        force) dump_despite_transaction_ids "${connection[@]}" --dump-history --force "$@" | make_portable ;;
        filter) mariadb-dump "${connection[@]}" --dump-history "$@" | make_portable ;;
        *) mariadb-dump "${connection[@]}" "$@" ;;
    esac
}

# dump_database SOCKET DATABASE ARGUMENTS…: prints a dump. ARGUMENTS go to mariadb-dump, and must name the database too.
dump_database() {
    local connection=(--no-defaults --user=root "--socket=$1") database=$2 ignored=() comments='' views view definition name
    shift 2
    set -o pipefail
    views=$(broken_views) || return
    while read -r view definition && [ -n "$view" ]; do
        IFS= read -r -d '' name < <(unhex "$view")
        ignored+=("--ignore-table=$database.$name")
        name=$(printable "$view")
        # A restore finds the skipped views by the "-- Broken view" line.
        comments+="-- Broken view $view"$'\n'"-- The view $name was left out. Its definition: $(printable "$definition")"$'\n'
        printf 'warning: the view %s no longer works and was left out; repair it or drop it\n' "$name" >&2
    done <<< "$views"
    swap_write_timeout $usual_write_timeout $dump_write_timeout || return
    dump_portably "${ignored[@]}" "$@" | pass_dump_on "$comments"
}

# dump_server DATABASE COUNT LOGIN… ARGUMENTS…: dumps a server that COUNT options log in to, and changes nothing on it.
# The first query also suits MySQL, which has no versioned tables.
dump_server() {
    local database=$1 connection=(--no-defaults "${@:3:$2}") versioned
    shift $(($2 + 2))
    set -o pipefail
    versioned=$(query_database "SELECT COUNT(*) FROM information_schema.tables
        WHERE table_schema = DATABASE() AND table_type = 'SYSTEM VERSIONED'") || return
    [ "$versioned" != 0 ] || exec mariadb-dump "${connection[@]}" "$@"
    dump_portably "$@"
}
