# shellcheck shell=sh disable=SC2034 # The other inventory-*.sh files use some of the variables.
# Reads an old server, as root, and changes nothing there.
# Each line of the output is a record: its kind, its name and its content in base64, separated by tabs.
export PATH="$PATH:/usr/sbin:/sbin" LANGUAGE=C # Translated messages could not be parsed.

# tell KIND NAME: prints the input as a record.
tell() { printf '%s\t%s\t%s\n' "$1" "$2" "$(head -c 8000000 | base64 | tr -d '\n')"; }
has() { command -v "$1" > /dev/null; }
# Prints the program and port of each TCP listener.
listeners() { ss -Hltnp | sed -nE 's/.*:([0-9]+) .*users:\(\("([^"]*)".*/\2 \1/p' | sort -u; }
tab=$(printf '\t')
# The users as which web servers run a site's code. `sites` adds those of the configuration.
web_users=www-data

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
    each -f '{{range .Mounts}}{{println .Source}}{{end}}' | grep ^/ | sort -u | while IFS= read -r place; do
        if [ ! -d "$place" ] || is_general "$place"; then continue; fi
        found=$(settings_files "$place")
        printf '%s\n' "$found" | tell settings "$place"
        printf '%s\n' "$found" | paths
    done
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
    web_users=$({ printf '%s\n' "$apache"; cat /etc/php/*/fpm/pool.d/*.conf; echo user www-data; } |
        sed -nE 's/^\s*(user|assignuserid|suexecusergroup)[ \t="]+([a-z_][a-z0-9_.-]*).*/\2/Ip' | sort -u)
    { printf '%s\n' "$apache" | apache_paths; nginx -T | nginx_paths; } | site_paths
}

## The whole server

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
    listeners | tell host ports
    grep -lx moved /etc/trivet-moving/*.state | sed 's|.*/||; s/[.]state$//' | tell host moved
    for file in /etc/letsencrypt/live/*/cert.pem; do
        [ ! -e "$file" ] || openssl x509 -noout -enddate -in "$file" | cut -d= -f2 | tell certificate "$(basename "${file%/*}")"
    done
    crontabs
    units
    processes | tell host processes
    logins
    if has pg_lsclusters; then postgres_clusters; fi
    if has docker; then containers; container_details; fi
    sites
    only_databases
}
