# shellcheck shell=sh disable=SC2034,SC2154 # inventory.sh sets $tab and $web_users, and inventory-writers.sh reads $hooks.
# Reports facts about the files of sites, with the functions of inventory.sh. PathFact.swift explains the facts.

# fact KIND: prints each line of the input as a fact of that kind.
fact() { awk -v kind="$1" 'NF { print kind "\t" $0 }'; }
# Since /usr was merged, a package may list a file as /bin/sh although it lies in /usr/bin.
package_of() {
    { dpkg -S "$1" || { [ "${1#/usr/}" != "$1" ] && dpkg -S "${1#/usr}"; }; } |
        sed -n '/^diversion /d; s/[:,].*//p' | head -n 1
}
normalise() { sort -u | grep '^/' | xargs -r -d '\n' realpath -ms --; }

# Succeeds for a directory that holds unrelated things, and so does not belong to one site.
is_general() {
    case $1 in
        /home/*/* | /mnt/*/* | /media/*/*) return 1 ;;
        /home/* | /mnt/* | /media/* | /var/www | /var/www/html | /var/www/vhosts | /srv/www) ;;
        /*/*) is_system "$1" ;;
    esac
}

# Succeeds for a path that is never copied, and so is not searched either.
is_system() {
    case $1/ in
        // | /etc/ | /home/ | /root/ | /tmp/ | /usr/ | /usr/lib/ | /usr/local/ | /usr/share/ | /var/ | /var/lib/) ;;
        /proc/* | /sys/* | /dev/* | /run/* | /var/run/* | /var/log/* | /var/tmp/) ;;
        /usr/share/php/* | /usr/share/javascript/* | /usr/share/apache2/*) ;;
        *) return 1 ;;
    esac
}

# search DIRECTORY EXPRESSION…: runs find. It skips names with control characters, which could forge a fact.
search() (
    directory=$1
    shift
    LC_ALL=C find -H "$directory" -name '*[[:cntrl:]]*' -prune -o "$@"
)

# Prints the settings files in a directory, and the scripts that connect to a database.
settings_files() {
    search "$1" -maxdepth 4 -type f -size -100k ! -path '*/vendor/*' \( -iname '*conf*.php' -o -iname '*settings*.php' \
        -o -iname 'db*.php' -o -iname 'database.*' -o -name '.env*' -o -iname '*conf*.p[lmy]' -o -iname '*conf*.in[ci]' \
        -o -iname '*settings*.py' \) -printf '%d %p\n' | sort -n | head -n 30 | cut -d' ' -f2-
    search "$1" -maxdepth 3 -type f -size -100k ! -path '*/vendor/*' \
        \( -name '*.php' -o -name '*.inc' -o -name '*.p[lm]' -o -path '*cgi*' \) \
        -exec grep -lIiE 'DBI->connect|new (mysqli|PDO)|mysqli?_p?connect' {} + | head -n 30
}

# Debian splits a packaged web application into code, settings and data.
package_facts() {
    case $1 in
        /usr/share/*) package_of "$1" | fact package ;;
        /usr/* | /bin/* | /lib/*) [ -d "$1" ] || package_of "$1" | fact package ;;
    esac
    name=$(printf '%s\n' "$1" | sed -nE 's,^/(usr/share|var/lib)/([^/]+).*,\2,p')
    [ -d "$1" ] && [ -n "$name" ] && [ -d "/etc/$name" ] || return 0
    [ -n "$(find "/usr/share/$name" -maxdepth 2 -name index.php -print -quit)" ] || return 0
    for part in /usr/share /etc /var/lib; do [ ! -d "$part/$name" ] || printf 'part\t%s\n' "$part/$name"; done
}

resolved() { realpath "$1" | tr -d '[:cntrl:]'; }

# Prints the symbolic links through which a path leads, each after its target.
links_on_the_way() (
    at=
    printf '%s\n' "$1" | tr / '\n' | while IFS= read -r name; do
        [ -n "$name" ] || continue
        at=${at%/}/$name
        [ -L "$at" ] || continue
        target=$(resolved "$at")
        printf '%s\t%s\n' "$target" "$at"
        at=$target
    done
)

# Prints the directories above a document root that hold one project. Deployment tools keep a link to a release there.
projects() (
    links_on_the_way "$1" | while IFS=$tab read -r target link; do
        case $target in "${link%/*}"/*) is_general "${link%/*}" || printf '%s\n' "${link%/*}" ;; esac
    done
    above=$(resolved "$1")
    while above=${above%/*} && ! is_general "$above"; do
        if [ -e "$above/composer.json" ] || [ -e "$above/.git" ]; then printf '%s\n' "$above"; fi
    done
)

# Prints the files and directories beside a document root that its top-level scripts name.
siblings() {
    {
        [ ! -e "$1/wp-load.php" ] || [ -e "$1/wp-config.php" ] || echo wp-config.php
        search "$1" -maxdepth 1 -type f \( -name '*.php' -o -name '*.pl' -o -name '*.cgi' \) -exec grep -ahoE \
            "(['\"]/?\.\.|dirname\( *__DIR__ *\) *\. *['\"])/\.?[A-Za-z0-9_][A-Za-z0-9_.-]*" {} + | sed 's|.*/||'
    } | sort -u | while read -r name; do
        [ ! -e "${1%/*}/$name" ] || [ "${1%/*}/$name" = "$1" ] || printf '%s\n' "${1%/*}/$name"
    done
}

# writable_facts KIND: reads directories, and prints a fact for each user of a web server who can write to one.
writable_facts() (
    directories=$(sort -u)
    for user in ${directories:+$web_users}; do
        printf '%s\n' "$directories" | xargs -d '\n' chroot --userspec="$user" / sh -c \
            'find "$@" -maxdepth 2 -type d -writable -printf "%H\n"' sh | uniq | sed "s/\$/$tab$user/" | fact "$1"
    done
)

# Finds the rest of the home around a document root.
home_facts() (
    projects "$1" | fact project
    root=$(resolved "$1")
    parent=${root%/*}
    [ -n "$parent" ] && ! is_system "$parent" || exit 0
    is_general "$parent" || printf 'parent\t%s\n' "$parent"
    siblings "$root" | fact sibling
    search "$parent" -mindepth 1 -maxdepth 1 -type d ! -name '.*' ! -name Maildir -print | while IFS= read -r other; do
        # A directory that only holds .well-known serves the challenges for certificates.
        [ "$other" = "$root" ] || is_general "$other" || [ "$(ls -A "$other")" = .well-known ] || printf '%s\n' "$other"
    done | writable_facts neighbour
)

# Apache also applies the .htaccess files of the directories above a site.
inherited_rules() {
    above=$1
    while above=${above%/*} && [ -n "$above" ]; do
        [ ! -f "$above/.htaccess" ] || printf 'inherited-rules\t%s\n' "$above/.htaccess"
    done
}

# is_denied USER PATH: succeeds if the user may not read the file or enter the directory.
is_denied() {
    if [ -d "$2" ]; then access=-x; else access=-r; fi
    chroot --userspec="$1" / test "$access" "$2"
    [ $? = 1 ]
}

# Succeeds if a link's target is closed to the web server, and to the link's owner unless that is root.
is_closed_link() {
    is_denied www-data "$1" || return 1
    owner=$(stat -c %u:%g "$1")
    [ "${owner%:*}" = 0 ] || is_denied "$owner" "$1"
}

# Finds the links that leave a directory. A relative link is resolved as in a container, which has no other links.
link_facts() {
    search "$1" -type l ! -xtype l ! -lname '*[[:cntrl:]]*' -printf '%p\t%h\t%l\n' | TOP=$1 awk -F '\t' '{
        count = split($3 ~ /^\// ? $3 : $2 "/" $3, parts, "/")
        target = ""
        for (i = 1; i <= count; i++)
            if (parts[i] == "..") sub(/\/[^\/]*$/, "", target)
            else if (parts[i] != "" && parts[i] != ".") target = target "/" parts[i]
        if (index(target "/", ENVIRON["TOP"] "/") != 1) print $1 "\n" (target == "" ? "/" : target)
    }' | while IFS= read -r link && IFS= read -r target; do
        # shellcheck disable=SC3013 # dash has -ef
        if is_closed_link "$link"; then
            printf 'closed-link\t%s\t%s\n' "$target" "$link"
        elif [ "$link" -ef "$target" ]; then
            printf 'link\t%s\t%s\n' "$target" "$link"
        else
            printf 'indirect-link\t%s\t%s\n' "$(resolved "$link")" "$link"
        fi
    done
}

code_facts() {
    search "$1" -type f \( -name '*.ph[pt]*' -o -name '*.p[ly]' -o -path '*cgi*' \) -print -quit | fact code
    site_programs "$1" | fact program
}

path_facts() {
    printf 'real\t%s\n' "$(resolved "$1")"
    ! is_system "$1" || return 0
    package_facts "$1"
    [ -d "$1" ] || return 0
    links_on_the_way "$1" | fact through
    [ -z "$is_configured" ] || home_facts "$1"
    inherited_rules "$1"
    link_facts "$1"
    code_facts "$1"
    mention_facts "$1"
    service_facts "$1"
    repository_facts "$1"
    writer_facts "$1"
}

# Reports which of the absolute paths in a configuration text exist.
mentioned_paths() {
    tr -s " \t\"'=:;|" '\n' | sed 's/[$%].*//' | normalise | while read -r path; do
        [ ! -e "$path" ] || tell exists "$path" < /dev/null
    done
}

# Reports each path of the input, and every path that those depend on.
site_paths() {
    pending=$(normalise) seen='' is_configured=yes hooks=$(push_hooks)
    while [ -n "$pending" ]; do
        seen=$(printf '%s\n' "$seen" "$pending")
        # Records go to descriptor 3, and the paths for the next round to the standard output.
        pending=$(printf '%s\n' "$pending" | while IFS= read -r path; do site_path "$path" < /dev/null; done | normalise)
        pending=$(printf '%s\n' "$seen" - "$pending" | awk '!known[$0]++ && new; $0 == "-" { new = 1 }')
        is_configured=
    done 3>&1
}

site_path() {
    [ -e "$1" ] || return 0
    facts=$(path_facts "$1")
    printf '%s\n' "$facts" | tell path "$1" >&3
    ! is_system "$1" || return 0
    { printf '%s\n' "$1"; [ ! -d "$1" ] || settings_files "$1"; } | paths >&3
    printf '%s\n' "$facts" | awk -F '\t' '$1 == "program" { print $2 }' | programs >&3
    [ ! -d "$1" ] || printf '%s\n' "$(resolved "$1")"
    printf '%s\n' "$facts" |
        awk -F '\t' '$1 ~ /^(part|project|parent|sibling|neighbour|writable|repository|link|inherited-rules)$/ { print $2 }'
    search "$1" -name .htaccess -xtype f -size -500k -print | while IFS= read -r file; do
        # shellcheck disable=SC2094 # only its name is printed
        tell htaccess "$file" < "$file" >&3
        mentioned_paths < "$file" >&3
        grep -aiE '^\s*Auth' "$file" | apache_paths
    done
}
