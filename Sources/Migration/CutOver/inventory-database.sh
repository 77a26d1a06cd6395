# shellcheck shell=sh
# Inspects the old server's MariaDB or MySQL with the functions of old-database.sh, and changes nothing. Each line of
# output has a database, a kind, an object and a detail, separated by tabs. OldDatabases parses them.
db_own="NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')"

db_server_rows() {
    printf '\tserver\t%s\t%s\n' "$db_version" "$(db_logs_changes)"
    printf '\tdefault\tsystem_zone\t%s\n' "$(readlink /etc/localtime | sed 's|.*zoneinfo/||' | grep . || cat /etc/timezone)"
    sql -e "SELECT '', 'default', 'character_set', @@character_set_server;
        SELECT '', 'default', 'time_zone', @@global.time_zone;
        SELECT '', 'default', 'sql_mode', @@global.sql_mode"
    case $db_version in
        *MariaDB*) sql -e "SELECT '', 'setting', LOWER(variable_name), global_value FROM information_schema.system_variables
            WHERE global_value_origin IN ('CONFIG', 'COMMAND-LINE', 'SQL') AND global_value <> COALESCE(default_value, '')" ;;
        *) sql -e "SELECT '', 'setting', variable_name, variable_value FROM performance_schema.variables_info
            JOIN performance_schema.global_variables USING (variable_name) WHERE variable_source <> 'COMPILED'" ;;
    esac || db_known_settings
}

# MySQL before 8 cannot say which variables are not at their defaults.
db_known_settings() {
    sql -e "SELECT '', 'setting', 'init_connect', @@init_connect FROM DUAL WHERE LENGTH(@@init_connect);
        SELECT '', 'setting', 'lower_case_table_names', @@lower_case_table_names FROM DUAL WHERE @@lower_case_table_names"
}

# db_account_rows HASH CONDITION: lists the accounts with a right to a database or to one of its tables.
db_account_rows() {
    sql -e "SELECT name, 'user', CONCAT(user, '@', host), $1 FROM mysql.user JOIN (
            SELECT BINARY schema_name AS name, user, host FROM mysql.db, information_schema.schemata
                WHERE BINARY schema_name LIKE db
            UNION SELECT BINARY db, user, host FROM mysql.tables_priv
        ) AS granted USING (user, host) WHERE user <> '' AND name $db_own AND $2"
}

# Lists the accounts and roles that may change a database, and the connections that use one.
db_writer_rows() {
    db_changes="privilege_type IN ('INSERT', 'UPDATE', 'DELETE')"
    db_grantee="REPLACE(grantee, CHAR(39), '')"
    sql information_schema -e "
        SELECT DISTINCT schema_name, 'writer', $db_grantee, '' FROM schema_privileges, schemata
            WHERE $db_changes AND schema_name LIKE table_schema AND schema_name $db_own;
        SELECT DISTINCT table_schema, 'writer', $db_grantee, '' FROM table_privileges WHERE $db_changes;
        SELECT DISTINCT table_schema, 'writer', $db_grantee, '' FROM column_privileges WHERE $db_changes;
        SELECT DISTINCT db, 'connection', user, SUBSTRING_INDEX(host, ':', 1) FROM processlist
            WHERE db $db_own AND user NOT IN ('system user', 'event_scheduler');
        SELECT DISTINCT '', 'writer', $db_grantee, '' FROM user_privileges WHERE $db_changes"
    sql -e "SELECT db, 'writer', CONCAT(user, '@', host), '' FROM mysql.procs_priv"
    case $db_version in
        *MariaDB*) sql -e "SELECT '', 'role', role, CONCAT(user, '@', host) FROM mysql.roles_mapping WHERE admin_option = 'N'" ;;
    esac
}

db_object_rows() {
    sql information_schema -e "
        SELECT schema_name, 'size', '', COALESCE(SUM(data_length + index_length), 0)
            FROM schemata LEFT JOIN tables ON table_schema = schema_name WHERE schema_name $db_own GROUP BY 1;
        SELECT table_schema, 'engine', table_name, engine FROM tables
            WHERE table_type = 'BASE TABLE' AND engine <> 'InnoDB' AND table_schema $db_own;
        SELECT table_schema, 'key', table_name, (SELECT MAX(column_name) FROM columns c
                WHERE c.table_schema = t.table_schema AND c.table_name = t.table_name AND extra LIKE '%auto_increment%')
            FROM tables t WHERE table_type = 'BASE TABLE' AND table_schema $db_own
            AND (table_schema, table_name) NOT IN (SELECT table_schema, table_name FROM columns WHERE column_key = 'PRI');
        SELECT table_schema, 'collation', table_name, table_collation FROM tables
            WHERE table_collation LIKE '%0900%' AND table_schema $db_own;
        SELECT table_schema, 'definer', table_name, definer FROM views WHERE table_schema $db_own;
        SELECT routine_schema, 'definer', routine_name, definer FROM routines WHERE routine_schema $db_own;
        SELECT trigger_schema, 'definer', trigger_name, definer FROM triggers WHERE trigger_schema $db_own;
        SELECT event_schema, 'event', event_name, status FROM events WHERE event_schema $db_own"
}

db_sequence_rows() {
    sql --raw -e "SELECT CONCAT('SELECT ', QUOTE(table_schema), ', ''cached-sequence'', ', QUOTE(table_name), ', cache_size FROM ',
        $(db_quoted table_schema), '.', $(db_quoted table_name), ' WHERE cache_size > 0 AND increment <> 0;')
        FROM information_schema.tables WHERE table_type = 'SEQUENCE'" | sql
}

databases() {
    if ! db_version=$(sql -e 'SELECT VERSION()'); then
        if sql -e 'DO 0' 2>&1 | grep -q 'Access denied'; then printf '\tdenied\t\t\n'; fi
        return 0
    fi
    db_server_rows
    db_account_rows authentication_string 'LENGTH(authentication_string) <= 41'
    case $db_version in
        # Before 10.4, the hash is usually in this column.
        *MariaDB*) db_account_rows password 'LENGTH(password)'; db_sequence_rows ;;
        *) db_account_rows 'HEX(authentication_string)' "plugin = 'caching_sha2_password'" ;;
    esac
    db_object_rows
    db_writer_rows
}
