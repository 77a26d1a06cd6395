# shellcheck shell=sh
# Makes the old server's Apache or nginx hold, forward or serve the requests for one application. See old.sh.
# shellcheck disable=SC2086,SC2153,SC2154 # Lists of names are split on purpose. old.sh sets $home and $own.

# web_files SERVER: prints the paths of a web server's configuration files.
web_files() {
    case $1 in
        apache2) apache2ctl -t -D DUMP_INCLUDES 2> /dev/null | sed -n 's|^[^/]*/|/|p' ;;
        nginx) nginx -T 2> /dev/null | sed -n 's/^# configuration file \(.*\):$/\1/p' ;;
    esac
}

# check_web SERVER: fails if the web server could not reload its configuration.
check_web() {
    case $1 in apache2) apache2ctl -t ;; nginx) nginx -t ;; esac || fail "the configuration of $1 has errors"
}

# Enables the Apache modules for forwarding, and notes the new links for `finish`.
enable_modules() {
    before=$(find "$ROOT/etc/apache2/mods-enabled" -mindepth 1)
    a2enmod -q rewrite proxy_http headers > /dev/null
    find "$ROOT/etc/apache2/mods-enabled" -mindepth 1 | grep -vxF "$before" >> "$home/modules" || true
}

# add_include LINE: a filter that puts the line first in each of the application's sites. It skips a site that only
# redirects to HTTPS.
add_include() {
    awk -v names=" $(echo "$NAMES" | tr '\n' ' ')" -v line="$1" '
        function flush() {
            printf "%s%s%s", head, named && !included && (secure || !redirects) ? "    " line "\n" : "", rest
            head = rest = ""
            named = included = secure = redirects = 0
        }
        { text = tolower($0); sub(/#.*/, "", text) }
        text ~ /^[ \t]*(<virtualhost|server[ \t]*[{][ \t\r]*$)/ { flush(); head = $0 "\n"; next }
        { rest = rest $0 "\n" }
        index($0, line) { included = 1 }
        text ~ /ssl_?certificate/ { secure = 1 }
        text ~ /(redirect[a-z0-9 \t]* "?\/"? |rewriterule .*|return 30. )[ \t"]*https:\/\/[%$]/ { redirects = 1 }
        text ~ /redirect[a-z0-9 \t]* "?\/"? +"?https:/ { redirects = 1 }
        head && text ~ /^[ \t]*server_?(name|alias)/ {
            for (n = split(text, words, /[ \t\r;:"]+/); n; n--)
                if (words[n] && index(names, " " words[n] " ")) named = 1
        }
        END { flush() }'
}

# Makes each of the application's sites include the file that `web` writes.
hook() {
    for server in $WEB; do
        check_web $server
        case $server in
            apache2) enable_modules; line="IncludeOptional $own.apache2*" ;;
            nginx) line="include $own.nginx*;" ;;
        esac
        files=$(web_files $server)
        echo "$files" | xargs -rd '\n' grep -lFi "$NAMES" | while IFS= read -r site; do
            rewrite "$site" add_include "$line"
        done
        echo "$files" | xargs -rd '\n' cat | grep -qF "$line" ||
            fail "$server has no site for $APP that can forward requests." \
                "Add \`$line\` as the first line of the site's configuration block."
        check_web $server
    done
}

# web_rules SERVER hold|try|forward|serve: `try` holds all requests except those with Trivet's own user agent.
web_rules() {
    # A default site receives requests for any name, and must not pass on those for the estate's private names.
    names="^($(echo $NAMES | sed 's/\./[.]/g; s/ /|/g'))(:[0-9]+)?$"
    case $1-$2 in
        apache2-hold) printf '%s\n' 'RewriteEngine On' 'RewriteRule ^ - [R=503,L]' ;;
        nginx-hold) echo 'return 503;' ;;
        apache2-try)
            printf '%s\n' 'RewriteEngine On' "RewriteCond %{HTTP_USER_AGENT} !$AGENT" 'RewriteRule ^ - [R=503,L]' ;;
        nginx-try) echo "if (\$http_user_agent !~ $AGENT) { return 503; }" ;;
        apache2-forward)
            printf '%s\n' 'RewriteEngine On' "RewriteCond %{HTTP_HOST} !$names [NC]" 'RewriteRule ^ - [R=404,L]' \
                'RewriteRule ^ - [L]' 'ProxyPreserveHost On' 'RequestHeader unset X-Forwarded-For' \
                'RequestHeader unset X-Forwarded-Host' 'RequestHeader set X-Forwarded-Proto expr=%{REQUEST_SCHEME}' \
                'ProxyPass / http://127.0.0.1:9780/ nocanon retry=0 disablereuse=On upgrade=websocket' ;;
        nginx-forward)
            # shellcheck disable=SC2016 # nginx expands these variables.
            printf '%s\n' "if (\$host !~ \"$names\") { return 404; }" 'error_page 418 = @trivet; return 418;' \
                'location @trivet { proxy_pass http://127.0.0.1:9780; proxy_http_version 1.1;' \
                'proxy_set_header Host $host; proxy_set_header X-Forwarded-Host $host;' \
                'proxy_set_header X-Forwarded-For $remote_addr; proxy_set_header X-Forwarded-Proto $scheme;' \
                'proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection $http_connection; }' ;;
    esac
}

# reload_web SERVER: reloads, and gives the requests that use the previous configuration five seconds to finish.
reload_web() {
    workers=$(pgrep -d, -P "$(systemctl show -p MainPID --value $1)" -x $1 || true)
    systemctl reload-or-restart $1
    left=50
    while [ $((left -= 1)) -gt 0 ] && ps -o stat= -p "${workers:-0}" 2> /dev/null | grep -qv Z; do sleep 0.1; done
}

# web hold|try|forward|serve
web() {
    for server in $WEB; do
        web_rules $server $1 > "$own.$server"
        sync "$own.$server"
        reload_web $server
    done
}
