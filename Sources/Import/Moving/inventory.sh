# shellcheck shell=sh
# Reads an old server, as root, and changes nothing there.
# Each line of the output is a record: its kind, its name and its content in base64, separated by tabs.
PATH=$PATH:/usr/sbin:/sbin

# tell KIND NAME: prints the input as a record.
tell() { printf '%s\t%s\t%s\n' "$1" "$2" "$(head -c 8000000 | base64 | tr -d '\n')"; }
has() { command -v "$1" > /dev/null; }

# Reads paths from the input. Reports the kilobytes and file count of each directory, and the content of each small file.
paths() {
    sort -u | while IFS= read -r path; do
        case $path in / | /proc* | /sys* | /dev* | /run* | /var/run*) continue ;; esac
        if [ -d "$path" ]; then
            echo "$(du -sxk "$path/" | cut -f1) $(find "$path/" -xdev | wc -l)" | tell directory "$path"
        elif [ -f "$path" ] && [ "$(wc -c < "$path")" -lt 500000 ]; then
            # shellcheck disable=SC2094 # only its name is printed
            tell file "$path" < "$path"
        fi
    done
}

containers() {
    each() { docker ps -aq | xargs -r docker inspect "$@"; }
    each | tell docker containers
    each -f '{{.Image}}' | sort -u | xargs -r docker image inspect | tell docker images
    each -f '{{range .Mounts}}{{println .Source}}{{end}}' | paths
    each -f '{{index .Config.Labels "com.docker.compose.project.config_files"}}' | tr , '\n' | paths
    each -f '{{index .Config.Labels "com.docker.compose.project.working_dir"}}' | grep ^/ | while IFS= read -r place; do
        find "$place" -maxdepth 1 -type f \( -name '*.env' -o -name '*.y*ml' \)
    done | paths
    # Portainer keeps the files of its stacks in its volume.
    each -f '{{range .Mounts}}{{println .Source}}{{end}}' | grep -i portainer | while IFS= read -r place; do find "$place/compose" -maxdepth 3 -type f; done | paths
    docker service ls -q | xargs -r docker service inspect | tell docker services
    docker config ls -q | xargs -r docker config inspect | tell docker configs
    # Only a running task shows a Swarm's secrets.
    each -f '{{.State.Pid}} {{index .Config.Labels "com.docker.swarm.service.name"}}' | while read -r process service; do
        for secret in "/proc/$process/root/run/secrets/"*; do
            [ -z "$service" ] || [ -L "$secret" ] || [ ! -f "$secret" ] || tell secret "$service/${secret##*/}" < "$secret"
        done
    done
}

# shellcheck disable=SC2016 # the inner shell expands its argument
container_details() {
    docker volume ls -q | xargs -r docker volume inspect | tell docker volumes
    # Swarm tasks on other nodes may use paths on shared storage, and a volume may only bind another directory.
    sources=$(
        docker service ls -q | xargs -r docker service inspect -f '{{range .Spec.TaskTemplate.ContainerSpec.Mounts}}{{println .Source}}{{with .VolumeOptions}}{{with .DriverConfig}}{{println (index .Options "device")}}{{end}}{{end}}{{end}}'
        docker volume ls -q | xargs -r docker volume inspect -f '{{index .Options "device"}}'
    )
    printf '%s\n' "$sources" | grep ^/ | paths
    printf '%s\n' "$sources" | grep ^/ | sort -u | while IFS= read -r path; do findmnt -no FSTYPE -T "$path" | tell filesystem "$path"; done
    # The containerd image store gives a digest to images that were built locally, too. Only the registry can tell them apart.
    docker ps -q | xargs -r docker inspect -f '{{.Image}}' | sort -u | while read -r id; do
        docker image inspect -f '{{range .RepoDigests}}{{println .}}{{end}}' "$id" | grep -F "@$id"
    done | xargs -r -n 1 -P 4 sh -c '! timeout 30 docker manifest inspect "$1" > /dev/null || echo "$1"' sh | tell docker published
    docker ps --format '{{.Names}}' | while read -r name; do docker diff "$name" | sed -n 's/^[AC] //p' | tell changed "$name"; done
    grep -ls '^Exec.*docker' /etc/systemd/system/*.wants/*.service | while IFS= read -r unit; do
        grep -E '^(Exec|WorkingDirectory)' "$unit" | tell docker-unit "${unit##*/}"
    done
}

## The files of sites. PathFact.swift explains the facts.

# fact KIND: prints each line of the input as a fact of that kind.
fact() { awk -v kind="$1" 'NF { print kind "\t" $0 }'; }
package_of() { dpkg -S "$1" | sed -n '/^diversion /d; s/[:,].*//p' | head -n 1; }
normalise() { sort -u | grep '^/' | xargs -r -d '\n' realpath -ms --; }

# Succeeds for a directory that holds unrelated things, and so does not belong to one site.
is_general() {
    case $1 in
        /home/*/*) return 1 ;;
        '' | /home/* | /var/www | /var/www/html | /var/www/vhosts | /srv | /srv/www | /opt | /mnt | /media) ;;
        *) is_system "$1" ;;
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
        -o -iname 'db*.php' -o -iname 'database.*' -o -name '.env*' -o -iname '*conf*.p[lm]' -o -iname '*conf*.in[ci]' \
        \) -printf '%d %p\n' | sort -n | head -n 30 | cut -d' ' -f2-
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

# Finds the code and settings that a site keeps above its document root.
parent_facts() {
    parent=${1%/*}
    [ -n "$parent" ] && ! is_system "$parent" || return 0
    [ ! -e "$parent/composer.json" ] || printf 'project\t%s\n' "$parent"
    {
        [ ! -e "$1/wp-load.php" ] || [ -e "$1/wp-config.php" ] || echo wp-config.php
        search "$1" -maxdepth 1 -type f \( -name '*.php' -o -name '*.pl' -o -name '*.cgi' \) -exec grep -ahoE \
            "(['\"]/?\.\.|dirname\( *__DIR__ *\) *\. *['\"])/\.?[A-Za-z0-9_][A-Za-z0-9_.-]*" {} + | sed 's|.*/||'
    } | sort -u | while read -r name; do
        if [ ! -e "$parent/$name" ] || [ "$parent/$name" = "$1" ]; then continue; fi
        printf 'sibling\t%s\n' "$parent/$name"
        is_general "$parent" || printf 'parent\t%s\n' "$parent"
    done
}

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
            printf 'indirect-link\t%s\t%s\n' "$(realpath "$link" | tr -d '[:cntrl:]')" "$link"
        fi
    done
}

code_facts() {
    search "$1" -type f \( -name '*.ph[pt]*' -o -name '*.p[ly]' -o -path '*cgi*' \) -print -quit | fact code
    search "$1" -type f -perm -100 \( -name '*.cgi' -o -path '*/cgi*/*' \) \
        -exec grep -lIE '^#!.*(python|ruby|node|tclsh|lua)' {} + | head -n 1 | fact foreign-script
    pattern="['\"]/((srv|opt|home|mnt|media|data|var)/[A-Za-z0-9_./-]+|etc/[A-Za-z0-9_./-]+\.(php|in[ci]|pl|co?nf))"
    settings_files "$1" | while IFS= read -r file; do
        grep -avE '^\s*(#|//|/?\*)' "$file" | grep -aoE "$pattern" | cut -c2- | normalise | while read -r target; do
            [ ! -e "$target" ] || is_general "$target" || printf 'mention\t%s\t%s\n' "$target" "$file"
        done
    done
}

real_path() { printf 'real\t%s\n' "$(realpath "$1" | tr -d '[:cntrl:]')"; }

path_facts() {
    real_path "$1"
    ! is_system "$1" || return 0
    package_facts "$1"
    [ -d "$1" ] || return 0
    parent_facts "$1"
    inherited_rules "$1"
    link_facts "$1"
    code_facts "$1"
}

# Reports which of the absolute paths in a configuration text exist.
mentioned_paths() {
    tr -s " \t\"'=:;|" '\n' | sed 's/[$%].*//' | normalise | while read -r path; do
        [ ! -e "$path" ] || tell exists "$path" < /dev/null
    done
}

# Reports each path of the input, and every path that those depend on.
site_paths() {
    pending=$(normalise) seen=
    while [ -n "$pending" ]; do
        seen=$(printf '%s\n' "$seen" "$pending")
        # Records go to descriptor 3, and the paths for the next round to the standard output.
        pending=$(printf '%s\n' "$pending" | while IFS= read -r path; do site_path "$path" < /dev/null; done | normalise)
        pending=$(printf '%s\n' "$seen" - "$pending" | awk '!known[$0]++ && new; $0 == "-" { new = 1 }')
    done 3>&1
}

site_path() {
    [ -e "$1" ] || return 0
    facts=$(path_facts "$1")
    printf '%s\n' "$facts" | tell path "$1" >&3
    ! is_system "$1" || return 0
    { printf '%s\n' "$1"; [ ! -d "$1" ] || settings_files "$1"; } | paths >&3
    printf '%s\n' "$facts" | awk -F '\t' '$1 ~ /^(part|project|parent|sibling|link|inherited-rules)$/ { print $2 }'
    search "$1" -name .htaccess -xtype f -size -500k -print | while IFS= read -r file; do
        # shellcheck disable=SC2094 # only its name is printed
        tell htaccess "$file" < "$file" >&3
        mentioned_paths < "$file" >&3
        grep -aiE '^\s*Auth' "$file" | apache_paths
    done
}

## Web servers

# Prints the files and directories that the Apache directives of the input need.
apache_paths() {
    grep -aiE '^\s*(DocumentRoot|(Script)?Alias(Match)?|Auth(User|Group)File|TypesConfig|MIMEMagicFile|RewriteMap)\s' |
        sed -E "s/\s+$//; s/.*\s[\"']([^\"']*)[\"']$|.*\s(\S*[^\"'])$/\1\2/; s/^(txt|rnd)://" |
        sed -E 's,/[^/$]*[$].*,,; s,^[^/],/etc/apache2/&,'
}

nginx_paths() {
    sed 's/#.*//' | grep -aoE "\b(root|alias|auth_basic_user_file)\s+[\"']?[^\"';]+" |
        sed -E "s/^\S+\s+[\"']?//; s/\s+$//" | sed -E 's,/[^/$]*[$].*,,; s,^[^/],/etc/nginx/&,'
}

# mod_info prints the configuration as Apache understands it. The module is loaded for this one call only.
apache_configuration() {
    apache2ctl -t -D DUMP_CONFIG -c 'LoadModule info_module /usr/lib/apache2/modules/mod_info.so'
}

# Prints the name, file and package of each loaded module, in the order of loading.
apache_modules() {
    loads=$(apache2ctl -t -D DUMP_INCLUDES | sed -n 's|^[^/]*/|/|p' | xargs -r -d '\n' grep -hi '^\s*LoadModule')
    standard=$(dpkg -L apache2-bin)
    apache2ctl -M | awk '$2 == "(shared)" { print $1 }' | while read -r name; do
        file=$(echo "$loads" | tr -d '"\r' | awk -v name="$name" '$2 == name { print $3; exit }')
        case $standard in
            *"$file"*) echo "$name $file apache2" ;;
            *) echo "$name $file $(package_of "$file")" ;;
        esac
    done
}

apache_details() {
    apache_modules | tell web modules
    env -i sh -c '. /etc/apache2/envvars; env' | grep -vE '^(APACHE_[A-Z_]*|PWD|SHLVL|_)=' | tell web environment
}

# Reports the settings of each PHP version and server API. The image's packages load the extensions themselves.
php_details() {
    for file in /etc/php/*/*/php.ini; do
        [ -f "$file" ] || continue
        place=${file%/php.ini}
        settings=$(grep -ahvE '^\s*(;|$|(zend_)?extension\s*=)' "$file" "$place"/conf.d/*.ini)
        printf '%s\n' "$settings" | tell php-ini "${place#/etc/php/}"
        printf '%s\n' "$settings" | mentioned_paths
    done
    printf '%s\n' /etc/php/*/fpm/pool.d/*.conf | paths
    for socket in /run/php/*.sock; do readlink -f "$socket" | tell socket "$socket"; done
    readlink /etc/alternatives/php | tell web php-command
}

# Prints the PHP extensions and Perl modules that were installed without a package, for example by PECL or CPAN.
unpackaged_libraries() {
    {
        find /usr/lib/php -name '*.so'
        sed -nE 's,^\s*(zend_)?extension\s*=\s*"?(/[^" ]*).*,\2,p' /etc/php/*/*/php.ini /etc/php/*/*/conf.d/*.ini
    } | sort -u | LC_ALL=C xargs -r dpkg -S 2>&1 | sed -n 's/.*no path found matching pattern //p'
    find /usr/local/share/perl /usr/local/lib/*/perl /usr/local/lib/site_perl -name '*.pm' | head -n 10
}

web_packages() {
    dpkg-query -Wf '${db:Status-Abbrev} ${Package} ${Version}\n' apache2 'apache2-suexec-*' 'libapache2-m*' 'nginx*' \
        'libnginx-mod-*' 'php*' 'libphp-*' 'libjs-*' 'lib*-perl' | awk '$1 ~ /^.i/ { print $2, $3 }'
}

# Prints each package with the origin of a repository that has it. Without APT's lists, only Sury's are recognised.
package_origins() {
    {
        # shellcheck disable=SC2016 # APT's own variables
        apt-get indextargets --format 'index | $(ORIGIN) | $(DESCRIPTION)'
        web_packages | cut -d' ' -f1 | xargs apt-cache madison dpkg | sed 's/^ */offer | /'
        web_packages | sed 's/ / | /; s/^/installed | /'
    } | awk -F ' +[|] +' '
        $1 == "index" { origin[$3] = $2 }
        $1 == "offer" && $4 ~ /Packages$/ && from[$2] !~ /^(Debian|Ubuntu)$/ { from[$2] = origin[$4] }
        $1 == "installed" {
            if ($3 ~ /sury|[+]0~20.*gbp/) print $2, "deb.sury.org"
            else if (from["dpkg"] ~ /^(Debian|Ubuntu)$/) print $2, (from[$2] == "" ? "local" : from[$2])
        }'
}

sites() {
    apache=
    # Installing PHP often brings an Apache that never runs, because nginx has its ports.
    if has apache2ctl && { systemctl is-active -q apache2 || ! systemctl is-active -q nginx; }; then
        apache=$(apache_configuration) || tell web apache-fault < /dev/null
        printf '%s\n' "$apache" | tell web apache
        printf '%s\n' "$apache" | grep -av '^\s*#' | mentioned_paths
        apache_details
    fi
    nginx -T | tell web nginx
    php_details
    web_packages | cut -d' ' -f1 | tell web packages
    package_origins | tell web origins
    unpackaged_libraries | tell web unpackaged
    { printf '%s\n' "$apache" | apache_paths; nginx -T | nginx_paths; } | site_paths
}

## The whole server

# Reports the scripts that cron runs and that belong to no package.
# shellcheck disable=SC2094 # only the file's name is printed
cron_scripts() {
    for file in /etc/cron.hourly/* /etc/cron.daily/* /etc/cron.weekly/* /etc/cron.monthly/*; do
        [ ! -x "$file" ] || dpkg -S "$file" > /dev/null || tell cron-script "$file" < "$file"
    done
    grep -hv '^\s*#' /etc/crontab /etc/cron.d/* /var/spool/cron/crontabs/* | grep -oE '/[A-Za-z0-9_./+-]+' | sort -u |
        while read -r file; do
            if [ ! -f "$file" ] || [ "$(head -c 2 "$file")" != '#!' ]; then continue; fi
            dpkg -S "$file" > /dev/null || head -c 100000 "$file" | tell cron-script "$file"
        done
}

only_databases() {
    databases | tell sql all
    tell end '' < /dev/null
}

everything() {
    exec 2> /dev/null
    (. /etc/os-release; echo "$ID:${VERSION_CODENAME:-}") | tell host release
    { readlink /etc/localtime || cat /etc/timezone; } | sed 's|.*zoneinfo/||' | tell host zone
    grep '^[a-z]' /etc/locale.gen | tell host locales
    getent passwd | cut -d: -f1,3,4 | tell host users
    getent group | cut -d: -f1,3,4 | tell host groups
    ip -4 -o address | awk '{ sub("/.*", "", $4); print $4 }' | tell host addresses
    ss -Hltnp | sed -nE 's/.*:([0-9]+) .*users:\(\("([^"]*)".*/\2 \1/p' | sort -u | tell host ports
    find /etc/systemd/system -maxdepth 1 -type f -name '*.timer' -printf '%f\n' | tell host timers
    for file in /etc/letsencrypt/live/*/cert.pem; do
        [ ! -e "$file" ] || openssl x509 -noout -enddate -in "$file" | cut -d= -f2 | tell certificate "$(basename "${file%/*}")"
    done
    for file in /etc/crontab /etc/cron.d/* /var/spool/cron/crontabs/*; do
        # shellcheck disable=SC2094 # only its name is printed
        [ ! -f "$file" ] || dpkg -S "$file" | grep -q /cron.d/ || tell cron "$file" < "$file"
    done
    cron_scripts
    if has docker; then containers; container_details; fi
    sites
    only_databases
}
