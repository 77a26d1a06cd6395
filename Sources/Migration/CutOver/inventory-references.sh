# shellcheck shell=sh disable=SC2016,SC2154 # The quoted programs are awk's. inventory.sh sets $tab.
# Reports the paths and local services that a site's files name, with the functions of inventory-paths.sh.

# in_code DIRECTORY COMMAND…: runs a command on the site's own scripts.
in_code() (
    top=$1
    shift
    search "$top" \( -name vendor -o -name node_modules -o -name .git \) -prune -o -type f -size -500k \
        \( -name '*.php' -o -name '*.inc' -o -name '*.p[lmy]' -o -name '*.cgi' -o -path '*/cgi*/*' \) -exec "$@" {} +
)

in_settings() (
    top=$1
    shift
    settings_files "$top" | xargs -r -d '\n' "$@"
)

# Prints each absolute path outside comments, with the first file that has it.
path_literals='!/^[ \t]*(#|\/\/|\/?\*)/ {
    for (rest = $0; match(rest, /[\047"=]\/[A-Za-z0-9_.-]+\/[A-Za-z0-9_.\/-]+/); rest = substr(rest, RSTART + RLENGTH)) {
        path = substr(rest, RSTART + 1, RLENGTH - 1)
        if (!seen[path]++) print path "\t" FILENAME
    }
}'

# Prints the path, or else its directory, because a script may append the rest of a file's name.
existing() {
    if [ -e "$1" ]; then
        realpath -ms -- "$1"
    elif [ -d "${1%/*}" ] && [ -z "$(package_of "${1%/*}")" ]; then
        realpath -ms -- "${1%/*}"
    fi
}

# Succeeds for a program, a library or a file such as /etc/hosts. Packages provide those.
is_provided() {
    case $1 in
        /usr/local/*bin | /usr/local/*bin/* | /etc/resolv.conf | /etc/nsswitch.conf) ;;
        /usr/local/* | /etc/*/* | /etc/*.*) return 1 ;;
        /usr/* | /bin/* | /sbin/* | /lib/* | /lib64/* | /etc/*) ;;
        *) return 1 ;;
    esac
}

# named_path_facts IS_SETTINGS: reads paths with their files. Only settings are believed to use a package's directories,
# because the code of a large application names many that it never opens.
named_path_facts() {
    while IFS=$tab read -r named file; do
        [ -e "${named%/*}" ] && target=$(existing "$named") && [ -n "$target" ] && ! is_general "$target" || continue
        case $target in
            /usr/share/*.php) ;;
            /usr/share/*) [ ! -f "$target" ] || package_of "$target" | fact data-package ;;
        esac
        ! is_provided "$target" || continue
        [ "$1" = yes ] || [ -z "$(package_of "$target")" ] || continue
        printf 'mention\t%s\t%s\n' "$target" "$file"
    done
}

# Finds the absolute paths that a site names, and the directories among them to which it can write.
mention_facts() (
    facts=$(
        in_settings "$1" awk "$path_literals" | named_path_facts yes
        in_code "$1" awk "$path_literals" | named_path_facts no
    )
    printf '%s\n' "$facts" | awk -F '\t' 'NF && !seen[$1, $2]++'
    printf '%s\n' "$facts" | awk -F '\t' '$1 == "mention" { print $2 }' | while read -r target; do
        [ -d "$target" ] || target=${target%/*}
        case $target/ in "$1"/*) ;; *) is_general "$target" || printf '%s\n' "$target" ;; esac
    done | writable_facts writable
)

# Prints the words by which code may refer to a program that listens at a port.
service_words() {
    case $1 in
        postgres) printf %s "\b$2\b|postgres|pgsql|pg_p?connect" ;;
        redis* | valkey*) printf %s "\b$2\b|redis" ;;
        memcached) printf %s "\b$2\b|memcache" ;;
        mongod) printf %s "\b$2\b|mongo" ;;
        *) printf %s "\b$2\b" ;;
    esac
}

# Succeeds for a file that may only offer PostgreSQL as a choice. It is a class or also names MySQL, and it spells out no
# connection to PostgreSQL.
only_offers_postgres() {
    grep -aqiE 'mysql|mariadb|^\s*((abstract|final) +)?class ' "$1" || return 1
    ! grep -avE '^\s*(#|;|//|/?\*)' "$1" |
        grep -aqiE '(pg_p?connect|pgsql:|dbi:Pg:).*(dbname|database)=[a-z]|(postgres(ql)?|pgsql)://[a-z]'
}

# Finds the programs on this server to which a site may connect. In a container, `localhost` no longer leads to them.
service_facts() (
    local_address='localhost|127\.0\.0\.1|::1|\.sock'
    listeners | while read -r program port; do
        case $program in sshd | apache2 | nginx | mariadbd | mysqld | php-fpm* | systemd*) continue ;; esac
        case $port in 25 | 80 | 443) continue ;; esac
        words=$(service_words "$program" "$port")
        {
            in_settings "$1" grep -liE "$words"
            in_code "$1" grep -liE "($local_address).*($words)|($words).*($local_address)"
        } < /dev/null | while IFS= read -r file; do
            kind=service
            if [ "$program" = postgres ] && only_offers_postgres "$file"; then kind=optional-service; fi
            printf '%s\t%s at port %s\t%s\n' "$kind" "$program" "$port" "$file"
        done | awk -F '\t' '!seen[$1]++'
    done
)

# Reports the version, name, data directory and settings of each of Debian's PostgreSQL clusters, by its port.
postgres_clusters() {
    pg_lsclusters -h | while read -r version name port state _ directory _; do
        case $state in online*) ;; *) continue ;; esac
        printf '%s\n' "$version" "$name" "$directory" | tell postgres "$port"
        place=/etc/postgresql/$version/$name
        grep -ahvE '^\s*(#|$)' "$place/postgresql.conf" "$place"/conf.d/*.conf | tell postgres-settings "$port"
    done
}
