# shellcheck shell=sh disable=SC2094,SC2154 # `tell` only prints a file's name. Other files set $tab and $hooks.
# Reports everything besides the web server that can write to a site's data: scheduled commands, services, processes and
# logins. It uses the functions of inventory.sh.

## Programs

# shellcheck disable=SC2016
process_functions='(^|[^>:$_[:alnum:]])(exec|system|shell_exec|passthru|popen|proc_open|subprocess\.\w+|qx)'
# Matches the code that starts another program, in PHP, Perl and Python, and the first line of a shell script.
starts_processes=$process_functions' *[({/]|(\$\w+ *=|print|echo) *`|^#!.*sh$'

# Reads shell code, and prints the first word of each command.
shell_commands() {
    prefixes='if|then|else|elif|do|while|until|!|[{]|exec|nice|ionice|nohup|timeout|env|xargs|time|[-0-9]\S*|\w+=\S*'
    sed -E "/^\s*#/d; s/'[^']*'//g; s/\"[^\"\$\`]*\"//g" | tr ';|&(`' '\n' |
        sed -E ":next; s/^\s*($prefixes)\s+//; tnext" | awk '{ print $1 }'
}

# called_programs FILE…: prints the words by which scripts may call programs. A Python module has the prefix `python:`.
called_programs() {
    for script; do
        interpreter=$(sed -nE '1s,^#! *(/usr/bin/env +(-S +)?)?(\S*/)?(\S+).*,\4,p' "$script")
        echo "$interpreter"
        grep -aoE '(^|[^A-Za-z0-9_./-])(/usr(/local)?)?/s?bin/[A-Za-z0-9_.+-]+' "$script" | sed 's|.*/||'
        case $interpreter:$script in
            sh:* | bash:* | dash:* | :*.sh) shell_commands < "$script" ;;
            python*:* | :*.py) sed -nE 's/^(import|from) +(\w+).*/python:\2/p' "$script" ;;
        esac
        grep -aoE "($process_functions) *[(] *['\"][a-z][a-z0-9_.+-]*" "$script" | sed "s/.*['\"]//"
        # In other languages, a command line is a string that starts with a word and goes on with an argument.
        ! grep -aqE "$starts_processes" "$script" ||
            grep -aoE "(['\"\`]|qx.)[a-z][a-z0-9_.+-]*( +[-\$/{%'\"]|['\"] *, *['\"]-)" "$script" |
            sed -E 's/^(qx)?.([a-z0-9_.+-]+).*/\2/'
    done | grep -aE '^(python:)?[A-Za-z0-9][A-Za-z0-9_.+-]*$' | sort -u
}

# Prints the names of the installed programs that the code in a directory calls, itself or through its shell scripts.
site_programs() {
    search "$1" \( -name vendor -o -name node_modules -o -name .git \) -prune -o -type f -size -500k \
        \( -name '*.php' -o -name '*.p[lmy]' -o -name '*.cgi' -o -path '*/cgi*/*' \) \
        -exec grep -lIE "$starts_processes" {} + | head -n 500 | while IFS= read -r file; do
        printf '%s\n' "$file"
        grep -aoE '[A-Za-z0-9_-]+[.]sh\b' "$file" | sort -u | head -n 5 | while read -r name; do
            search "$1" -maxdepth 4 -type f -name "$name" -print
        done
    done | while IFS= read -r file; do called_programs "$file"; done |
        sort -u | while read -r name; do [ -z "$(program_file "$name")" ] || echo "$name"; done
}

program_file() {
    case $1 in
        python:*) set -- /usr/local/lib/python3*/dist-packages/"${1#*:}" /usr/lib/python3/dist-packages/"${1#*:}" ;;
        *) set -- "/usr/local/bin/$1" "/usr/local/sbin/$1" "/usr/bin/$1" "/usr/sbin/$1" "/bin/$1" "/sbin/$1" ;;
    esac
    for candidate; do
        for found in "$candidate" "$candidate.py"; do [ ! -e "$found" ] || { printf '%s\n' "$found"; return; }; done
    done
}

# Reads names, and reports the package of each that is a program, with its priority. It is empty if there is none.
programs() {
    grep -aE '^(python:)?[A-Za-z0-9][A-Za-z0-9_.+-]*$' | sort -u | while read -r name; do
        file=$(program_file "$name")
        [ -n "$file" ] || continue
        package=$(package_of "$file")
        [ -n "$package" ] || package=$(package_of "$(resolved "$file")")
        { [ -z "$package" ] || dpkg-query -Wf '${Package} ${Priority}\n' "$package"; } | tell program "$name"
    done
}

## Scheduled commands and services

# named_files DIRECTORY: reads commands, and prints the files that they name. A relative name is tried in that directory,
# and in each directory that the commands name.
named_files() (
    words=$(grep -av '^\s*#' | tr -s " \t\"'=;|&<>()\`" '\n' | sed -E "s,^-/,/,; s,^(~|\\\$HOME|%h)/,$1/," |
        sed -E 's,^[$][{]?\w+[}]?/,./,' |
        grep -aE '^[A-Za-z0-9_./+@-]+$' | grep -a '[./]' | sort -u | head -n 500)
    for base in "$1" $words; do
        case $base in /*) [ -d "$base" ] || continue ;; *) continue ;; esac
        for word in $words; do
            # The rest of `$(dirname "$0")/lib.sh` looks like an absolute path.
            case $word in /*) [ -e "$word" ] || word=$base$word ;; *) word=$base/$word ;; esac
            [ ! -f "$word" ] || printf '%s\n' "$word"
        done
    done | normalise | sort -u
)

# Succeeds for a small script or settings file that belongs to no package.
is_own_script() {
    [ "$(wc -c < "$1")" -lt 100000 ] && grep -qI . "$1" || return 1
    case $1 in
        /proc/* | /sys/* | /etc/mysql/* | /etc/resolv.conf | /etc/nsswitch.conf) return 1 ;;
        *.sh | *.php | *.p[ly] | *.rb | *.conf | *.cnf | *.cfg | *.ini | *env | *.y*ml | *.toml | /etc/default/*) ;;
        *) [ "$(head -c 2 "$1")" = '#!' ] || return 1 ;;
    esac
    [ -z "$(package_of "$1")" ]
}

# script FILE DEPTH: reports a script with its owner and the programs that it calls, and then the scripts that it names.
script() (
    tell cron-script "$1" < "$1"
    permissions=$(stat -Lc '%u %g %a' "$1")
    # In a container, the directories above the file would no longer protect it.
    ! is_denied nobody "$1" || permissions=${permissions%?}0
    echo "$permissions" | tell access "$1"
    called_programs "$1" | tell calls "$1"
    called_programs "$1" | programs
    mentioned_paths < "$1"
    named_files "${1%/*}" < "$1" | tell named "$1"
    [ "$2" = 0 ] || named_files "${1%/*}" < "$1" | scripts $(($2 - 1))
)

scripts() { while IFS= read -r file; do ! is_own_script "$file" || script "$file" "$1" < /dev/null; done; }

# commands HOME: reads commands, and reports the programs and scripts that they use.
commands() (
    text=$(grep -av '^\s*#')
    printf '%s\n' "$text" | tr -s " \t\"'=;|&<>()\`" '\n' | sed -E 's,^-?(/usr(/local)?)?/s?bin/,,' | programs
    printf '%s\n' "$text" | named_files "$1" | scripts 2
)

home_of() { getent passwd "$1" | cut -d: -f6 | grep -x '/[A-Za-z0-9_./-]*' || echo /; }

crontabs() {
    for file in /etc/crontab /etc/cron.d/* /var/spool/cron/crontabs/*; do
        [ -f "$file" ] || continue
        if dpkg -S "$file" | grep -q /cron.d/; then
            awk '/^[0-9*]/ { print $6 } /^@/ { print $2 }' "$file" | tell packaged-cron "$file"
            continue
        fi
        tell cron "$file" < "$file"
        commands "$(home_of "${file##*/}")" < "$file"
    done
    for file in /etc/cron.hourly/* /etc/cron.daily/* /etc/cron.weekly/* /etc/cron.monthly/*; do
        [ ! -x "$file" ] || dpkg -S "$file" > /dev/null || script "$file" 2
    done
}

unit() (
    state=$(systemctl show -p FragmentPath,Unit,TimersCalendar,TimersMonotonic,Transient -- "$1")
    case $state in *Transient=yes*) exit 0 ;; esac
    package=$(package_of "$(printf '%s\n' "$state" | sed -n 's/^FragmentPath=//p')")
    printf '%s\n' "$state" "Package=$package" | tell unit-state "$1"
    systemctl cat -- "$1" | tell unit "$1"
    [ -n "$package" ] || systemctl cat -- "$1" | grep -aE '^\s*(Exec|WorkingDirectory)' | commands /
    systemctl cat -- "$1" | sed -nE 's/^\s*EnvironmentFile\s*=\s*-?//p' | while read -r file; do
        [ ! -f "$file" ] || tell environment "$file" < "$file"
    done
    printf '%s\n' "$state" | sed -n 's/^Unit=\(.*[.]service\)$/\1/p' | while read -r started; do unit "$started"; done
)

# Reports the timers that wait, and the services that run or restart.
units() {
    {
        systemctl list-units --plain --no-legend --type=timer --state=active
        systemctl list-units --plain --no-legend --type=service --state=running,auto-restart
    } | while read -r name _; do unit "$name" < /dev/null; done
}

## Processes

database_clients() {
    ss -Htnp state established '( dport = :3306 )' | grep -o 'pid=[0-9]*'
    ss -Hxp | awk '
        $5 ~ /mysqld?[.]sock$/ { client[$8] }
        { owner[$6] = $0 }
        END { for (socket in client) print owner[socket] }' | grep -o 'pid=[0-9]*'
}

# Prints how each process uses which path, with its unit, user and name. OldProcess.swift explains the uses.
processes() (
    clients=" $(database_clients | tr '\n' ' ')"
    for process in /proc/[0-9]*; do
        [ -e "$process/exe" ] || continue
        # With cgroup v1, the line for v2 may name no unit.
        unit=$({ grep name=systemd "$process/cgroup" || grep ^0:: "$process/cgroup"; } | head -n 1)
        case $unit in
            *docker* | */apache2.service | */nginx.service | */php*-fpm.service | */cron.service) continue ;;
            */mariadb.service | */mysql.service) continue ;;
        esac
        who=$(printf '%s\n' "${unit##*/}" "$(stat -c %U "$process")" "$(tr -d '[:cntrl:]' < "$process/comm")" | tr '\n' '\t')
        {
            find "$process/fd" -type l -perm -200 -lname '/*' ! -lname '*[[:cntrl:]]*' -printf 'writes\t%l\n'
            find "$process/cwd" -maxdepth 0 ! -lname '*[[:cntrl:]]*' -printf 'directory\t%l\n'
            tr -d '\n\t' < "$process/cmdline" | tr '\0' '\n' | grep -a ^/ | while IFS= read -r path; do
                [ ! -e "$path" ] || printf 'argument\t%s\n' "$path"
            done
            case $clients in *" pid=${process#/proc/} "*) printf 'database\t-\n' ;; esac
        } | WHO=$who awk '{ print ENVIRON["WHO"] $0 }'
    done | sort -u
)

## Logins

setting() { printf '%s\n' "$sshd_settings" | sed -n "s/^$1 //p" | grep -vx none; }

# is_listed SETTING NAME…: succeeds if a pattern of a list such as AllowUsers matches one of the names.
is_listed() (
    set -f
    patterns=$(setting "$1")
    shift
    for pattern in $patterns; do
        # shellcheck disable=SC2254
        for name; do case $name in ${pattern%@*}) exit 0 ;; esac; done
    done
    exit 1
)

# shellcheck disable=SC2046 # each word is a group
sshd_admits() {
    ! is_listed denyusers "$1" && ! is_listed denygroups $(id -nG "$1") &&
        { [ -z "$(setting allowusers)" ] || is_listed allowusers "$1"; } &&
        { [ -z "$(setting allowgroups)" ] || is_listed allowgroups $(id -nG "$1"); }
}

has_password() { getent shadow "$1" | cut -d: -f2 | grep -q '^[$]'; }

# ssh_ways USER HOME
ssh_ways() {
    if has_password "$1" && [ "$(setting passwordauthentication)" = yes ]; then echo way password; fi
    for file in $(setting authorizedkeysfile | sed "s,%h,$2,g; s,%u,$1,g" | grep . || echo .ssh/authorized_keys); do
        case $file in /*) ;; *) file=$2/$file ;; esac
        grep -asE '(^| )(ssh|ecdsa|sk)-\S+ AAAA' "$file" | grep -v '^\s*#' | sed 's/^/key /'
    done
}

# login USER HOME SHELL: prints the ways in which a user can send files, and the user's limits. Anybody without an
# ordinary shell over SSH is limited to SFTP.
login() (
    sshd_settings=$(sshd -T -C "user=$1,host=device,addr=192.0.2.1")
    if has_password "$1" && ss -Hltn 'sport = :21' | grep -q .; then echo way ftp; fi
    limit=internal-sftp
    if sshd_admits "$1"; then
        case ${3##*/} in
            '' | sh | bash | dash | zsh | fish | ksh | csh | tcsh) ssh_ways "$1" "$2"; limit=$(setting forcecommand) ;;
            nologin | false) ! { setting forcecommand; setting subsystem; } | grep -q internal-sftp || ssh_ways "$1" "$2" ;;
            *) [ -z "$(ssh_ways "$1" "$2")" ] || echo way restricted ;;
        esac
    fi
    [ -z "$limit" ] || echo "command $limit"
    setting chrootdirectory | sed 's/^/chroot /'
)

# Reports the users who can send files, and sets $login_users.
logins() {
    echo "${SUDO_USER:-root}" | tell host operator
    while IFS=: read -r name _ _ _ _ home shell; do
        ways=$(login "$name" "$(home_of "$name")" "$shell" < /dev/null)
        if [ "$name" = root ] || ! printf '%s\n' "$ways" | grep -qE '^(way|key) '; then continue; fi
        printf '%s\n' "home $home" "$ways" | tell login "$name"
        login_users="${login_users:-} $name"
    done << END
$(getent passwd | grep -E '^[a-z_][a-z0-9_.-]*:' | head -n 500)
END
}

# Finds who has recently changed files in a directory, and which users with a login can write there. A directory that is
# open to everybody says nothing about its users.
writer_facts() {
    search "$1" -type f -mtime -3 ! -nouser -printf '%u\t%p\n' | sort -t "$tab" -uk 1,1 | fact recent
    for user in ${login_users:-}; do
        chroot --userspec="$user" / find "$1/" -maxdepth 3 -name '*[[:cntrl:]]*' -prune -o \
            -type d -writable \( ! -perm -002 -o -user "$user" \) -printf "$user\\t%p\\n" -quit | fact uploader
    done
}

# Prints the hooks that Git runs after a push to this server.
push_hooks() {
    for top in /home /srv /opt /var; do
        search "$top" -maxdepth 6 \( -path /var/lib/docker -o -name node_modules \) -prune -o -type f -perm -100 \
            \( -path '*/hooks/post-receive' -o -path '*/hooks/post-update' \) -print
    done
}

# Finds the repositories among $hooks that deploy to a directory, and the programs that they need for that.
repository_facts() {
    printf '%s\n' "$hooks" | grep . | while IFS= read -r hook; do
        repository=${hook%/hooks/*}
        case $repository/ in
            "$1"/*) ;;
            *) cat "$hook" "$repository/config" | grep -aqwF -- "$1" || continue ;;
        esac
        printf 'repository\t%s\nprogram\tgit\n' "$repository"
        called_programs "$hook" | while read -r name; do [ -z "$(program_file "$name")" ] || echo "$name"; done | fact program
    done
}
