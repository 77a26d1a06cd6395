# shellcheck shell=bash
# Dumps a database of a server on this host, as the MariaDB root user. One broken view makes mariadb-dump fail, and a
# dump made with --force cannot be loaded. Broken views are therefore found first and skipped.

# query_database STATEMENT: runs the statement in the database that is being dumped.
query_database() {
    mariadb "${connection[@]}" --binary-mode --batch --raw --skip-column-names --default-character-set=utf8mb4 \
        --delimiter=// --database="$database" -e "$1"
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
    mariadb-dump "${connection[@]}" "${ignored[@]}" "$@" | pass_dump_on "$comments"
}
