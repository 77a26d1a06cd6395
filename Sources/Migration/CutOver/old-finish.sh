# shellcheck shell=sh
# Removes Trivet's changes from the old server for `trivet move --finish`, and prints a line for each one that remains.
# It also handles the files of earlier releases. See old.sh.
# shellcheck disable=SC2154 # old.sh sets $home.

# Prints the applications that have moved, or whose move was interrupted.
stopped_apps() { grep -ls . "$home"/*.state | sed 's|.*/||; s/\.state$//'; }

# hooked_files SERVER: prints the configuration files that include a file of Trivet's.
hooked_files() { web_files "$1" | xargs -rd '\n' grep -lF "$home/" | xargs -rd '\n' readlink -f | sort -u; }

# A filter that removes the include lines of all applications that run on this server.
remove_includes() {
    awk -v home="$home/" -v stopped=" $(stopped_apps | tr '\n' ' ')" '
        NF == 2 && index($2, home) == 1 {
            app = substr($2, length(home) + 1)
            sub(/[.][^.]*$/, "", app)
            if (!index(stopped, " " app " ")) next
        }
        { print }'
}

# finish_web SERVER: a moved site stays closed, because its visitors would otherwise write to an outdated copy.
finish_web() {
    files=$(hooked_files "$1")
    [ -n "$files" ] || return 0
    for app in $(stopped_apps); do [ ! -s "$home/$app.$1" ] || web_rules "$1" hold > "$home/$app.$1"; done
    echo "$files" | while IFS= read -r site; do rewrite "$site" remove_includes; done
    hooked_files "$1" | while IFS= read -r site; do
        echo "$site has a line that makes a moved site respond with HTTP 503." \
            "To remove it, run: sed -i /trivet-moving/d '$site' && systemctl reload $1"
    done
    systemctl try-reload-or-restart "$1"
}

# The modules stay enabled, because other sites may have come to depend on them.
list_modules() {
    if [ -s "$home/modules" ]; then
        echo "Trivet has enabled Apache modules. To disable them once no site needs them," \
            "run: rm $(sort -u "$home/modules" | xargs) && systemctl restart apache2"
    elif [ ! -e "$home/modules" ] && [ -n "$(hooked_files apache2)" ]; then
        echo 'Trivet may have enabled the Apache modules rewrite, proxy, proxy_http and headers.' \
            'Use a2dismod to disable those that no site needs.'
    fi
}

list_stopped() {
    for app in $(stopped_apps); do
        if grep -q moved "$home/$app.state"; then
            echo "$app stays stopped. Its data is outdated, and incomplete if a move back has failed. To start it, run: sh $home/$app.sh start"
        else
            echo "The move of $app was interrupted. To finish or undo it, run on your computer: trivet move $app"
        fi
    done
    sort -u "$home"/*.units 2> /dev/null | while read -r unit _; do
        echo "$unit belongs to a moved application, and is disabled. To enable it, run: systemctl enable --now $unit"
    done
    crontabs | xargs -rd '\n' grep -l '^#moved ' | while IFS= read -r crontab; do
        echo "$crontab has disabled jobs of moved applications. To delete them, run: sed -i '/^#moved /d' '$crontab'"
    done
}

# Removes the condition from each unit that may run. The others stay stopped, because their data is outdated.
finish_units() {
    is_removed=
    for condition in "$ROOT"/etc/systemd/system/*.d/trivet-moving.conf; do
        [ -e "$condition" ] || continue
        unit=$(basename "${condition%/*}" .d)
        if [ -e "$home/$unit.stopped" ]; then
            echo "$unit belongs to a moved application, and cannot start. To allow that, run: rm $condition && systemctl daemon-reload"
        else
            rm "$condition"
            rmdir --ignore-fail-on-non-empty "${condition%/*}"
            is_removed=yes
        fi
    done
    [ -z "$is_removed" ] || systemctl daemon-reload
}

list_kept_files() {
    kept=$ROOT/var/backups/trivet-moving
    [ ! -d "$kept" ] || rmdir "$kept" 2> /dev/null ||
        echo "$kept has the files that a move back has replaced. To delete them, run: rm -r $kept"
}

remove_key() { rewrite "$(authorized_keys)" sed '/ trivet-moving$/d'; }

finish() {
    lock
    has_failed=
    attempt finish_units
    attempt list_stopped
    attempt list_modules
    attempt list_kept_files
    attempt finish_web apache2
    attempt finish_web nginx
    attempt finish_databases
    attempt remove_key
    if [ -n "$has_failed$(stopped_apps)" ]; then
        echo "$home has the files that keep moved applications stopped. To remove it last, run: rm -r $home"
    else
        rm -r "$home"
    fi
    [ -z "$has_failed" ]
}
