# shellcheck shell=bash
# Moves one application between an old server (`there`) and this host of the estate (`here`), as root. FROM and TO are the two, so the way back is
# the same. Names in capitals are given by the caller; lists have an entry a line. A line that begins with `next: ` is what to do about a failure.
set -eEuo pipefail
shopt -s inherit_errexit
home=$MOVING/$OLD unit=trivet-moving-$OLD
# shellcheck disable=SC2153
port=$((20000 + $(cksum <<< "$OLD" | cut -d' ' -f1) % 9000))

say() { echo "$*" 2> /dev/null || true; }
fail() { say "$1"; say "next: $2"; exit 1; } >&2
now() { date +%s%3N; }
# step WORDS COMMAND…
step() {
    local words=$1 begin; shift
    begin=$(now)
    "$@"
    begin=$(($(now) - begin))
    say "$(printf '%4d.%d s  %s' $((begin / 1000)) $((begin % 1000 / 100)) "$words")"
}

# With --binary-mode the client runs no commands of its own, and with --local-infile=0 it sends no files.
batch=(--batch --skip-column-names --binary-mode --local-infile=0 --default-character-set=utf8mb4 --init-command='SET wsrep_sync_wait = 1')

# shellcheck disable=SC2029
there() { ssh -F "$home/config" old "$SUDO sh /etc/trivet-moving/$APP.sh ${*@Q}"; }
here() {
    local login=(--no-defaults --user=root "--socket=$SOCKET" --max-allowed-packet=256M)
    case $1 in
        sql) mariadb "${login[@]}" "${batch[@]}" "${@:2}" ;;
        dump) mariadb-dump "${login[@]}" "${@:2}" ;;
        run) "${@:2}" ;;
    esac
}

key() {
    install -d -m 700 "$home"
    [ -e "$home/key" ] || ssh-keygen -q -t ed25519 -N '' -C trivet-moving -f "$home/key"
    cat "$home/key.pub"
}

# forward UNIT SSH-OPTIONS: keeps a connection to the old server that forwards one port, so no firewall has to open.
forward() {
    ! systemctl is-active -q "$1" || return 0
    printf '%s\n' '[Unit]' "Description=Link to $OLD" 'StartLimitIntervalSec=0' '[Service]' 'Restart=always' 'RestartSec=2' \
        "ExecStart=ssh -F $home/config -N -S none -o ExitOnForwardFailure=yes $2 old" '[Install]' 'WantedBy=multi-user.target' > "/etc/systemd/system/$1.service"
    systemctl daemon-reload
    systemctl enable -q --now "$1"
}

# remove_units SIDE UNIT…: without a reload of systemd, since this happens during the outage.
remove_units() {
    # shellcheck disable=SC2016
    "$1" run sh -c 'cd /etc/systemd/system; for unit; do [ ! -e "$unit" ] || { systemctl stop -q "$unit" && rm -f ./*.wants/"$unit" "$unit"; }; done' sh "${@:2}"
}

# link USER HOST PORT HOST-KEYS
link() {
    echo "$4" > "$home/known_hosts"
    printf '%s\n' "User $1" "HostName $2" "Port $3" "IdentityFile $home/key" "UserKnownHostsFile $home/known_hosts" 'HostKeyAlias old' 'StrictHostKeyChecking yes' \
        'BatchMode yes' 'ConnectTimeout 8' 'ServerAliveInterval 3' 'ServerAliveCountMax 4' 'LogLevel ERROR' 'ControlMaster auto' 'ControlPersist 60' \
        'ControlPath /run/trivet/moving-%C' > "$home/config"
    there run true || fail "this host cannot log in at $2" "allow this host to reach port $3 on the old server"
    forward "$unit" "-R 127.0.0.1:9780:$LISTENER"
}

unlink() {
    [ -z "$(find /etc/mysql -name '99-trivet-follow-*' 2> /dev/null)" ] || fail 'a database is still replicating' 'finish its move, or run `trivet db follow … --stop`'
    remove_units here "$unit.service"
    close_changes there
    close_changes here
    # shellcheck disable=SC2029
    ssh -F "$home/config" old "sed -i '/ trivet-moving$/d' .ssh/authorized_keys" || say "$OLD does not respond: if it comes back, remove the SSH key trivet-moving from it"
    rm -rf "$home"
}

lock() {
    exec 9> /run/trivet/moving.lock
    flock -n 9 || fail 'another move is under way' 'wait for it to finish, then run the same command again'
}

# retry COMMAND…: for about half a minute.
retry() {
    for _ in {1..60}; do ! "$@" 2> /dev/null || return 0; sleep 0.5; done
    return 1
}

mark_forwarded() { install -D /dev/null "$home/stacks/$APP"; }
switch() { mark_forwarded; there switch; }
is_admitted() { [[ $(curl -s --noproxy '*' -m 20 -o /dev/null -w '%{http_code}' -H "Host: $1" "http://$LISTENER/") != @(000|421) ]]; }

# Has the agent admit the stack's names at the edge's listener for old servers, and waits until the old server reaches it.
admit_visitors() {
    [ "$TO" = here ] && [ -n "$NAMES" ] || return 0
    mark_forwarded
    for name in $NAMES; do retry is_admitted "$name" || fail "the edge does not accept forwarded requests for $name" 'run `trivet apply`, then run the same command again'; done
    retry there run bash -c 'exec 3<> /dev/tcp/127.0.0.1/9780 && printf "GET / HTTP/1.0\r\n\r\n" >&3 && read -t 2 <&3' ||
        fail "$OLD cannot reach the estate through SSH" "allow TCP forwarding in its sshd; see journalctl -u $unit"
}

## Databases

owner_of() { awk -v name="$1" '$1 == name { print $2 }' <<< "$OWNERS"; }

# as_owner DATABASE OPTIONS…: a client with the rights of that database alone, for all SQL that the old server has a say in. It talks to this
# host's member directly, and shows the router's certificate, which the account requires.
as_owner() {
    # shellcheck disable=SC2086 # a list of options
    mariadb "--defaults-file=$CLIENTS/$(owner_of "$1").cnf" "--socket=$SOCKET" $CERTIFICATE --max-allowed-packet=256M "${batch[@]}" "${@:2}"
}

# Lets TO reach the MariaDB of FROM, at changes_port. MariaDB takes a connection from root on its socket for its own root, and SSH connects as
# root. The forward therefore ends at a relay whose user has no account in MariaDB.
open_changes() {
    local socket shared='' relay=trivet-relay-$OLD link=trivet-changes-$TO-$OLD
    socket=$("$FROM" sql -e 'SELECT @@socket')
    [[ $socket =~ ^/[-/._a-zA-Z0-9]+$ ]] || fail "MariaDB's socket has an unusual path" 'give it an absolute path without spaces'
    forward "$link" "$([ "$TO" = here ] && echo -L || echo -R) 127.0.0.1:$(changes_port):/run/trivet-relay-$port.sock"
    # The relay's user has a /tmp of its own.
    [[ $socket != ?(/var)/tmp/* ]] || shared=${socket%/*}
    printf '%s\n' '[Socket]' "ListenStream=/run/trivet-relay-$port.sock" 'RemoveOnStop=yes' '[Install]' 'WantedBy=sockets.target' |
        "$FROM" run tee "/etc/systemd/system/$relay.socket" > /dev/null
    printf '%s\n' '[Service]' 'DynamicUser=yes' 'User=trivet-relay' "BindReadOnlyPaths=$shared" "ExecStart=/lib/systemd/systemd-socket-proxyd $socket" |
        "$FROM" run tee "/etc/systemd/system/$relay.service" > /dev/null
    "$FROM" run systemctl enable -q --now "$relay.socket"
    retry "$TO" run bash -c "read -n 1 -t 2 < /dev/tcp/127.0.0.1/$(changes_port)" && return
    close_changes "$TO"
    fail "the two database servers cannot reach each other through SSH" "allow forwarding in the sshd of $OLD; see journalctl -u $link -u $relay on both"
}
changes_port() { [ "$TO" = here ] && echo $port || echo 9781; }

# close_changes SIDE: that side follows no more. The old server may be gone by now.
close_changes() {
    [ -e "/etc/systemd/system/trivet-changes-$1-$OLD.service" ] || return 0
    remove_units here "trivet-changes-$1-$OLD.service"
    remove_units "$([ "$1" = here ] && echo there || echo here)" "trivet-relay-$OLD".{socket,service} || true
}

# slave SIDE DATABASE FIELD
slave() { { "$1" sql --column-names --vertical -e "SHOW SLAVE '$2' STATUS" 2> /dev/null || true; } | sed -nE "s/^ *$3: (.)/\1/p"; }

# unfollow DATABASE SIDE…
unfollow() {
    for side in "${@:2}"; do
        [ -z "$(slave "$side" "$1" Master_Host)" ] || "$side" sql -e "STOP SLAVE '$1'; RESET SLAVE '$1' ALL"
        [ -n "$("$side" sql -e 'SHOW ALL SLAVES STATUS')" ] || close_changes "$side"
        "$side" run rm -f "/etc/mysql/mariadb.conf.d/99-trivet-follow-$1.cnf"
    done
}

# load DATABASE: copies it to TO, and prints the dump's position in the binary log.
load() {
    local name=$1 definer client
    if [ "$TO" = here ]; then
        [ -e "$CLIENTS/$(owner_of "$name").cnf" ] || fail "the estate has no database $name" 'add it under `database.databases`, then run `trivet apply`'
        definer="\`$(owner_of "$name")\`@\`%\`" client=(as_owner "$name")
    else
        definer=$(there sql -e "SELECT CONCAT('\`', user, '\`@\`', host, '\`') FROM mysql.db WHERE '$name' LIKE db AND create_priv = 'Y' ORDER BY user <> '$name' LIMIT 1" | tr -cd '`@%._a-zA-Z0-9-')
        client=(there sql)
    fi
    "$FROM" dump --single-transaction --master-data=2 --skip-add-locks --skip-disable-keys --routines --events --hex-blob --add-drop-database --databases "$name" |
        LC_ALL=C sed -E -e '1{/sandbox/d}' -e "/^-- CHANGE MASTER TO MASTER_LOG_FILE/w $home/position" \
            -e "/^(\/\*!5|CREATE DEFINER)/s/DEFINER=\`[^\`]*\`@\`[^\`]*\`/DEFINER=${definer:-CURRENT_USER}/" | "${client[@]}" > /dev/null ||
        fail "the dump of $name did not load" "fix the error above, then run the same command again. In the estate, a dump may touch only its own database."
    # The position becomes part of a statement that root runs.
    LC_ALL=C sed -nE "1s/^-- CHANGE MASTER TO (MASTER_LOG_FILE='[-._a-zA-Z0-9]+', MASTER_LOG_POS=[0-9]+);$/\1/p" "$home/position" | grep . ||
        fail "the dump of $name has no valid position in the binary log" "stop the application, and use \`trivet db load $name\`"
}

# TO gets a dump, and from then on all changes.
follow() {
    local name=$1 password place
    # Else the new dump would come back, and drop its own source.
    unfollow "$name" "$FROM"
    if [ "$(slave "$TO" "$name" Slave_SQL_Running)" = Yes ] && [ "$(slave "$TO" "$name" Slave_IO_Running)" != No ]; then open_changes; return; fi
    unfollow "$name" "$TO"
    # A server has one connection to another.
    place=$("$TO" sql -e 'SHOW ALL SLAVES STATUS' | cut -f1)
    [ -z "$place" ] || fail "the database $place is already being replicated" "finish its move, or run \`trivet db follow $OLD:$place --stop\`"
    [ "$FROM" = here ] || there log_changes
    password=$(od -An -N15 -tx1 /dev/urandom | tr -d ' \n')
    "$FROM" sql <<< "CREATE OR REPLACE USER 'follow_$name'@localhost IDENTIFIED BY '$password'; GRANT REPLICATION SLAVE ON *.* TO 'follow_$name'@localhost"
    open_changes
    place=$(load "$name") || { close_changes "$TO"; exit 1; }
    # A server that restarts follows on, and must not forget that it is this database alone.
    printf '[mysqld]\n%s.replicate_wild_do_table=%s.%%\n' "$name" "$name" | "$TO" run tee "/etc/mysql/mariadb.conf.d/99-trivet-follow-$name.cnf" > /dev/null
    "$TO" sql <<< "CHANGE MASTER '$name' TO MASTER_HOST='127.0.0.1', MASTER_PORT=$(changes_port), MASTER_USER='follow_$name',
        MASTER_PASSWORD='$password', MASTER_SSL=0, MASTER_SSL_VERIFY_SERVER_CERT=0, MASTER_CONNECT_RETRY=2, MASTER_USE_GTID=no, $place;
        SET default_master_connection = '$name'; SET GLOBAL replicate_wild_do_table = '$name.%'; START SLAVE '$name'"
}

# catch_up DATABASE SECONDS [extend]: with `extend`, it waits again as long as the replica has advanced.
catch_up() {
    local file position result reached before=
    read -r file position _ < <("$FROM" sql -e 'SELECT 1 FROM mysql.db LIMIT 0; SHOW MASTER STATUS')
    [[ $file$position =~ ^[-._a-zA-Z0-9]+$ ]]
    while result=$("$TO" sql -e "SELECT MASTER_POS_WAIT('$file', $position, $2, '$1')") && [[ $result = -1 && ${3:-} = extend ]]; do
        reached=$(slave "$TO" "$1" Exec_Master_Log_Pos)
        [ "$reached" != "$before" ] || break
        before=$reached
    done
    [[ $result =~ ^[0-9] ]] ||
        fail "replication of the database $1 is not catching up: $(slave "$TO" "$1" 'Last_[A-Z]*_Error')" 'fix that, then run the same command again'
}

# sums SIDE DATABASE
sums() {
    "$1" sql -e "SELECT CONCAT('CHECKSUM TABLE \`', REPLACE(table_name, '\`', '\`\`'), '\`;') FROM information_schema.tables WHERE table_schema = '$2' AND table_type = 'BASE TABLE'" |
        "$1" sql "$2" | sort > "$home/sums-$1"
}

# Prints the tables whose checksums differ.
differing() {
    sums here "$1" &
    sums there "$1"
    wait $!
    sort "$home/sums-here" "$home/sums-there" | uniq -u | cut -f1 | uniq | cut -d. -f2-
}

# Versions may store equal rows differently, and then the rows themselves are compared.
compare_rows() {
    local tables table query one other
    tables=$(differing "$1")
    while IFS= read -r -u 3 table; do
        [ -n "$table" ] || continue
        query="SET time_zone = '+00:00'; SELECT * FROM \`${table//\`/\`\`}\`"
        one=$(as_owner "$1" --quick "$1" -e "$query" | LC_ALL=C sort | sha256sum) && other=$(there sql --quick "$1" -e "$query" | LC_ALL=C sort | sha256sum) && [ "$one" = "$other" ] && continue
        unfollow "$1" "$TO"
        fail "the table $1.$table differs between the old server and the estate" 'stop anything else that writes to it, then run the same command again'
    done 3<<< "$tables"
}

## Files

# volume fill|filled NAME: between the two no container gets it.
volume() {
    local answer
    [ "$TO" = here ] || return 0
    answer=$(curl -sS --unix-socket /run/trivet/agent.sock -d "{\"volume\":\"$2\",\"who\":\"trivet move\"}" "http://agent/v1/volumes/$1")
    [[ $answer != *'"failure"'* ]] || fail "$(sed -E 's/.*"what":"([^"]*)".*/\1/' <<< "$answer")" "trivet volume show $2"
}

# copy VOLUME PATH OPTIONS…: the agent sees a volume as used while it is mounted.
copy() {
    local place=/srv/trivet/volumes/$1 ends
    if [ "$TO" = here ]; then ends=("old:$2/" "$place/"); else ends=("$place/" "old:$2/"); fi
    # shellcheck disable=SC2016
    unshare -m sh -c '[ "$1" = there ] || mount --bind "$0" "$0" && shift && exec rsync "$@"' "$place" "$TO" -aHAXSs --numeric-ids --delete --modify-window=-1 \
        -e "ssh -F $home/config" --rsync-path="$SUDO rsync" "${@:3}" "${ends[@]}"
}

# folders FUNCTION: with each volume, its path there, and `-c` for the files of a database, which change without their times.
folders() {
    local name option path
    while read -r -u 4 name option path; do [ -z "$name" ] || "$1" "$name" "$path" "$option"; done 4<<< "$FOLDERS"
}

# Files may go while it runs.
roughly() { copy "$@" || [ $? = 24 ]; }
reserve() { reserved_at=$((EPOCHSECONDS - 1)); volume fill "$1"; }
release() {
    [ "$TO" = there ] || sh -c "$HAND_OVER" "/srv/trivet/volumes/$1" "$reserved_at"
    volume filled "$1"
}
first_pass() {
    local sparse=--sparse
    if [[ $TO = here && $(findmnt -no FSTYPE -T /srv/trivet) = *fuse* ]] && there run sh -c "$NO_HOLES" "$2" < /dev/null; then
        sparse=--no-sparse
    fi
    reserve "$1"
    step "$1: copied" roughly "$1" "$2" "$sparse"
    step "$1: compared by checksums" roughly "$1" "$2" -c
    release "$1"
}
# Attributes cost a question to Ceph for each file.
changes() { copy "$1" "$2" -nO --no-A --no-X --out-format=%n; }
rehearse() { reserve "$1"; roughly "$@"; changes "$@" > /dev/null || true; release "$1"; }

last_pass() {
    local changes
    roughly "$@"
    changes=$(changes "$@")
    [ -z "$changes" ] || fail "$2/${changes%%$'\n'*} is still changing" 'stop the process that writes to it, then run the same command again'
}

## The application here

# Each service with the replicas that it has, or has again when it is resumed, and `paused` or `runs`.
services() {
    docker service ls -q --filter "label=com.docker.stack.namespace=$APP" | xargs -r docker service inspect --format \
        '{{if not (index .Spec.Labels "trivet.run")}}{{.Spec.Name}} {{with index .Spec.Labels "trivet.paused"}}{{.}} paused{{else}}{{.Spec.Mode.Replicated.Replicas}} runs{{end}}{{end}}' | grep .
}

# tasks PATTERN: how many are in such a state.
tasks() { docker stack ps "$APP" --format '{{.CurrentState}}' 2> /dev/null | grep -cE "^($1)" || true; }

pause() {
    services | while read -r name count _; do docker service update -qd --label-add "trivet.paused=$count" --replicas 0 "$name" > /dev/null; done
    local end=$((SECONDS + 660))
    # Swarm forgets a task only once its container has ended.
    until [ "$(tasks 'Running|Starting|Preparing')" = 0 ]; do
        [ $SECONDS -lt $end ] || fail "$APP did not stop in the estate" "trivet ps $APP"
        sleep 0.1
    done
}

resume() { services | while read -r name count _; do docker service update -qd --label-rm trivet.paused --replicas "$count" "$name" > /dev/null; done; }

# Until all tasks run, and no front page is an error that it was not before.
await_pages() {
    local end=$((SECONDS + TIMEOUT)) wanted code site
    wanted=$(services | awk '{ n += $2 } END { print n }')
    until [ "$(tasks Running)" -ge "$wanted" ]; do
        [ $SECONDS -lt $end ] || fail "$APP did not start in the estate: $(docker stack ps "$APP" --no-trunc --format '{{.Error}}' | grep -m 1 .)" "fix its stack, run \`trivet deploy $APP\`, then run the same command again"
        sleep 0.1
    done
    for name in $PAGES; do
        site=${name%%/*}
        until code=$(curl -s --noproxy '*' -m 20 -o /dev/null -w '%{http_code}' -H "Host: $site" "http://127.0.0.1:$EDGE${name#"$site"}/") &&
            [[ $code == [23]* || $code == "${before[$name]:-}" || $code == 4* && -z ${before[$name]:-} ]]; do
            [ $SECONDS -lt $end ] || fail "$name responds with HTTP $code in the estate (old server: ${before[$name]:-unknown})" "fix its stack, run \`trivet deploy $APP\`, then run the same command again"
            sleep 0.1
        done
    done
}
declare -A before

## The steps

# Finishes or undoes a cut-over that was cut off, and sets `place` to where the application runs.
locate() {
    local state all again
    all=$(services) || fail "the stack $APP is not on the hosts yet" 'trivet apply'
    state=$(there state)
    case $state/$(grep -c 'runs$' <<< "$all" || true) in
        /0) place=there ;;
        /*) fail "$APP runs both in the estate and on the old server, with different data" "to discard its data in the estate, run \`trivet service pause\` for each of its services, then run the same command again" ;;
        stopping/0) say "a move was interrupted: restarting $APP on $OLD"; there start; place=there ;;
        stopping/*) say "a move was interrupted after all data was copied: finishing it"; resume; await_pages; switch; place=here ;;
        *)
            again=$(there running)
            [ -z "$again" ] || say "stopped containers that had been restarted on $OLD: ${again//$'\n'/, }. Any data that they wrote there is not in the estate."
            grep -q 'runs$' <<< "$all" || say "$APP is paused in the estate; \`trivet service resume\` starts its services"
            there stop; switch; place=here ;;
    esac
}

# room KILOBYTES PATH
room() {
    local free
    free=$("$TO" run df -Pk "$2" | awk 'NR == 2 { print $4 + 0 }')
    [ "$free" -gt "$1" ] || fail "$2 has $((free / 1024)) MB free, and $APP needs $(($1 / 1024)) MB; nothing was copied" 'add disks, or delete what is not needed'
}
kilobytes() { "$1" run du -sxk "$2/" 2> /dev/null | awk '{ printf "%d", $1 }' || true; }
weigh() {
    local old new
    old=$(kilobytes there "$2") new=$(kilobytes here "/srv/trivet/volumes/$1")
    if [ "$TO" = here ]; then need=$((need + old - new)); else room $((new - old)) "$2"; fi
}

# Prints where it runs.
look() {
    lock; locate
    if [ $place != "$TO" ]; then
        need=0
        folders weigh
        [ "$TO" = there ] || room $((need * 11 / 10)) /srv/trivet
        # With its binary log.
        [ -z "$DATABASES" ] || room "$("$FROM" sql -e "SELECT SUM(data_length + index_length) DIV 400 FROM information_schema.tables WHERE table_schema IN ('${DATABASES//$'\n'/"','"}')" | awk '{ printf "%d", $1 }')" /var/lib/mysql
    fi
    echo "place: $place"
}

begin() {
    lock; locate
    [ $place = "$FROM" ] || fail "$APP has moved meanwhile" 'run the same command again'
    admit_visitors
}

# load_image ID NAME: an image that is saved by its ID has no tags. Any that it brings would replace images of this host, and are put back.
load_image() {
    local known loaded tag id status=0
    known=$(docker images --no-trunc --format '{{.Repository}}:{{.Tag}} {{.ID}}')
    loaded=$(there run docker save "$1" | docker load -q) || status=$?
    while read -r tag; do
        id=$(awk -v tag="$tag" '$1 == tag { print $2; exit }' <<< "$known")
        if [ -n "$id" ]; then docker tag "$id" "$tag"; else docker rmi -f "$tag" > /dev/null; fi || true
    done < <(sed -n 's/^Loaded image: //p' <<< "$loaded")
    [[ $loaded != *'Loaded image: '* ]] || fail "$OLD has sent other images than $1" 'find out whether that server is compromised'
    [ $status = 0 ] || return $status
    docker tag "${loaded##* }" "$2"
}

fetch_image() {
    docker manifest inspect "$2" > /dev/null 2>&1 && return
    docker tag "$1" "$2" 2> /dev/null || load_image "$1" "$2"
    docker push -q "$2" > /dev/null
}

fetch_images() {
    while read -r -u 3 id name; do [ -z "$id" ] || step "$name: copied" fetch_image "$id" "$name"; done 3<<< "$IMAGES"
}

# All that can be done while it runs.
warm() {
    begin
    there hook
    folders first_pass
    for name in $DATABASES; do step "$name: loaded" follow "$name"; catch_up "$name" 3600 extend; done
    say 'The outage will last as long as stopping and starting the application, plus these steps:'
    step 'last pass over the files' folders rehearse
    for name in $DATABASES; do step "$name: final sync and comparison" differing "$name" | tail -n 1; done
}

last_rows() { for name in $DATABASES; do catch_up "$name" 30; compare_rows "$name"; unfollow "$name" "$TO"; done; }
finish_copy() {
    local files status=0
    { folders last_pass; "$TO" run sync -f "$([ "$TO" = here ] && echo /srv/trivet || echo /)"; folders release; } &
    files=$!
    last_rows &
    wait $! || status=1
    wait $files
    return $status
}

undo() {
    trap - EXIT
    (folders release) || true
    if [ "$FROM" = here ]; then resume; else pause; there start || fail "$APP is not running anywhere; $OLD has all its data" "run the same command again when $OLD responds"; fi
    say "the move was undone: $APP runs in its previous location, with all its data"
    exit 1
}

# It goes on to its end, or is undone, whatever becomes of the operator's connection.
cut_over() {
    trap '' HUP PIPE
    begin
    folders reserve
    folders roughly
    for name in $PAGES; do before[$name]=$(there page "$name"); done
    trap undo EXIT
    if [ "$FROM" = here ]; then step stopped pause; else step stopped there stop; fi
    step 'final changes copied and verified' finish_copy
    [ -z "$(there running)" ] || fail "$APP was started on $OLD during the move" 'run the same command again'
    if [ "$TO" = here ]; then resume; step 'started, and its pages respond' await_pages; fi
    # Visitors write at the new place from here on.
    trap - EXIT
    if [ "$TO" = here ]; then step 'requests forwarded to the estate' switch; else step started there start; rm -f "$home/stacks/$APP"; fi
    for name in $DATABASES; do "$FROM" sql -e "DROP USER IF EXISTS 'follow_$name'@localhost"; done
}

follow_alone() { lock; step "$DATABASES: loaded" follow "$DATABASES"; step "$DATABASES: caught up" catch_up "$DATABASES" 3600 extend; }
stop_following() {
    lock
    [ -n "$(slave "$TO" "$DATABASES" Master_Host)" ] || fail "$DATABASES is not replicating in this direction" 'add --back, or leave it out'
    trap 'unfollow "$DATABASES" "$TO"; say "$DATABASES is no longer replicating"' EXIT
    open_changes
    step 'final rows copied and verified' last_rows
    "$FROM" sql -e "DROP USER IF EXISTS 'follow_$DATABASES'@localhost"
}
