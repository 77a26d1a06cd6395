# shellcheck shell=bash
# Dumps a database of a server on this host, as its root. One view that no longer works makes mariadb-dump fail, and a dump
# made with --force cannot be loaded. Such views are therefore found first and left out.

# query_database STATEMENT: runs in the database that is being dumped.
query_database() {
    mariadb "${connection[@]}" --binary-mode --batch --raw --skip-column-names --default-character-set=utf8mb4 \
        --delimiter=// --database="$database" -e "$1"
}

# Prints the name and the definition of each broken view, both in hexadecimal. The test is the statement that mariadb-dump
# uses. Errors about the server's state, such as a lock timeout, say nothing about the view and fail the dump.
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

# printable HEX: an application chose the text, so it must not be able to end a comment or a line of a log.
printable() { unhex "$1" | LC_ALL=C tr '\000-\037\177' ' '; }

# MariaDB drops a client that reads nothing for 60 s, which happens whenever an upload is slow. mariadb-dump cannot change
# that for its session, so the server's default is raised until it has connected. The odd value marks the change as ours:
# an operator's own value stays, and the next dump repairs what an interrupted one has left.
usual_write_timeout=60 dump_write_timeout=3601

# swap_write_timeout FROM TO
swap_write_timeout() {
    query_database "SET GLOBAL net_write_timeout = IF(@@global.net_write_timeout = $1, $2, @@global.net_write_timeout)"
}

# pass_dump_on COMMENTS: copies a dump, with the comments after its first line. That line shows that mariadb-dump has connected.
pass_dump_on() {
    local first
    IFS= read -r first
    swap_write_timeout $dump_write_timeout $usual_write_timeout < /dev/null
    printf '%s\n%s' "$first" "$1" && cat
}

# dump_database SOCKET DATABASE ARGUMENTS…: the arguments are those of mariadb-dump, and name the database again.
dump_database() {
    local connection=(--no-defaults --user=root "--socket=$1") database=$2 ignored=() comments='' views view definition name
    shift 2
    set -o pipefail
    views=$(broken_views) || return
    while read -r view definition && [ -n "$view" ]; do
        IFS= read -r -d '' name < <(unhex "$view")
        ignored+=("--ignore-table=$database.$name")
        name=$(printable "$view")
        # A restore looks for the first of these two lines.
        comments+="-- Broken view $view"$'\n'"-- The view $name was left out. Its definition: $(printable "$definition")"$'\n'
        printf 'warning: the view %s no longer works and was left out; repair it or drop it\n' "$name" >&2
    done <<< "$views"
    swap_write_timeout $usual_write_timeout $dump_write_timeout || return
    mariadb-dump "${connection[@]}" "${ignored[@]}" "$@" | pass_dump_on "$comments"
}
